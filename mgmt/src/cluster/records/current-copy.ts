import { ApiError } from '../../core/api/errors.ts'
import type { ReplicatedStore } from '../../core/store/replicated/replicated.ts'
import type { LocalMember } from '../membership/local-member.ts'
import { memberKey } from '../membership/member.store.ts'
import { type Membership, removeCopy, writeMembership } from '../membership/membership.ts'

/**
 * Opens the copy of the cluster that a membership refers to, and completes it with `sync`. Some hosts may have
 * continued that cluster since it reported its generation: the returned membership has the one of the copy.
 */
export async function openCurrentCopy(
  local: Pick<LocalMember, 'openCopy' | 'files'>,
  given: Membership,
  sync: (copy: ReplicatedStore) => Promise<void>,
): Promise<{ membership: Membership; copy: ReplicatedStore }> {
  for (let membership = given; ;) {
    const copy = local.openCopy(membership)
    let generation: number
    try {
      await sync(copy)
      const found = await copy.generation()
      if (found === membership.generation) return { membership, copy }
      // Undefined when it was continued a moment ago: the next copy belongs to the new cluster.
      generation = found ?? membership.generation
      if (generation < given.generation) throw new Error('this member of etcd belongs to an earlier cluster')
    } catch (error) {
      await copy.close()
      throw error
    }
    await copy.close()
    await removeCopy(local.files, membership.generation)
    membership = { ...membership, generation }
  }
}

/**
 * Makes this host a member, with a copy that has all its records. Rejects, and changes nothing, when it was removed in
 * the meantime: otherwise its changes would be stored in a cluster that it does not belong to, and be lost when it
 * leaves.
 */
export async function becomeMember(local: LocalMember, membership: Membership, copy: ReplicatedStore): Promise<void> {
  const { current, files, hostId } = local
  // From now on the copy ends before a removal, so only an earlier one has to be checked.
  local.use(membership, copy)
  try {
    if ((await copy.get(memberKey(hostId))) === undefined)
      throw new ApiError('illegal_state', 'This host was removed from the cluster in the meantime. Add it again.')
    await writeMembership(files, membership)
  } catch (error) {
    if (current === undefined) local.forget()
    else local.use(current.membership, current.store)
    throw error
  }
}

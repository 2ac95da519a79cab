import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { putsOf, readShared, recordsIn } from '../../core/kinds/raw-records.ts'
import { withUnknownFields } from '../../core/kinds/unknown-fields.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import { roleOf } from '../../model/members/role.rules.ts'
import type { HostRole } from '../../model/members/role.schema.ts'
import { imageKind, uploadKind } from '../../storage/storage.kind.ts'
import { commitInBatches } from '../records/batches.ts'
import { heirOf, inheritedFrom, recordsOfHost } from '../records/shared-records.ts'
import { deletedItemsWith, isInBin, leftInSharedPools } from '../records/shared-volumes.ts'
import { whyNotWitness } from '../roles/witness-records.ts'
import { findZone } from '../zones/zone.rules.ts'
import { memberKey, memberStore, toMember } from './member.store.ts'

/** Retries when the leader changes this host's record at the same moment. */
const ATTEMPTS = 5

export interface RoleService {
  /**
   * Changes the role of this host. Throws `not_found` for another one, and `illegal_state` for a host that is not empty
   * or the last that runs VMs.
   */
  set(hostId: string, role: HostRole): Promise<void>
  /** Changes the zone of this host. Resolves with its name, in the spelling that other hosts of the zone have. */
  setZone(hostId: string, zone: string | null): Promise<string | undefined>
}

export interface RolePorts {
  /** Why the cluster's storage needs this host. */
  whyNeeded(): Promise<string[]>
  /** Whether a VM is being migrated to this host, or queued for that. */
  expectsVms(): Promise<boolean>
}

export function createRoleService(core: Pick<Core, 'store' | 'hostStore' | 'hostId'>, ports: RolePorts): RoleService {
  const { store, hostId } = core
  const key = memberKey(hostId)

  const whyBusy = async (name: string): Promise<string[]> => [
    ...((await ports.expectsVms()) ? [`A VM is being migrated to ${name}.`] : []),
    ...((await readKind(core.hostStore, uploadKind).ids()).length > 0
      ? [`${name} has unfinished uploads. Discard them first.`]
      : []),
    ...(await ports.whyNeeded()),
  ]

  /** False when a record was changed in the meantime. */
  const attempt = async (role: HostRole): Promise<boolean> => {
    const { entries } = await readShared(store)
    const stored = entries.find(entry => entry.key === key)?.value
    if (stored === undefined) throw new ApiError('illegal_state', 'This host is not in a cluster yet.')
    const { id: _, isWitness, ...member } = toMember(key, stored)
    if (roleOf(isWitness) === role) return true
    const next = role === 'witness' ? { ...member, isWitness: true } : member
    const put = { op: 'put' as const, key, value: withUnknownFields(memberRecord.schema, stored, next) }
    if (role === 'compute') return await commitInBatches(store, [put], entries)

    const all = recordsIn(entries)
    const heirId = heirOf(all, hostId)
    if (heirId === undefined)
      throw new ApiError('illegal_state', `${member.name} is the only host that runs VMs. Add another host first.`)
    // All hosts use these, so any of them can own them.
    const files = leftInSharedPools(all, hostId, heirId).filter(each => each.kind === imageKind.name || isInBin(each))
    const passing = [...files, ...deletedItemsWith(all, files, heirId)]
    const own = recordsOfHost(all, hostId).filter(record => !passing.some(({ id }) => id === record.id))
    const reasons = [...whyNotWitness(member.name, own), ...(await whyBusy(member.name))]
    if (reasons.length > 0) throw new ApiError('illegal_state', reasons.join(' '))
    const passed = putsOf([...inheritedFrom(all, hostId, heirId), ...passing])
    // The heir must not become a witness at the same moment.
    return await commitInBatches(store, [...passed, put], entries, [memberKey(heirId)])
  }

  return {
    async set(id, role) {
      // Requests for other members are forwarded to them, so the host is unknown here.
      if (id !== hostId) throw notFound('member', id)
      for (let count = 0; count < ATTEMPTS; count++) if (await attempt(role)) return
      throw new ApiError('unavailable', 'The cluster is changing too fast. Try again.')
    },

    async setZone(id, wanted) {
      if (id !== hostId) throw notFound('member', id)
      const records = memberStore(store)
      const members = await records.list()
      if (members.length === 0) throw new ApiError('illegal_state', 'This host is not in a cluster yet.')
      const others = members.filter(member => member.id !== hostId)
      const zone = wanted === null ? undefined : (findZone(wanted, others) ?? wanted)
      await records.change(hostId, found => {
        if (found === undefined) return undefined
        const { zone: _, ...member } = found.value
        return zone === undefined ? member : { ...member, zone }
      })
      return zone
    },
  }
}

import { isDeepStrictEqual } from 'node:util'
import type { ListedVoter } from '../../core/store/replicated/voters.ts'
import type { Endpoint } from '../../system/etcd/client.ts'
import type { LocalMember } from '../membership/local-member.ts'
import { endpointsOf } from '../membership/member.addresses.ts'
import type { Member } from '../membership/member.store.ts'
import { writeMembership } from '../membership/membership.ts'

interface Search {
  members: readonly Member[]
  /** Possible endpoints of etcd on hosts that this one does not know. */
  unknownEndpoints: readonly Endpoint[]
  /** The members of etcd, as reported by one of them. */
  listAt(endpoint: Endpoint): Promise<ListedVoter[]>
}

/** Stores the endpoints, so that this host finds the others after a restart, even without its copy. */
async function remember({ current, files, log, use }: LocalMember, endpoints: Endpoint[]): Promise<void> {
  if (current === undefined || isDeepStrictEqual(current.membership.endpoints, endpoints)) return
  const membership = { ...current.membership, endpoints }
  try {
    await writeMembership(files, membership)
    use(membership, current.store)
  } catch (error) {
    log.warn({ err: error }, 'the addresses of the cluster could not be stored')
  }
}

/**
 * Finds the current endpoints of etcd for this host, and returns etcd's members. The copy of this host may only name
 * former voters, and is not corrected until it finds a current one, so all others are tried when none of those
 * responds. Undefined without quorum.
 */
export async function findVoters(
  local: LocalMember,
  { members, unknownEndpoints, listAt }: Search,
): Promise<ListedVoter[] | undefined> {
  const { current, hostId } = local
  if (current === undefined) return undefined
  const endpointsWhere = (votes: (member: Member) => boolean) =>
    endpointsOf(
      members.map(member => ({ ...member, voter: votes(member) })),
      hostId,
    )
  // According to the records, or to etcd's last response.
  const isKnown = ({ id, voter }: Member) => voter || current.membership.endpoints.some(({ hostId }) => hostId === id)
  const known = endpointsWhere(isKnown)
  const others = [...endpointsWhere(member => !isKnown(member)), ...unknownEndpoints]
  const ask = async (endpoint: Endpoint) => ({ endpoint, voters: await listAt(endpoint) })
  for (const endpoints of [known.slice(0, 1), known.slice(1), others]) {
    const found = await Promise.any(endpoints.map(ask)).catch(() => undefined)
    if (found === undefined) continue
    const { voters, endpoint } = found
    const now = endpointsWhere(({ id }) => voters.some(each => each.hostId === id && !each.isLearner))
    const next = now.length > 0 ? now : [endpoint]
    current.store.setEndpoints(next)
    await remember(local, next)
    return voters
  }
  current.store.setEndpoints(known)
  return undefined
}

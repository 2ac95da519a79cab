import type { Member } from '../membership/member.store.ts'

/** What gossip knows about a host. */
export interface GossipHost {
  isAlive: boolean
  /** The current addresses of the host. */
  addresses: readonly string[]
  /** Port of etcd. */
  storePort?: number | undefined
}
export type GossipHosts = ReadonlyMap<string, GossipHost>

/** A host with a new address is listed twice: with the old and the new one. */
export function gossipHosts(nodes: readonly (GossipHost & { hostId: string })[]): GossipHosts {
  const hosts = new Map<string, GossipHost>()
  for (const { hostId, ...heard } of nodes) if (heard.isAlive || !hosts.has(hostId)) hosts.set(hostId, heard)
  return hosts
}

/** Hosts whose information has changed, and that have to be checked again. */
export function hostsToCheck(before: GossipHosts, now: GossipHosts): string[] {
  return [...now].flatMap(([hostId, { isAlive, addresses }]) => {
    const known = before.get(hostId)
    const isNews = known?.isAlive !== isAlive || known.addresses.join() !== addresses.join()
    return isNews ? [hostId] : []
  })
}

/** IPv4 addresses of the members that gossip does not know yet; all members of etcd have one. */
export const endpointsToJoin = (
  members: readonly Pick<Member, 'id' | 'addresses' | 'ports'>[],
  hostId: string,
  heard: GossipHosts,
): string[] =>
  members
    .filter(({ id }) => id !== hostId && !heard.get(id)?.isAlive)
    .flatMap(({ addresses, ports }) =>
      addresses.filter(address => !address.includes(':')).map(address => `${address}:${ports.gossip}`),
    )

/** A member with the addresses that it reports, before those of its record, which may be older. */
export function locate(member: Member, heard: GossipHosts): Member {
  const said = heard.get(member.id)
  if (!said?.isAlive) return member
  return { ...member, addresses: [...new Set([...said.addresses, ...member.addresses])] }
}

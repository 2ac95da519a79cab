import { isIPv4, isIPv6 } from 'node:net'
import type { Endpoint } from '../../system/etcd/client.ts'
import { type Addresses, CLIENT_PORT, PEER_PORT, type Peer, peerOf } from '../../system/etcd/member.config.ts'
import type { GossipHosts } from '../gossip/gossip.rules.ts'
import type { Member } from './member.store.ts'

type Reachable = Pick<Member, 'id' | 'addresses' | 'ports'>

const urlOf = (address: string, port: number) => `https://${isIPv6(address) ? `[${address}]` : address}:${port}`

/**
 * The name of this member of etcd for the others: the id of the host, or a port where several hosts share a machine.
 */
export const peerOfMember = ({ id, addresses, ports }: Reachable): Peer =>
  ports.storePeers === PEER_PORT
    ? peerOf(id)
    : { hostId: id, peerUrl: urlOf(addresses[0] ?? '127.0.0.1', ports.storePeers) }

/** Where this host reaches its own member of etcd. */
export const ownEndpoint = ({ id, ports }: Reachable): Endpoint => ({
  hostId: id,
  url: urlOf('127.0.0.1', ports.store),
})

/** Starts at a different position for each host, so that those without a vote do not all use the same voter. */
function turned<T>(list: readonly T[], hostId: string): T[] {
  const sum = [...hostId].reduce((total, letter) => total + letter.charCodeAt(0), 0)
  const first = list.length === 0 ? 0 : sum % list.length
  return [...list.slice(first), ...list.slice(0, first)]
}

/** Endpoints of etcd: this host first, then the others, each with all its addresses. */
export function endpointsOf(members: readonly (Reachable & Pick<Member, 'voter'>)[], hostId: string): Endpoint[] {
  const own = members.filter(({ id, voter }) => voter && id === hostId)
  const others = members.filter(({ id, voter }) => voter && id !== hostId)
  return [
    ...own.map(ownEndpoint),
    ...turned(others, hostId).flatMap(({ id, addresses, ports }) =>
      addresses.map(address => ({ hostId: id, url: urlOf(address, ports.store) })),
    ),
  ]
}

/** Adds an endpoint for each further address of their hosts. */
export function withFurtherAddresses(
  endpoints: readonly Endpoint[],
  furtherOf: (hostId: string) => readonly { address: string }[],
): Endpoint[] {
  const ports = new Map(endpoints.map(({ hostId, url }) => [hostId, Number(new URL(url).port)]))
  const further = [...ports].flatMap(([hostId, port]) =>
    furtherOf(hostId).map(({ address }) => ({ hostId, url: urlOf(address, port) })),
  )
  return [...endpoints, ...further]
}

/** Endpoints by which the member of etcd on `hostId` reaches the others, and itself. */
export const addressesFor = (members: readonly Reachable[], hostId: string): Addresses =>
  Object.fromEntries(
    members.flatMap(({ id, addresses }) => {
      // Members of etcd listen on IPv4.
      const known = id === hostId ? '127.0.0.1' : (addresses.find(isIPv4) ?? addresses[0])
      return known === undefined ? [] : [[id, known]]
    }),
  )

/**
 * Possible endpoints of etcd on hosts that are not members as far as `hostId` knows. Certificates show whether they
 * belong to the cluster.
 */
export const endpointsOfUnknownHosts = (
  members: readonly Pick<Member, 'id'>[],
  ownId: string,
  heard: GossipHosts,
): Endpoint[] =>
  [...heard].flatMap(([hostId, { isAlive, addresses, storePort = CLIENT_PORT }]) => {
    const isKnown = hostId === '' || hostId === ownId || members.some(({ id }) => id === hostId)
    return isAlive && !isKnown ? addresses.map(address => ({ hostId, url: urlOf(address, storePort) })) : []
  })

/** The paths from one host to another, and which of them carries what. Pure. */
import { addressOf, named } from '../host-network.rules.ts'
import type { HostNetworkConfig, HostNetworkOverview, HostPath, PathTraffic } from '../host-network.schema.ts'

/** Also the time that a response may take. */
export const PROBE_MS = 500
/** Lost probes in a row after which a path is down. */
export const DOWN_AFTER = 2
/** Responses in a row before traffic returns to a preferred path, so that a flapping link is not used. */
export const STABLE_AFTER = 20

/** Another member of the cluster. */
export interface Peer {
  readonly hostId: string
  readonly hostName: string
  /** The IPv4 addresses of the host in the management network. */
  readonly addresses: readonly string[]
}

export interface Path {
  /** Null for the management network. */
  readonly network: string | null
  /** Of the peer. */
  readonly address: string
  readonly purposes: readonly string[]
  /** Responses in a row, or lost probes in a row as a negative number; 0 before the first probe. */
  readonly streak: number
  readonly carries: readonly PathTraffic[]
}

/** The management network comes first. None if there is no other one to choose from. `known` paths keep their state. */
export function pathsToPeer(
  { networks }: HostNetworkConfig,
  ownId: string,
  peer: Peer,
  known: readonly Path[],
): Path[] {
  const others = networks.flatMap(network => {
    const address = addressOf(network, peer.hostId)
    const purposes = network.purposes.filter(purpose => purpose === 'cluster' || purpose === 'overlay')
    const isShared = address !== undefined && addressOf(network, ownId) !== undefined
    return isShared && purposes.length > 0 ? [{ network: network.name, address, purposes }] : []
  })
  const [address] = peer.addresses
  if (address === undefined || others.length === 0) return []
  return [{ network: null, address, purposes: ['cluster'] }, ...others].map(path => ({
    streak: 0,
    carries: [],
    ...known.find(each => each.network === path.network && each.address === path.address),
    ...path,
  }))
}

export function afterProbe(path: Path, responds: boolean): Path {
  // Without a history, the first result counts in full: a restarted service must not move traffic to a dead path.
  if (path.streak === 0) return { ...path, streak: responds ? STABLE_AFTER : -DOWN_AFTER }
  return { ...path, streak: responds ? Math.max(path.streak, 0) + 1 : Math.min(path.streak, 0) - 1 }
}

export const isUp = ({ streak }: Path): boolean => streak > -DOWN_AFTER
export const isStable = ({ streak }: Path): boolean => streak >= STABLE_AFTER

/** When nothing responds, the peer is off or this service has stalled, and another path would be no better. */
function choose(candidates: readonly Path[], traffic: PathTraffic): Path | undefined {
  const current = candidates.find(({ carries }) => carries.includes(traffic))
  if (current !== undefined && isUp(current)) return candidates.find(path => path === current || isStable(path))
  return candidates.find(({ streak }) => streak > 0) ?? current ?? candidates.find(({ network }) => network === null)
}

/** Cluster traffic prefers the management network. Tunnels prefer their own networks, and otherwise follow it. */
export function withTraffic(paths: readonly Path[]): Path[] {
  const meantFor = (traffic: PathTraffic) => paths.filter(({ purposes }) => purposes.includes(traffic))
  const cluster = choose(meantFor('cluster'), 'cluster')
  const overlay = cluster && meantFor('overlay').length > 0 && choose([...meantFor('overlay'), cluster], 'overlay')
  return paths.map(path => ({
    ...path,
    carries: [...(path === cluster ? ['cluster' as const] : []), ...(path === overlay ? ['overlay' as const] : [])],
  }))
}

/** The paths that are down although their host responds on another one. */
export const brokenPaths = (paths: readonly HostPath[]): HostPath[] =>
  paths.filter(({ up, hostId }) => !up && paths.some(other => other.up && other.hostId === hostId))

/** Each as a sentence. */
export const managementFailures = (paths: readonly HostPath[], hostName: string): string[] =>
  brokenPaths(paths)
    .filter(({ network }) => network === null)
    .map(path => `${hostName} cannot reach ${path.hostName} over the management network (TCP port 2382).`)

/** Why a change is refused if it touches a network that stands in for the management network. */
export function lastPathInUse(
  before: HostNetworkConfig,
  after: HostNetworkConfig,
  hosts: HostNetworkOverview['hosts'],
): string | undefined {
  const isChanged = (name: string) =>
    JSON.stringify(named(before.networks, name)) !== JSON.stringify(named(after.networks, name))
  for (const { hostName, state } of hosts) {
    for (const { network, up, carries, hostName: peer } of state?.paths ?? []) {
      if (network === null || !up || !carries.includes('cluster') || !isChanged(network)) continue
      return `"${network}" is carrying the cluster traffic between ${hostName} and ${peer}. Restore the management network first.`
    }
  }
  return undefined
}

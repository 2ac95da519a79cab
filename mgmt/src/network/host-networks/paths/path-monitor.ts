import type { Core } from '../../../core/api/ports.ts'
import type { HostNetworkDriver } from '../host-network.driver.ts'
import type { HostNetworkConfig, HostPath } from '../host-network.schema.ts'
import { afterProbe, isStable, isUp, type Path, type Peer, PROBE_MS, pathsToPeer, withTraffic } from './paths.rules.ts'
import { routesTo } from './routes.plan.ts'

export interface PathMonitor {
  /** Without cluster or overlay networks, this removes the routes, and nothing runs. */
  update(config: HostNetworkConfig, peers: readonly Peer[]): void
  paths(): HostPath[]
  /** Why the routes cannot be set. */
  failure(): string | undefined
}

/** While all paths to a host are stable, those on standby are probed only once in this many rounds. */
const STANDBY_ROUNDS = 10

interface Watched {
  readonly peer: Peer
  readonly paths: readonly Path[]
}

/** Probes the paths to the other hosts, and routes traffic over those that work. The routes outlast the service. */
export function pathMonitor(
  { hostId, log, workers }: Pick<Core, 'hostId' | 'log' | 'workers'>,
  driver: Pick<HostNetworkDriver, 'reaches' | 'route'>,
): PathMonitor {
  let wanted: { config: HostNetworkConfig; peers: readonly Peer[] } | undefined
  let watched: readonly Watched[] = []
  let failure: string | undefined
  let rounds = 0

  const probe = async ({ peer, paths }: Watched): Promise<Watched> => {
    const areAllDue = rounds % STANDBY_ROUNDS === 0 || !paths.every(isStable)
    const probed = paths.map(async path =>
      areAllDue || path.carries.length > 0 ? afterProbe(path, await driver.reaches(hostId, path.address)) : path,
    )
    const next = withTraffic(await Promise.all(probed))
    for (const [index, { network, carries }] of next.entries()) {
      const traffic = carries.filter(each => !paths[index]?.carries.includes(each))
      if (traffic.length > 0)
        log.info({ host: peer.hostName, network: network ?? 'management', traffic }, 'selected a path to another host')
    }
    return { peer, paths: next }
  }

  const round = async (config: HostNetworkConfig, peers: readonly Peer[]) => {
    const known = new Map(watched.map(({ peer, paths }) => [peer.hostId, paths]))
    const all = peers.map(peer => ({ peer, paths: pathsToPeer(config, hostId, peer, known.get(peer.hostId) ?? []) }))
    rounds += 1
    try {
      watched = await Promise.all(all.filter(({ paths }) => paths.length > 0).map(probe))
      await driver.route(watched.flatMap(({ peer, paths }) => routesTo(peer, paths)))
      failure = undefined
    } catch (error) {
      failure = 'the routes to other hosts cannot be set. See the logs of the host.'
      throw error
    }
  }

  const worker = workers.add('host-paths', {
    title: 'Probing the paths to other hosts',
    everyMs: PROBE_MS,
    pauseMs: PROBE_MS,
    keepsRate: true,
    alert: false,
    async run({ again }) {
      if (wanted !== undefined) await round(wanted.config, wanted.peers)
      if (watched.length === 0) again(Number.POSITIVE_INFINITY)
    },
  })

  return {
    update(config, peers) {
      wanted = { config, peers }
      worker.wake()
    },
    paths: () =>
      watched.flatMap(({ peer, paths }) =>
        paths.map(path => ({
          hostId: peer.hostId,
          hostName: peer.hostName,
          network: path.network,
          up: isUp(path),
          carries: [...path.carries],
        })),
      ),
    failure: () => failure,
  }
}

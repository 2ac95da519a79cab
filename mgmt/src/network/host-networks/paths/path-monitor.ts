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
  /** The routes stay, so that a restart of the service interrupts nothing. */
  close(): Promise<void>
}

/** While all paths to a host are stable, those on standby are probed only once in this many rounds. */
const STANDBY_ROUNDS = 10

interface Watched {
  readonly peer: Peer
  readonly paths: readonly Path[]
}

/** Probes the paths to the other hosts, and routes their traffic over those that work. */
export function pathMonitor(
  { hostId, log }: Pick<Core, 'hostId' | 'log'>,
  driver: Pick<HostNetworkDriver, 'reaches' | 'route'>,
): PathMonitor {
  let wanted: { config: HostNetworkConfig; peers: readonly Peer[] } | undefined
  let watched: readonly Watched[] = []
  let failure: string | undefined
  let rounds = 0
  let running: Promise<void> | undefined
  let timer: NodeJS.Timeout | undefined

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
      if (failure === undefined) log.warn({ err: error }, 'the routes to other hosts cannot be set, trying again')
      failure = 'the routes to other hosts cannot be set. See the logs of the host.'
    }
  }

  const run = () => {
    timer = undefined
    if (wanted === undefined) return
    const dueAt = performance.now() + PROBE_MS
    running = round(wanted.config, wanted.peers).then(() => {
      running = undefined
      if (watched.length > 0) timer = setTimeout(run, Math.max(0, dueAt - performance.now())).unref()
    })
  }

  return {
    update(config, peers) {
      wanted = { config, peers }
      if (running === undefined && timer === undefined) run()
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
    async close() {
      wanted = undefined
      await running
      clearTimeout(timer)
    },
  }
}

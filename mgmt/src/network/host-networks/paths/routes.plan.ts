/** Policy routing that sends packets for the management address of a peer through a host network. Pure. */
import { MESH_PORT } from '../../overlay/overlay.rules.ts'
import { portOf } from '../devices.rules.ts'
import { STANDARD_MTU } from '../host-network.rules.ts'
import type { PathTraffic } from '../host-network.schema.ts'
import type { Path, Peer } from './paths.rules.ts'

/** Nothing listens there: the kernel refuses the connection, however busy the service is. */
export const PROBE_PORT = 2382
/** Marks our rules and routes. No routing daemon has this number (rt_protos). */
export const ROUTE_PROTOCOL = 238

const TABLES: Record<PathTraffic, number> = { overlay: 2381, cluster: 2382 }
const MAIN_RULE = 32_766
/** By priority. Probes and their responses skip our tables, so that they keep testing the management network. */
const RULES = new Map([
  [2379, `ipproto 6 dport ${PROBE_PORT} goto ${MAIN_RULE}`],
  [2380, `ipproto 6 sport ${PROBE_PORT} goto ${MAIN_RULE}`],
  [2381, `ipproto 17 dport ${MESH_PORT} lookup ${TABLES.overlay}`],
  [2382, `lookup ${TABLES.cluster}`],
])

export interface PeerRoute {
  table: number
  destination: string
  /** The address of the same host in the host network. */
  via: string
  port: string
}

export const routesTo = ({ addresses }: Peer, paths: readonly Path[]): PeerRoute[] =>
  paths.flatMap(({ network, address: via, carries }) =>
    network === null
      ? []
      : carries.flatMap(traffic =>
          addresses.map(destination => ({ table: TABLES[traffic], destination, via, port: portOf(network) })),
        ),
  )

/**
 * Commands of ip(8). New connections get the management address `source` and the standard MTU, so that they survive the
 * return to the management network.
 */
export function planRoutes(
  wanted: readonly PeerRoute[],
  source: string | undefined,
  current: { priorities: readonly number[]; routes: readonly Pick<PeerRoute, 'table' | 'destination'>[] },
): string[] {
  const mark = `protocol ${ROUTE_PROTOCOL}`
  const options = `${mark} mtu ${STANDARD_MTU}${source === undefined ? '' : ` src ${source}`}`
  const keyOf = ({ destination, table }: (typeof current.routes)[number]) => `${destination} table ${table}`
  const kept = new Set(wanted.map(keyOf))
  const missing = [...RULES].filter(([priority]) => !current.priorities.includes(priority))
  return [
    ...current.routes.map(keyOf).flatMap(key => (kept.has(key) ? [] : `route delete ${key}`)),
    ...(wanted.length === 0
      ? current.priorities.map(priority => `rule delete priority ${priority} ${mark}`)
      : missing.map(([priority, rule]) => `rule add priority ${priority} ${rule} ${mark}`)),
    ...wanted.map(route => `route replace ${keyOf(route)} via ${route.via} dev ${route.port} ${options}`),
  ]
}

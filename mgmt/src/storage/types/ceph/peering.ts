import type { Logger } from 'pino'
import * as ceph from '../../../system/ceph/ceph.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import { readGroups } from '../../../system/ceph/groups.ts'
import { type Peering, peeringOn, stuckOsds } from './peering.rules.ts'

const QUERY_MS = 15_000
/** While no group is peering. */
const CHECK_MS = 55_000
/** An OSD exits when it is marked down more than five times in ten minutes. */
const PAUSE_MS = 5 * 60_000

/**
 * Ceph has no timeout for peering: a message that OSDs lose between them blocks its placement groups for ever. An OSD
 * that is marked down comes up again within seconds, with new connections. Returns one check of this host's OSDs.
 */
export function peeringUpkeep(log: Pick<Logger, 'warn'>) {
  let peering: Peering = new Map()
  let dueAt = 0
  return async (): Promise<void> => {
    if (performance.now() < dueAt) return
    const own = await daemons.runningOsds()
    if (own.length === 0) return
    const at = { configFile: daemons.CONFIG }
    // The pool's health reports monitors and managers that fail.
    const report = await readGroups(at, QUERY_MS).catch(() => undefined)
    const now = performance.now()
    peering = peeringOn(own, report?.groups ?? [], peering, now)
    if (peering.size === 0) dueAt = now + CHECK_MS
    const stuck = stuckOsds(peering, now)
    if (stuck.length === 0) return
    log.warn(
      { osds: stuck, groups: peering.size },
      'reconnecting Ceph disks whose placement groups are stuck in peering',
    )
    await ceph.command(at, { prefix: 'osd down', ids: stuck.map(String) }, { timeoutMs: QUERY_MS })
    peering = new Map()
    dueAt = now + PAUSE_MS
  }
}

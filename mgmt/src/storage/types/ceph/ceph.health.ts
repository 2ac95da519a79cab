import type { CephProblem } from './cluster.schema.ts'

/** Problems reported by Ceph, in the terms of this product. Pure. */

type Words = readonly [problem: string, advice: string]

const COPIES = 'Nothing has to be done: Ceph makes new copies on other disks after ten minutes.'

/** By the names of Ceph's health checks. */
const WORDS: Readonly<Record<string, Words>> = {
  OSD_DOWN: ['A disk does not respond.', 'Check the disk and its host. If it has failed, remove it from the pool.'],
  OSD_HOST_DOWN: [
    'A host with disks of the pool does not respond.',
    'Check the host and its network. If it is lost for good, remove it from the pool under "Hosts" below.',
  ],
  OSD_FLAGS: [
    'The disks of a host are expected back soon.',
    'Nothing has to be done: their copies are replaced when the host has not returned after its restart.',
  ],
  PG_DEGRADED: ['Some data has fewer copies than it should have.', COPIES],
  PG_AVAILABILITY: [
    'Some data cannot be reached: VMs that need it wait.',
    'Connect the missing disks again, or start their hosts. If they are lost, remove them and add others.',
  ],
  PG_DAMAGED: ['Copies of some data differ.', 'A disk may be failing: see the health of the disks of each host.'],
  OSD_SCRUB_ERRORS: ['A disk returned wrong data.', 'See the health of the disks of each host, and replace that disk.'],
  OBJECT_UNFOUND: ['The newest copy of some data is missing.', 'Connect the missing disks again before you do more.'],
  OSD_NEARFULL: ['A disk is nearly full.', 'Delete what is not needed, or add disks.'],
  OSD_BACKFILLFULL: ['A disk is too full for further copies.', 'Delete what is not needed, or add disks.'],
  OSD_FULL: ['A disk is full: VMs that write wait.', 'Add disks, or delete volumes.'],
  POOL_NEARFULL: ['The pool is nearly full.', 'Delete what is not needed, or add disks.'],
  POOL_FULL: ['The pool is full: VMs that write wait.', 'Add disks, or delete volumes.'],
  PG_BACKFILL_FULL: ['There is no room for all copies.', 'Add disks, or delete volumes.'],
  MON_DOWN: ['A monitor of the cluster does not respond.', 'Check its host. Without most of them, all VMs wait.'],
  MON_CLOCK_SKEW: ['The clocks of the hosts differ.', 'Give all hosts the same NTP servers.'],
  MON_DISK_LOW: ['A host has little space left for its own data.', 'Delete old logs and support bundles there.'],
  MON_DISK_CRIT: ['A host has no space left for its own data.', 'Delete old logs and support bundles there.'],
  MGR_DOWN: ['No manager responds.', 'VMs are not affected. Restart a host of the pool if this lasts.'],
  SLOW_OPS: ['Some writes take very long.', 'A disk may be failing, or the network is overloaded.'],
  TOO_FEW_OSDS: ['There are fewer disks than copies.', 'Add disks.'],
}

/** Ceph does not check this itself. */
export const UNSPREAD: CephProblem = {
  code: 'COPIES_ON_ONE_HOST',
  problem: 'Some data can have all of its copies on one host.',
  advice:
    'This is corrected automatically when the pool is healthy, and each host has space for its copies. If it stays, add disks to the smaller host.',
  severity: 'warning',
}

/** Not useful for users, or reported better elsewhere. */
const SILENT = new Set([
  'MGR_MODULE_DEPENDENCY',
  'MGR_MODULE_ERROR',
  'POOL_NO_REDUNDANCY',
  'POOL_APP_NOT_ENABLED',
  'RECENT_CRASH',
  'AUTH_INSECURE_GLOBAL_ID_RECLAIM',
])
const CRITICAL = new Set(['PG_AVAILABILITY', 'OSD_FULL', 'POOL_FULL', 'OBJECT_UNFOUND', 'PG_DAMAGED', 'MON_DISK_CRIT'])

export interface Check {
  summary: { message: string }
}

/** The worst first. */
export function problemsIn(checks: Readonly<Record<string, Check>>): CephProblem[] {
  const all = Object.entries(checks).flatMap(([code, { summary }]): CephProblem[] => {
    if (SILENT.has(code)) return []
    const [problem, advice] = WORDS[code] ?? [`Ceph reports: ${summary.message}.`, `Ceph's manual explains ${code}.`]
    return [{ code, problem, advice, severity: CRITICAL.has(code) ? 'critical' : 'warning' }]
  })
  return all.sort((a, b) => a.severity.localeCompare(b.severity))
}

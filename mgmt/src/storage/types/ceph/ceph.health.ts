import type { CephProblem } from './cluster.schema.ts'

/** Problems reported by Ceph, in the terms of this product. Pure. */

type Words = readonly [problem: string, advice: string]

const COPIES = 'No action is needed: after ten minutes, Ceph rebuilds the copies on other disks.'

/** By the names of Ceph's health checks. */
const WORDS: Readonly<Record<string, Words>> = {
  OSD_DOWN: ['A disk is not responding.', 'Check the disk and its host. If it has failed, remove it from the pool.'],
  OSD_HOST_DOWN: [
    'A host with disks in the pool is not responding.',
    'Check the host and its network. If it is permanently lost, remove it from the pool under "Hosts" below.',
  ],
  OSD_FLAGS: [
    'The disks of a host are temporarily offline.',
    'They come back online when the host has rebooted, and reaches the other hosts.',
  ],
  PG_DEGRADED: ['Some data has fewer copies than configured.', COPIES],
  PG_AVAILABILITY: [
    'Some data is unavailable: VMs that access it stall.',
    'Reconnect the missing disks, or start their hosts. If they are lost, remove them and add new ones.',
  ],
  PG_DAMAGED: [
    'The copies of some data are inconsistent.',
    'A disk may be failing: check the disk health of each host.',
  ],
  OSD_SCRUB_ERRORS: [
    'A disk returned corrupt data.',
    'Check the disk health of each host, and replace the faulty disk.',
  ],
  OBJECT_UNFOUND: [
    'The newest copy of some data is missing.',
    'Reconnect the missing disks before you make other changes.',
  ],
  OSD_NEARFULL: ['A disk is nearly full.', 'Free up space, or add disks.'],
  OSD_BACKFILLFULL: ['A disk is too full for rebalancing or recovery.', 'Free up space, or add disks.'],
  OSD_FULL: ['A disk is full: writes are blocked.', 'Add disks, or delete volumes.'],
  POOL_NEARFULL: ['The pool is nearly full.', 'Free up space, or add disks.'],
  POOL_FULL: ['The pool is full: writes are blocked.', 'Add disks, or delete volumes.'],
  PG_BACKFILL_FULL: ['There is not enough space for all copies.', 'Add disks, or delete volumes.'],
  MON_DOWN: [
    'A Ceph monitor is not responding.',
    'Check its host. If the monitors lose quorum, all VMs in the pool stall.',
  ],
  MON_CLOCK_SKEW: ['The host clocks are out of sync.', 'Configure the same NTP servers on all hosts.'],
  MON_DISK_LOW: ['A host is low on system disk space.', 'Delete old logs and support bundles on that host.'],
  MON_DISK_CRIT: ['A host has run out of system disk space.', 'Delete old logs and support bundles on that host.'],
  MGR_DOWN: [
    'No Ceph manager is responding.',
    'VMs are not affected. If this persists, reboot one of the hosts of the pool.',
  ],
  SLOW_OPS: ['Some writes are very slow.', 'A disk may be failing, or the network is overloaded.'],
  TOO_FEW_OSDS: ['There are fewer disks than copies.', 'Add disks.'],
}

/** Ceph does not check this itself. */
export const UNSPREAD: CephProblem = {
  code: 'COPIES_ON_ONE_HOST',
  problem: 'All copies of some data may be on the same host, or in the same zone.',
  advice:
    'This is corrected automatically once the pool is healthy and each host has space for its copies. If it persists, add disks to the smaller host or zone.',
  severity: 'warning',
}

export const NO_WITNESS: CephProblem = {
  code: 'NO_WITNESS_MONITOR',
  problem: 'The witness has no monitor for this pool yet.',
  advice:
    'It gets one within minutes. If it does not, check that it is online, and that the Ceph ports are open to it.',
  severity: 'warning',
}

export const NO_QUORUM: CephProblem = {
  code: 'NO_MONITOR_QUORUM',
  problem: 'The monitors have no quorum: all VMs in the pool stall.',
  advice: 'Start one of the missing hosts. If they are permanently lost, remove them under "Hosts" below.',
  severity: 'critical',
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
    const [problem, advice] = WORDS[code] ?? [
      `Ceph reports: ${summary.message}.`,
      `See ${code} in the Ceph documentation.`,
    ]
    return [{ code, problem, advice, severity: CRITICAL.has(code) ? 'critical' : 'warning' }]
  })
  return all.sort((a, b) => a.severity.localeCompare(b.severity))
}

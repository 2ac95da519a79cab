import type { CephCluster, CephProblem } from './cluster.schema.ts'
import { areMixed } from './mixing.rules.ts'

/** Problems reported by Ceph, in the terms of this product. Pure. */

type Words = readonly [problem: string, advice: string]

const COPIES =
  'Ceph rebuilds them when the missing disks return, or after ten minutes on other disks. If it has none to spare, replace the failed disks.'
const REPAIR = 'Choose "Repair" under "Health and disks".'

/** By the names of Ceph's health checks. */
const WORDS: Readonly<Record<string, Words>> = {
  OSD_DOWN: ['A disk is not responding.', 'Check the disk and its host. If it has failed, remove it from the pool.'],
  OSD_HOST_DOWN: [
    'A host with disks in the pool is not responding.',
    'Check the host and its network. If it is permanently lost, remove it from the pool under "Health and disks".',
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
  PG_DAMAGED: ['The copies of some data are inconsistent.', REPAIR],
  OSD_SCRUB_ERRORS: ['A disk returned corrupt data.', `${REPAIR} If it happens again, replace the disk.`],
  OSD_TOO_MANY_REPAIRS: [
    'A disk returned corrupt data, which was repaired from other copies.',
    'Check its health, and replace it if it reports errors. The warning ends when its host reboots.',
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
    'Start its host. If that is running, choose "Repair" under "Health and disks". If the monitors lose quorum, all VMs in the pool stall.',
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
export const BETWEEN_NETWORKS: CephProblem = {
  code: 'BETWEEN_NETWORKS',
  problem: 'Not all hosts have moved to the new network of the pool.',
  advice: 'If no task is moving them, choose "Change network" again.',
  severity: 'warning',
}

export const UNSPREAD: CephProblem = {
  code: 'COPIES_ON_ONE_HOST',
  problem: 'All copies of some data may be on the same host, or in the same zone.',
  advice:
    'This is corrected automatically once the pool is healthy and each host has space for its copies. If it persists, add disks to the smaller host or zone.',
  severity: 'warning',
}

const MIXED_DISKS: CephProblem = {
  code: 'MIXED_DISKS',
  problem: 'The pool has both hard disks and SSDs, so all of its VMs run at the speed of the hard disks.',
  advice: 'Replace the hard disks with SSDs, or remove them under "Health and disks".',
  severity: 'warning',
}
export const mixingProblems = (disks: Parameters<typeof areMixed>[0]): CephProblem[] =>
  areMixed(disks) ? [MIXED_DISKS] : []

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
  advice: 'Start one of the missing hosts. If they are permanently lost, remove them under "Health and disks".',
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

export const UNAVAILABLE = ['PG_AVAILABILITY', 'OBJECT_UNFOUND']
const DAMAGED = ['PG_DAMAGED', 'OSD_SCRUB_ERRORS']
const LIST = new Intl.ListFormat('en-GB')

/**
 * Fits the advice to the pool: it names the disks and hosts concerned, and begins with the step that loses no data.
 * `osdsOf` has the OSDs that Ceph blames for each problem.
 */
export function withAdvice(
  cluster: CephCluster,
  osdsOf: Readonly<Record<string, readonly number[]>>,
  hostName: (id: string) => string,
): CephCluster {
  const { disks, hosts, monitors, onlyMissingPercent } = cluster
  const away = hosts.filter(({ status }) => status === 'missing')
  const awayNames = away.map(({ hostId, name }) => (hostId === null ? name : hostName(hostId)))
  const label = ({ number, device, hostId }: CephCluster['disks'][number]) =>
    [`disk ${number}`, device && `(${device})`, hostId && `of ${hostName(hostId)}`].filter(Boolean).join(' ')
  const offline = disks.filter(({ status }) => status === 'missing')
  const failed = offline.filter(disk => away.every(({ hostId }) => hostId !== disk.hostId))

  const forUnavailable = (): Pick<CephProblem, 'advice' | 'repairable'> => {
    const share = `up to ${onlyMissingPercent} % of the data`
    if (offline.length === 0) return { advice: `If this persists, ${share} is lost. ${REPAIR}`, repairable: true }
    const silent = LIST.format([...awayNames, ...failed.map(label)])
    return {
      advice: `Bring ${silent} back online: the pool then continues without loss. Removal under "Health and disks" is the last resort, and loses ${share}.`,
    }
  }
  const advise = (problem: CephProblem): CephProblem => {
    const { code, advice } = problem
    // Ceph also reports unfound objects as damage.
    if (onlyMissingPercent > 0 && [...UNAVAILABLE, 'PG_DAMAGED'].includes(code))
      return { ...problem, ...forUnavailable() }
    const isAboutHosts = ['OSD_HOST_DOWN', 'MON_DOWN', NO_QUORUM.code].includes(code)
    const blamed = disks.filter(disk =>
      code === MIXED_DISKS.code ? disk.rotational : osdsOf[code]?.includes(disk.number),
    )
    const named = isAboutHosts ? awayNames : blamed.map(label)
    const isDownOnRunningHost = monitors.total - monitors.responding > away.filter(host => host.hasMonitor).length
    return {
      ...problem,
      advice: named.length === 0 ? advice : `This concerns ${LIST.format(named)}. ${advice}`,
      ...((DAMAGED.includes(code) || (code === 'MON_DOWN' && isDownOnRunningHost)) && { repairable: true }),
    }
  }
  return { ...cluster, problems: cluster.problems.map(advise) }
}

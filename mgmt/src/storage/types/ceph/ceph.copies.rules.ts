import { ApiError } from '../../../core/api/errors.ts'
import type { CephCluster } from './cluster.schema.ts'

/** Health checks that forbid taking another host with disks down. */
const SERIOUS = new Set([
  ...['PG_DEGRADED', 'PG_AVAILABILITY', 'PG_DAMAGED', 'OBJECT_UNFOUND', 'PG_BACKFILL_FULL'],
  ...['OSD_DOWN', 'OSD_HOST_DOWN', 'OSD_FULL', 'POOL_FULL', 'MON_DOWN', 'NO_MONITOR_QUORUM'],
])

/** Why a host with disks of the pool must not go down now; undefined when all data has all of its copies. */
export function whyIncomplete(name: string, { disks, completePercent, problems }: CephCluster): string | undefined {
  const serious = problems.find(({ code }) => SERIOUS.has(code))
  if (serious !== undefined) return `The pool "${name}" has a problem: ${serious.problem} ${serious.advice}`
  const isComplete = completePercent === 100 && disks.every(({ status }) => status === 'working')
  return isComplete ? undefined : `The pool "${name}" is degraded: some data does not have all of its copies yet.`
}

/** Throws unless the number of copies can be changed to `wanted` now. */
export function refuseCopies(name: string, cluster: CephCluster, wanted: number): void {
  const { copies, disks } = cluster
  if (wanted <= copies)
    throw new ApiError(
      'invalid_request',
      `"${name}" keeps ${copies} ${copies === 1 ? 'copy' : 'copies'}. The number can only be increased.`,
    )
  if (disks.length < wanted)
    throw new ApiError(
      'illegal_state',
      `${wanted} copies require ${wanted} disks, but "${name}" has ${disks.length}. Add disks first.`,
    )
  const incomplete = whyIncomplete(name, cluster)
  if (incomplete !== undefined) throw new ApiError('illegal_state', `${incomplete} Try again when it is healthy.`)
}

/** Whether VMs can keep writing to the pool when these hosts fail together. */
export function survivesLossOf(hostIds: readonly string[], { disks, tolerates }: CephCluster): boolean {
  const lost = hostIds.filter(id => disks.some(({ hostId }) => hostId === id)).length
  return lost === 0 || tolerates === 'zone' || (tolerates === 'host' && lost === 1)
}

/** The effect on VMs when a single host is off. */
export function outageWarning(name: string, { disks, tolerates }: CephCluster): string | undefined {
  const hosts = new Set(disks.map(({ hostId }) => hostId)).size
  if (disks.length === 0 || hosts > 2 || tolerates === 'host') return undefined
  const where = hosts === 1 ? 'one host' : 'two hosts'
  return `VMs with disks in the pool "${name}" may stall while a host reboots, because the pool is on only ${where}.`
}

import * as ceph from '../../../system/ceph/ceph.ts'
import { readPools } from '../../../system/ceph/crush.ts'
import { problemsIn, UNSPREAD } from './ceph.health.ts'
import { isOnlyMissing } from './ceph.lost.rules.ts'
import { nameOfHost } from './ceph.rules.ts'
import type { CephCluster, CephClusterHost } from './cluster.schema.ts'
import { byHost } from './placement.rules.ts'
import { isUnspread } from './placement.ts'

const HEALTH = { HEALTH_OK: 'good', HEALTH_WARN: 'warning', HEALTH_ERR: 'critical' } as const

/** A user who checks the state after a host failure must not have to wait for the manager to fail over. */
const MANAGER_MS = 15_000

/** The hosts that may be part of a cluster. */
export interface Members {
  hostIds(): readonly string[]
  responds(hostId: string): Promise<boolean>
}

/** The state of a cluster, as its monitors and managers report it. */
export async function clusterState(
  administration: ceph.Administration,
  members: Members,
  copies: number,
): Promise<CephCluster> {
  const status = await ceph.statusAndMonitors(administration)
  const osds = await ceph
    .osdsWithDevices(administration, MANAGER_MS)
    .catch(async () => await ceph.osdsByMonitors(administration))
  const hostOf = (name: string | undefined) => members.hostIds().find(id => nameOfHost(id) === name) ?? null
  const reported = problemsIn(status.health.checks)
  const isAtRisk = byHost(osds).length === 2 && isUnspread(await readPools(administration), osds)
  const problems = isAtRisk ? [...reported, UNSPREAD] : reported
  const health = reported.length === 0 ? 'good' : HEALTH[status.health.status]
  const names = [...new Set([...osds.flatMap(({ host }) => host ?? []), ...status.monitors])].sort()
  const hosts = names.map(async (name): Promise<CephClusterHost> => {
    const hostId = hostOf(name)
    const isUp =
      osds.some(({ host, isUp }) => host === name && isUp) ||
      status.quorum_names.includes(name) ||
      (hostId !== null && (await members.responds(hostId)))
    return { name, hostId, status: isUp ? 'working' : 'missing', hasMonitor: status.monitors.includes(name) }
  })
  const { pgs_by_state: groups, num_pgs } = status.pgmap
  const onlyMissing = groups.reduce((sum, { state_name, count }) => sum + (isOnlyMissing(state_name) ? count : 0), 0)
  return {
    health: health === 'good' && isAtRisk ? 'warning' : health,
    problems,
    copies,
    completePercent: Math.floor(ceph.completeness(status.pgmap) * 1000) / 10,
    disks: osds.map(({ id, host, isUp, isIn, sizeBytes, usedBytes, device }) => ({
      number: id,
      hostId: hostOf(host),
      sizeBytes,
      usedBytes,
      device,
      status: isUp ? (isIn ? 'working' : 'leaving') : 'missing',
    })),
    hosts: await Promise.all(hosts),
    onlyMissingPercent: Math.ceil((onlyMissing / Math.max(1, num_pgs)) * 100),
    monitors: { total: status.monmap.num_mons, responding: status.quorum_names.length },
  }
}

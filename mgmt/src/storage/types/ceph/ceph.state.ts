import * as ceph from '../../../system/ceph/ceph.ts'
import { readPools } from '../../../system/ceph/crush.ts'
import { monitorsWithoutQuorum } from '../../../system/ceph/quorum.ts'
import { NO_QUORUM, NO_WITNESS, problemsIn, UNSPREAD } from './ceph.health.ts'
import { isOnlyMissing } from './ceph.lost.rules.ts'
import { memberNamed, type Topology } from './ceph.members.ts'
import { nameOfHost } from './ceph.rules.ts'
import type { CephCluster, CephClusterHost } from './cluster.schema.ts'
import { sidesOf, toleranceOf } from './monitors.rules.ts'
import { ruleNamed } from './placement.rules.ts'
import { isUnspread } from './placement.ts'

const HEALTH = { HEALTH_OK: 'good', HEALTH_WARN: 'warning', HEALTH_ERR: 'critical' } as const

/** A user who checks the state after a host failure must not have to wait for the manager to fail over. */
const MANAGER_MS = 15_000

/** The little that the monitor of this host knows when it has lost the others: enough to remove their hosts. */
export async function stateWithoutQuorum(
  ownId: string,
  members: Topology,
  copies: number,
): Promise<CephCluster | undefined> {
  const monitors = await monitorsWithoutQuorum(nameOfHost(ownId)).catch(() => undefined)
  if (monitors === undefined) return undefined
  const asked = monitors.map(async (name): Promise<CephClusterHost> => {
    const hostId = memberNamed(members, name) ?? null
    const responds = hostId !== null && (await members.responds(hostId))
    return { name, hostId, status: responds ? 'working' : 'missing', hasMonitor: true }
  })
  const hosts = await Promise.all(asked)
  // A monitor that is starting or joining looks for the others too.
  if (2 * hosts.filter(({ status }) => status === 'working').length > hosts.length) return undefined
  return {
    health: 'critical',
    problems: [NO_QUORUM],
    copies,
    completePercent: 0,
    disks: [],
    hosts,
    onlyMissingPercent: 0,
    monitors: { total: monitors.length, responding: 0 },
  }
}

/** The state of a cluster, as its monitors and managers report it. */
export async function clusterState(
  administration: ceph.Administration,
  members: Topology,
  copies: number,
): Promise<CephCluster> {
  const status = await ceph.statusAndMonitors(administration)
  const osds = await ceph
    .osdsWithDevices(administration, MANAGER_MS)
    .catch(async () => await ceph.osdsByMonitors(administration))
  const hostOf = (name: string | undefined) => memberNamed(members, name) ?? null
  const reported = problemsIn(status.health.checks)
  const [pools, witnesses] = [await readPools(administration), members.witnesses()]
  const lacksWitness = witnesses.length > 0 && !witnesses.some(name => status.monitors.includes(name))
  const problems = [
    ...reported,
    ...(isUnspread(pools, osds, members.withZones(osds)) ? [UNSPREAD] : []),
    ...(lacksWitness && sidesOf(osds) !== undefined ? [NO_WITNESS] : []),
  ]
  // The manager has a pool of its own.
  const rule = ruleNamed(pools.find(({ name }) => !name.startsWith('.'))?.rule)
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
    health: health === 'good' && problems.length > 0 ? 'warning' : health,
    problems,
    copies,
    tolerates: toleranceOf(copies, osds, status.monitors, rule),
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

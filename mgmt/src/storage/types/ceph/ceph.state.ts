import { osdsByCheck } from '../../../system/ceph/blame.ts'
import * as ceph from '../../../system/ceph/ceph.ts'
import { readPools } from '../../../system/ceph/crush.ts'
import { readGroups } from '../../../system/ceph/groups.ts'
import { monitorsWithoutQuorum } from '../../../system/ceph/quorum.ts'
import { mixingProblems, NO_QUORUM, NO_WITNESS, problemsIn, UNAVAILABLE, UNSPREAD, withAdvice } from './ceph.health.ts'
import { hasPeered, lossWith } from './ceph.lost.rules.ts'
import { memberNamed, type Topology } from './ceph.members.ts'
import { nameOfHost } from './ceph.rules.ts'
import type { CephCluster, CephClusterHost, CephProblem } from './cluster.schema.ts'
import { sidesOf, toleranceOf } from './monitors.rules.ts'
import { ruleNamed } from './placement.rules.ts'
import { isUnspread } from './placement.ts'

const HEALTH = { HEALTH_OK: 'good', HEALTH_WARN: 'warning', HEALTH_ERR: 'critical' } as const

/** A user who checks the state after a host failure must not have to wait for the manager to fail over. */
const MANAGER_MS = 15_000

type NamedMembers = Topology & { hostName(id: string): string }

/** The little that the monitor of this host knows when it has lost the others: enough to remove their hosts. */
export async function stateWithoutQuorum(
  ownId: string,
  members: NamedMembers,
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
  const state: CephCluster = {
    health: 'critical',
    problems: [NO_QUORUM],
    copies,
    completePercent: 0,
    disks: [],
    hosts,
    onlyMissingPercent: 100,
    monitors: { total: monitors.length, responding: 0 },
  }
  return withAdvice(state, {}, members.hostName)
}

const mayLackData = ({ osdmap, health }: ceph.Status) =>
  osdmap.num_up_osds < osdmap.num_osds || UNAVAILABLE.some(code => code in health.checks)

/** The state of a cluster, as its monitors and managers report it, with the `own` problems that Ceph cannot know. */
export async function clusterState(
  administration: ceph.Administration,
  members: NamedMembers,
  copies: number,
  own: readonly CephProblem[] = [],
): Promise<CephCluster> {
  const status = await ceph.statusAndMonitors(administration)
  const reported = problemsIn(status.health.checks)
  const [osds, report, blamed] = await Promise.all([
    ceph.osdsWithDevices(administration, MANAGER_MS).catch(async () => await ceph.osdsByMonitors(administration)),
    mayLackData(status) ? readGroups(administration, MANAGER_MS).catch(() => undefined) : undefined,
    reported.length === 0 ? {} : osdsByCheck(administration),
  ])
  const hostOf = (name: string | undefined) => memberNamed(members, name) ?? null
  const [pools, witnesses] = [await readPools(administration), members.witnesses()]
  const lacksWitness = witnesses.length > 0 && !witnesses.some(name => status.monitors.includes(name))
  const problems = [
    ...reported,
    ...own,
    ...(isUnspread(pools, osds, members.withZones(osds)) ? [UNSPREAD] : []),
    ...mixingProblems(osds),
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
  const peered = groups.reduce((sum, { state_name, count }) => sum + (hasPeered(state_name) ? count : 0), 0)
  // Ceph counts no missing copies in the groups that it knows nothing about.
  const complete = Math.min(ceph.completeness(status.pgmap), peered / Math.max(1, num_pgs))
  const online = osds.flatMap(({ id, isUp }) => (isUp ? id : []))
  const state: CephCluster = {
    health: health === 'good' && problems.length > 0 ? 'warning' : health,
    problems,
    copies,
    tolerates: toleranceOf(copies, osds, status.monitors, rule),
    completePercent: Math.floor(complete * 1000) / 10,
    disks: osds.map(({ id, host, isUp, isIn, sizeBytes, usedBytes, device, rotational }) => ({
      number: id,
      hostId: hostOf(host),
      sizeBytes,
      usedBytes,
      device,
      rotational,
      status: isUp ? (isIn ? 'working' : 'leaving') : 'missing',
    })),
    hosts: await Promise.all(hosts),
    onlyMissingPercent: mayLackData(status) ? lossWith(online, report).percent : 0,
    monitors: { total: status.monmap.num_mons, responding: status.quorum_names.length },
  }
  return withAdvice(state, blamed, members.hostName)
}

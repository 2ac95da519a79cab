import type { SimMember, SimPoolHost } from '../types.sim.ts'
import { mixingProblems, problemsIn, withAdvice } from './ceph.health.ts'
import { nameOfHost } from './ceph.rules.ts'
import type { CephCluster } from './cluster.schema.ts'
import { toleranceOf, wantedMonitors } from './monitors.rules.ts'

interface SimDisk {
  hostId: string
  device: string
  rotational: boolean | undefined
  sizeBytes: number
}

/** The state of a simulated cluster. The disks of hosts that are off are missing. */
export function simClusterState(
  disks: readonly SimDisk[],
  copies: number,
  hosts: readonly SimPoolHost[],
  members: readonly SimMember[],
  isDamaged: boolean,
): CephCluster {
  const placed = disks.map(({ hostId: host }) => ({
    host,
    zone: members.find(({ id }) => id === host)?.zone,
    isIn: true,
  }))
  const monitors = wantedMonitors(placed, [], members.find(({ isWitness }) => isWitness)?.id)
  const ids = [...new Set([...disks.map(({ hostId }) => hostId), ...monitors])].sort()
  // Hosts of other simulations respond.
  const working = new Set(ids.filter(hostId => hosts.find(({ id }) => id === hostId)?.responds !== false))
  const missing = disks.filter(({ hostId }) => !working.has(hostId)).length
  const check = { summary: { message: '' } }
  const problems = problemsIn({
    ...(missing > 0 && { OSD_HOST_DOWN: check, PG_DEGRADED: check }),
    ...(isDamaged && { PG_DAMAGED: check }),
  }).concat(mixingProblems(disks))
  const state: CephCluster = {
    health: problems[0]?.severity ?? 'good',
    problems,
    copies: Math.min(copies, disks.length),
    tolerates: toleranceOf(copies, placed, monitors),
    completePercent: missing === 0 ? 100 : 66,
    disks: disks.map(({ hostId, device, rotational, sizeBytes }, number) => ({
      number,
      hostId,
      device,
      rotational,
      sizeBytes,
      usedBytes: Math.round(sizeBytes * 0.12),
      status: working.has(hostId) ? 'working' : 'missing',
    })),
    hosts: ids.map(hostId => ({
      name: nameOfHost(hostId),
      hostId,
      hasMonitor: monitors.includes(hostId),
      status: working.has(hostId) ? 'working' : 'missing',
    })),
    onlyMissingPercent: copies === 1 ? Math.ceil((missing / disks.length) * 100) : 0,
    monitors: { total: monitors.length, responding: monitors.filter(id => working.has(id)).length },
  }
  return withAdvice(
    state,
    { PG_DAMAGED: [0] },
    hostId => hosts.find(({ id }) => id === hostId)?.name ?? nameOfHost(hostId),
  )
}

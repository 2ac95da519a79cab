import type { SimPoolHost } from '../types.sim.ts'
import { problemsIn } from './ceph.health.ts'
import { nameOfHost } from './ceph.rules.ts'
import type { CephCluster } from './cluster.schema.ts'

interface SimDisk {
  hostId: string
  device: string
  sizeBytes: number
}

/** The state of a simulated cluster. The disks of hosts that are off are missing. */
export function simClusterState(disks: readonly SimDisk[], copies: number, hosts: readonly SimPoolHost[]): CephCluster {
  const ids = [...new Set(disks.map(({ hostId }) => hostId))].sort()
  // Hosts of other simulations respond.
  const working = new Set(ids.filter(hostId => hosts.find(({ id }) => id === hostId)?.responds !== false))
  const monitors = ids.length < 3 ? 1 : 3
  const missing = disks.filter(({ hostId }) => !working.has(hostId)).length
  const check = { summary: { message: '' } }
  const problems = missing === 0 ? [] : problemsIn({ OSD_HOST_DOWN: check, PG_DEGRADED: check })
  return {
    health: missing === 0 ? 'good' : 'warning',
    problems,
    copies: Math.min(copies, disks.length),
    completePercent: missing === 0 ? 100 : 66,
    disks: disks.map(({ hostId, device, sizeBytes }, number) => ({
      number,
      hostId,
      device,
      sizeBytes,
      usedBytes: Math.round(sizeBytes * 0.12),
      status: working.has(hostId) ? 'working' : 'missing',
    })),
    hosts: ids.map((hostId, index) => ({
      name: nameOfHost(hostId),
      hostId,
      hasMonitor: index < monitors,
      status: working.has(hostId) ? 'working' : 'missing',
    })),
    onlyMissingPercent: copies === 1 ? Math.ceil((missing / disks.length) * 100) : 0,
    monitors: { total: monitors, responding: ids.slice(0, monitors).filter(id => working.has(id)).length },
  }
}

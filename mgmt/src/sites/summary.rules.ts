import type { ClusterMember } from '../cluster/cluster.schema.ts'
import type { HostCapacity } from '../cluster/placement/placement.rules.ts'
import type { Alert } from '../model/alerts/alert.schema.ts'
import type { Vm } from '../model/vms/vm.schema.ts'
import type { Pool } from '../storage/storage.schema.ts'
import { MAX_ALERTS, MAX_TEXT, type SiteSummary } from './site.schema.ts'

const SEVERITIES = ['critical', 'warning', 'info']

const sum = <T>(items: readonly T[], amountOf: (item: T) => number) =>
  items.reduce((total, item) => total + amountOf(item), 0)

export function summaryOf(site: {
  members: readonly ClusterMember[]
  capacities: readonly HostCapacity[]
  vms: readonly Vm[]
  pools: readonly Pool[]
  alerts: readonly Alert[]
}): SiteSummary {
  const { members, capacities } = site
  // Each host lists the shared pools.
  const pools = [...new Map(site.pools.map(pool => [pool.id, pool])).values()]
  const active = site.alerts
    .filter(({ endedAt }) => endedAt === null)
    .sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity))
  return {
    hosts: members.length,
    onlineHosts: members.filter(({ status }) => status === 'online').length,
    vms: site.vms.length,
    runningVms: site.vms.filter(({ state }) => state.power === 'running').length,
    cpus: sum(capacities, host => host.threads),
    assignedCpus: sum(capacities, host => host.givenCpus),
    memoryMiB: sum(capacities, host => host.memoryMiB),
    assignedMemoryMiB: sum(capacities, host => host.givenMemoryMiB),
    storageBytes: sum(pools, ({ state }) => state.capacityBytes),
    usedStorageBytes: sum(pools, ({ state }) => state.usedBytes),
    activeAlerts: active.length,
    alerts: active.slice(0, MAX_ALERTS).map(({ severity, title }) => ({ severity, title: title.slice(0, MAX_TEXT) })),
  }
}

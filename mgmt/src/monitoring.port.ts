import type { Alert } from './alerts/alert.schema.ts'
import type { AlertRule } from './alerts/custom/alert-rule.schema.ts'
import type { Problem } from './alerts/problems.rules.ts'
import type { Certificate } from './auth/auth.schema.ts'
import type { Cluster } from './cluster/cluster.schema.ts'
import type { Bmc } from './cluster/failover/bmc/bmc.schema.ts'
import type { FailoverCapacity } from './cluster/placement/failover-capacity.schema.ts'
import type { Metrics } from './core/api/common.schema.ts'
import type { Task } from './core/tasks/task.schema.ts'
import type { InventoryDisk } from './host/hardware/inventory.schema.ts'
import type { HostMirror } from './host/mirror/mirror.schema.ts'
import type { Host } from './host/overview/host.schema.ts'
import type { TimeState } from './host/time/time.schema.ts'
import type { HostUpdate } from './host/updates/update.schema.ts'
import type { HostNetworkState } from './network/host-networks/host-network.schema.ts'
import type { Network } from './network/network.schema.ts'
import type { NotificationChannel } from './notifications/channel.schema.ts'
import type { Pool } from './storage/storage.schema.ts'
import type { CephCluster } from './storage/types/ceph/cluster.schema.ts'
import type { VmAtRisk } from './vms/failover/failover.port.ts'
import type { PowerState, Vm } from './vms/vm.schema.ts'

/** Counters of a host since it booted, as they were last sampled. */
export interface HostCounters {
  cpuBusySeconds: number
  diskReadBytes: number
  diskWriteBytes: number
  diskReadOps: number
  diskWriteOps: number
  netRxBytes: number
  netTxBytes: number
}

/** The same for a VM since it was started; what the hypervisor does not report is absent. */
export type VmCounters = { readonly [K in keyof HostCounters]?: number }

/** What alerts and monitoring systems read of the other features of this host. */
export interface MonitoringPort {
  hosts(): Host[]
  hostCounters(hostId: string): HostCounters | undefined
  /** The series of the last `seconds`. */
  load(hostId: string, seconds: number): Metrics
  vmLoad(vmId: string, seconds: number): Metrics
  vms(): Vm[]
  vmCounters(vmId: string): VmCounters
  vmsIn(...states: PowerState[]): Vm[]
  /** The names of the VMs of all hosts, by the MAC addresses of their adapters. */
  vmsByMac(): Promise<Record<string, string>>
  /** As this host sees them. */
  networks(): Promise<Network[]>
  /** Undefined while there are none. */
  hostNetworks(hostId: string): HostNetworkState | undefined
  pools(): Promise<Pool[]>
  /** The cluster of disks behind a pool. */
  disksOfPool(poolId: string): Promise<CephCluster>
  diskHealth(hostId: string): Promise<InventoryDisk[]>
  mirror(hostId: string): Promise<HostMirror>
  time(hostId: string): Promise<TimeState>
  update(hostId: string): Promise<HostUpdate>
  /** Why this host cannot fence itself, while high availability is enabled. */
  fencingProblem(): string | undefined
  /** The management controllers of all hosts; none while high availability is disabled. */
  bmcs(): Promise<Bmc[]>
  certificate(): Certificate
  cluster(): Promise<Cluster>
  /** A sentence while the system disk of this host delays the commits of the cluster. */
  slowCommits(): Promise<string | undefined>
  alerts(): Alert[]
  backupProblems(): Promise<Problem[]>
  alertRules(): Promise<AlertRule[]>
  channels(): Promise<NotificationChannel[]>
  /** Newest first. */
  failedTasks(): Task[]
  /** Times at which high availability has started VMs of another host. */
  takeOvers(): Task[]
  /** Those at which it has restarted a crashed VM of this host. */
  restarts(): Task[]
  vmsAtRisk(): Promise<VmAtRisk[]>
  /** Undefined while high availability is disabled. */
  failoverCapacity(): Promise<FailoverCapacity | undefined>
}

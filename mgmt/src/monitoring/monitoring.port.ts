import type { Certificate } from '../auth/auth.schema.ts'
import type { SamlStatus } from '../auth/saml/saml.schema.ts'
import type { Inventory } from '../backups/jobs/job.rules.ts'
import type { Cluster } from '../cluster/cluster.schema.ts'
import type { Bmc } from '../cluster/failover/bmc/bmc.schema.ts'
import type { Stranded } from '../cluster/failover/protection.port.ts'
import type { PoolFencing } from '../cluster/failover/storage/storage-fencing.schema.ts'
import type { FailoverCapacity } from '../cluster/placement/failover-capacity.schema.ts'
import type { Metrics } from '../core/api/common.schema.ts'
import type { VM_SERIES } from '../core/metrics/series.rules.ts'
import type { ReachedLimit } from '../core/shares/refusals.ts'
import type { DamagedFile } from '../core/state/files.rules.ts'
import type { Shortage } from '../core/state/space.rules.ts'
import type { Task } from '../core/tasks/task.schema.ts'
import type { ComponentHealth } from '../host/hardware/component-health.schema.ts'
import type { InventoryDisk } from '../host/hardware/inventory.schema.ts'
import type { HostMirror } from '../host/mirror/mirror.schema.ts'
import type { Host } from '../host/overview/host.schema.ts'
import type { TimeState } from '../host/time/time.schema.ts'
import type { HostUps } from '../host/ups/ups.schema.ts'
import type { Alert } from '../model/alerts/alert.schema.ts'
import type { NotificationChannel } from '../model/alerts/channel.schema.ts'
import type { HealthFilter } from '../model/guest/health.rules.ts'
import type { PowerState, Vm } from '../model/vms/vm.schema.ts'
import type { HostNetworkState } from '../network/host-networks/host-network.schema.ts'
import type { IsolationFindings } from '../network/isolation/findings.rules.ts'
import type { Network } from '../network/network.schema.ts'
import type { Router } from '../network/routers/router.schema.ts'
import type { Site } from '../sites/site.schema.ts'
import type { HostNvme } from '../storage/nvme/nvme.schema.ts'
import type { Pool, Volume } from '../storage/storage.schema.ts'
import type { CephCluster } from '../storage/types/ceph/cluster.schema.ts'
import type { UpdateFeed } from '../updates/feed/feed.schema.ts'
import type { HostUpdate } from '../updates/host/update.schema.ts'
import type { VmAtRisk } from '../vms/failover/failover.port.ts'
import type { StaleSnapshot } from '../vms/snapshots/snapshot-cost.rules.ts'
import type { AlertRule } from './alerts/custom/alert-rule.schema.ts'
import type { Problem } from './alerts/problems.rules.ts'
import type { Trend } from './insights/forecast.rules.ts'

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
export type VmCounters = { readonly [K in keyof HostCounters | VmWaitCounter]?: number }
type VmWaitCounter = 'cpuWaitSeconds' | 'memoryWaitSeconds' | 'diskWaitSeconds' | 'swapInBytes'

/** Reads and writes of a VM's disk together; latency and waiting include flushes. */
export interface DiskRates {
  id: string
  opsPerSecond: number
  bytesPerSecond: number
  latencyMs: number
  waitPercent: number
}

/** Averages of a VM over the last minute. Null is not reported, and so is a disk that is missing. */
export type RecentLoad = Record<(typeof VM_SERIES)[number], number | null> & { disks: DiskRates[] }

/** What alerts and monitoring systems read of the other features of this host. */
export interface MonitoringPort {
  hosts(): Host[]
  hostCounters(hostId: string): HostCounters | undefined
  /** The series of the `seconds` before `end`, in Unix seconds, by default now. */
  load(hostId: string, seconds: number, end?: number): Metrics
  /** With `only`, other series may be left out, which matters to those who read all VMs. */
  vmLoad(vmId: string, seconds: number, end?: number, only?: readonly string[]): Metrics
  /** Undefined for some seconds after a start or a change of limits. */
  vmRecentLoad(vmId: string): RecentLoad | undefined
  /** Throws `not_found`. */
  vm(vmId: string): Vm
  vms(): Promise<Vm[]>
  attachedVolumes(): Promise<Volume[]>
  vmCounters(vmId: string): VmCounters
  vmsIn(...states: PowerState[]): Promise<Vm[]>
  vmsWith(health: HealthFilter): Vm[]
  /** The names of the VMs of all hosts, by the MAC addresses of their adapters. */
  vmsByMac(): Promise<Record<string, string>>
  /** As this host sees them. */
  networks(): Promise<Network[]>
  routers(): Promise<Router[]>
  /** Undefined while no guest of this host has a network. */
  isolation(): Promise<IsolationFindings | undefined>
  /** Those that still reach all private networks. */
  undecidedProjects(): readonly { id: string; name: string }[]
  /** Undefined before the first check. Rejects when the last one has failed. */
  hostNetworks(hostId: string): Promise<HostNetworkState | undefined>
  pools(): Promise<Pool[]>
  /** The ids of the volumes in a pool. */
  volumesIn(poolId: string): Promise<Set<string>>
  poolTrend(poolId: string): Trend
  /** The cluster of disks behind a pool. */
  disksOfPool(poolId: string): Promise<CephCluster>
  diskHealth(hostId: string): Promise<InventoryDisk[]>
  componentHealth(hostId: string): Promise<ComponentHealth>
  mirror(hostId: string): Promise<HostMirror>
  ups(hostId: string): Promise<HostUps>
  nvme(hostId: string): Promise<HostNvme>
  time(hostId: string): Promise<TimeState>
  update(hostId: string): Promise<HostUpdate>
  updateFeed(): Promise<UpdateFeed>
  /** Why this host cannot fence itself, while high availability is enabled. */
  fencingProblem(): string | undefined
  /** What happens to the protected VMs of this host, while they have lost their storage. */
  lostStorage(): string | undefined
  isFenced(hostId: string): boolean
  /** The VMs of this host that its guard has paused. */
  fencedVmNames(): string[]
  /** Whether another host may be running a VM that this one has. */
  mayHaveFailedOver(vmId: string): Promise<boolean>
  /** What remains of the failovers that this host carries out. */
  stranded(): Stranded[]
  /** In milliseconds; undefined when the host does not respond. */
  roundTripTo(hostId: string): Promise<number | undefined>
  /** The management controllers of all hosts; none while high availability is disabled. */
  bmcs(): Promise<Bmc[]>
  storageFencing(): Promise<PoolFencing[]>
  damagedFiles(): DamagedFile[]
  /** Of the state partition, and of the file system in memory. */
  shortages(): Promise<{ state: Shortage | undefined; run?: Shortage | undefined }>
  /** In milliseconds, for a day after the date of this host has jumped. */
  clockJump(): number | undefined
  certificate(): Certificate
  saml(): Promise<SamlStatus>
  cluster(): Promise<Cluster>
  /** A sentence while the system disk of this host delays the commits of the cluster. */
  slowCommits(): Promise<string | undefined>
  /** How much of its quota the database of the cluster takes, from 0 to 1. */
  databaseFullness(): number
  /** The shared limits of this host at which users keep being refused. */
  reachedLimits(): ReachedLimit[]
  /** Why this host cannot apply the settings of resource pools. */
  resourcePoolProblem(): string | undefined
  keys(): Promise<{ isRotationInterrupted: boolean; removedHosts: string[]; hasUnreadableSecrets: boolean }>
  sites(): Site[]
  alerts(): Alert[]
  /** Those that only this host knows, until it has quorum. */
  waitingAlerts(): Alert[]
  backupProblems(): Promise<Problem[]>
  scheduleProblems(): Promise<Problem[]>
  unacceptedLosses(): Problem[]
  importProblems(): Promise<Problem[]>
  backupInventory(): Promise<Inventory>
  alertRules(): Promise<AlertRule[]>
  channels(): Promise<NotificationChannel[]>
  /** Newest first. */
  failedTasks(): Task[]
  /** Times at which high availability has started VMs of another host. */
  takeOvers(): Task[]
  /** Those at which it has restarted a crashed VM of this host. */
  restarts(): Task[]
  vmsAtRisk(): Promise<VmAtRisk[]>
  staleSnapshots(): StaleSnapshot[]
  /** Undefined while high availability is disabled. */
  failoverCapacity(): Promise<FailoverCapacity | undefined>
}

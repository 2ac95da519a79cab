import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { Host } from '../../host/overview/host.schema.ts'
import type { CpuLayout } from '../../model/hardware/cpu-layout.rules.ts'
import type { Vm, VmConfig } from '../../model/vms/vm.schema.ts'
import type { Pool } from '../../storage/storage.schema.ts'
import type { HostCapacity } from './placement.rules.ts'

/** A VM to be migrated. */
export interface MovingVm {
  readonly id?: string
  readonly name: string
  readonly hostId: string
  readonly config: VmConfig
  readonly projectId?: string | undefined
  /** The volumes that its snapshots contain. */
  readonly snapshots?: readonly { readonly volumeIds: readonly string[] }[]
  /** Set for a live migration: the guest keeps its current CPU model. */
  readonly running?: RunningCpu | undefined
}

export interface RunningCpu {
  readonly needsSameCpu: boolean
  /** Absent for an emulated CPU, which is the same on all hosts. Without `features`, it has all of its host. */
  readonly onKvm?: { readonly features?: readonly string[] }
  /** What it was started with, which may differ from its config. */
  readonly layout?: CpuLayout
}

export interface MoveTo {
  /** The target host; the least loaded one when absent. */
  readonly hostId?: string | undefined
  /** The target pool for disks on local storage. Without it, such disks prevent the migration. */
  readonly poolId?: string | undefined
  /** For a preview: hosts that count as failed. */
  readonly downIds?: readonly string[] | undefined
}

/** A possible target host. */
export interface OtherHost {
  id: string
  name: string
  /** Why it cannot take the VM, as a sentence. */
  problem: string | null
  /** The same for a live migration. */
  liveProblem: string | null
  /** Ids of the pools that can take the VM's disks. */
  poolIds: string[]
  /** ISOs in the VM's drives that it would copy. */
  copiedImageIds?: string[]
}

export interface MoveChoices {
  /** Why the VM cannot be migrated to any host, as a sentence. */
  bound: string | null
  hosts: OtherHost[]
  /** The host that is chosen by default. */
  bestId: string | null
  /** Volumes that have to be copied to another pool. */
  copied: string[]
  hasEncryptedCopies?: boolean
  pools: { id: string; name: string; shared: boolean; availableBytes: number; encrypted?: boolean }[]
}

/** A VM on its way to the host `hostId`. */
export interface IncomingVm {
  /** With it, affinity rules count the VM there too. */
  readonly vmId?: string
  readonly hostId: string
  /** False when it stays off. */
  readonly isOn?: boolean
  readonly cpus: number
  readonly memoryMiB: number
}

/**
 * VMs that are placed one after the other, as in a preview. The cluster is read once for all choices with the same batch,
 * together with the `incoming` and `downIds` of the first. The caller adds each VM that it has placed.
 */
export interface Batch {
  readonly planned: IncomingVm[]
}

/** A VM that is about to start on its host. It need not exist yet. */
export interface StartingVm extends MovingVm {
  readonly isProtected: boolean
}

export interface HostStatus {
  readonly id: string
  readonly name: string
  readonly state: Pick<Host['state'], 'status' | 'version'>
}

/**
 * Chooses hosts, for other features. The migrations that any host has reserved count against the capacity and the
 * affinity rules of their target; `incoming` are further ones.
 */
export interface PlacementPort {
  /** Another host that can take a VM of this one. Throws `illegal_state` with the reasons when there is none. */
  otherHost(
    vm: MovingVm,
    to: MoveTo,
    incoming: readonly IncomingVm[],
    batch?: Batch,
  ): Promise<{
    id: string
    name: string
    because: string
    /** Volumes that have to be copied, and whether the pool that they go to is local storage of the target host. */
    copied: string[]
    isItsPool: boolean
    /** Whether it does not have all images that are in the CD drives of the VM. */
    needsImages?: boolean
  }>
  /** All other hosts, each with the reason why it is unsuitable, if any. */
  otherHosts(vm: MovingVm, incoming: readonly IncomingVm[], batch?: Batch): Promise<MoveChoices>
  /**
   * The host to which a powered-off VM must be migrated before it starts, because of an affinity rule. Throws
   * `illegal_state` when it cannot start on any host.
   */
  hostToStartOn(vm: MovingVm): Promise<string | undefined>
  /** Why admission control refuses a start, with the remedy. `others` were admitted, and may not be running yet. */
  whyNotAdmitted(vm: StartingVm, others: readonly StartingVm[]): Promise<string | undefined>
  /** The same for the reservations of resource pools, as text that follows the name of its host. */
  whyReserved(vm: MovingVm, others: readonly StartingVm[]): Promise<string | undefined>
  /** A volume or network of a VM that no other host has, as text that follows "because". */
  whyOnlyOnItsHost(vm: MovingVm): Promise<string | undefined>
  /** The volumes, images and networks of a VM and its snapshots that only its host has. */
  localResources(vm: MovingVm, batch?: Batch): Promise<ResourceRef[]>
  /** The name of an image, unless it is in a shared pool. */
  localImageName(imageId: string): Promise<string | undefined>
  /** The name of a member that reaches this host; its own if the local host does. Undefined when none does. */
  whoReaches(hostId: string): Promise<string | undefined>
  /** The VMs of a host that a failover is going to restart if it stays silent. None once it is fenced. */
  awaitingFailover(hostId: string): Promise<readonly string[]>
  /** All hosts of the cluster. */
  hostStatuses(): Promise<readonly HostStatus[]>
  /** The CPU baseline of the cluster as an x86-64 level; undefined on a single host, or while it is unknown. */
  commonCpuLevel(): number | undefined
}

/** The cluster as a whole, which resource pools divide. */
export interface ClusterLoadPort {
  allVms(): Promise<Vm[]>
  allPools(): Promise<Pool[]>
  /** The CPUs and memory of each host that runs VMs. */
  hostCapacities(): Promise<HostCapacity[]>
  /** Of the hosts that accept VMs. */
  totalCapacity(): Promise<{ cpus: number; memoryMiB: number }>
}

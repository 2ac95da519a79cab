import type { VmConfig } from '../../vms/vm.schema.ts'

/** A VM that is to move to another host. */
export interface MovingVm {
  readonly id?: string
  readonly name: string
  readonly hostId: string
  readonly config: VmConfig
  /** The settings and volumes that its snapshots contain. */
  readonly snapshots?: readonly { readonly config: VmConfig; readonly volumeIds: readonly string[] }[]
  /** Set when it moves while it runs: its guest continues with the processor that it knows. */
  readonly running?: { readonly needsSameCpu: boolean } | undefined
}

export interface MoveTo {
  /** The host; the least used one when absent. */
  readonly hostId?: string | undefined
  /** Where disks go that are in pools of its host alone. Without it, these keep the VM where it is. */
  readonly poolId?: string | undefined
}

/** A host beside the one that a VM is on. */
export interface OtherHost {
  id: string
  name: string
  /** Why it cannot take the VM, as a sentence. */
  problem: string | null
  /** The same for a VM that moves while it runs. */
  liveProblem: string | null
  /** Ids of the pools that can take the VM's disks. */
  poolIds: string[]
}

export interface MoveChoices {
  /** What keeps the VM on its host, whatever the others are like: a sentence. */
  bound: string | null
  hosts: OtherHost[]
  /** The one that is chosen when nobody names one. */
  bestId: string | null
  /** Volumes that have to be copied to another pool. */
  copied: string[]
  hasEncryptedCopies?: boolean
  pools: { id: string; name: string; shared: boolean; availableBytes: number; encrypted?: boolean }[]
}

export interface ComingVm {
  readonly hostId: string
  readonly cpus: number
  readonly memoryMiB: number
}

/** Chooses hosts, for other features. `coming` are VMs that are on their way to a host, and count as if they ran there. */
export interface PlacementPort {
  /** Another host that can take a VM of this one. Throws `illegal_state` with what stands against it. */
  otherHost(
    vm: MovingVm,
    to: MoveTo,
    coming: readonly ComingVm[],
  ): Promise<{
    id: string
    name: string
    because: string
    /** Volumes that have to be copied, and whether the pool that they go to is one of the other host alone. */
    copied: string[]
    isItsPool: boolean
    /** Whether it does not have all images that are in the CD drives of the VM. */
    needsImages?: boolean
  }>
  /** All other hosts, with what stands against each. */
  otherHosts(vm: MovingVm, coming: readonly ComingVm[]): Promise<MoveChoices>
  /**
   * The host to which a VM of this one that is off has to move before it starts, because of a placement rule. Throws
   * `illegal_state` when it can start nowhere.
   */
  hostToStartOn(vm: MovingVm): Promise<string | undefined>
  /** The x86-64 level that the processors of all hosts have; undefined on a single host, or while it is unknown. */
  commonCpuLevel(): number | undefined
}

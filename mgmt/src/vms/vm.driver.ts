import type { Duplex } from 'node:stream'
import type { Pace } from '../core/lib/pace.ts'
import type { ClusterCpu } from '../model/hardware/cluster-cpu.rules.ts'
import type { DiskLimits } from '../model/hardware/hardware.schema.ts'
import type { DiskBus, NicModel } from '../model/vms/devices.schema.ts'
import type { PowerState, VmAction, VmConfig } from '../model/vms/vm.schema.ts'
import type { PortVlan } from '../network/vlan.rules.ts'
import type { DiskFile } from '../storage/storage.port.ts'
import type { NumaNode } from '../system/machine/numa.ts'
import type { BackupDriver } from './backup/driver/backup.driver.ts'
import type { Hardware } from './domain-xml/spec.ts'
import type { Layout } from './layout/layout.schema.ts'
import type { BootSource } from './power/boot-once.schema.ts'

/** A VM resolved to what the hypervisor needs: paths and bridges instead of ids. */
export interface VmSpec {
  id: string
  name: string
  config: VmConfig
  disks: {
    id: string
    path: string
    format: 'qcow2' | 'raw'
    bus: DiskBus
    /** When absent, limits of other tools are kept. */
    limits?: DiskLimits
    /** Keeps the space that its guest discards. */
    isThick?: true
  }[]
  cdromPath: string | null
  /** Medium of the second CD drive, which exists only with one. */
  driversPath?: string | null
  nics: {
    id: string
    bridge: string
    vlan: PortVlan
    mac: string
    model: NicModel
    /** False when its cable is unplugged. */
    connected: boolean
    /** On a bridged or NAT network, but plugged into OVN's bridge, where its security groups are enforced. */
    isFiltered?: true
    /** Of an overlay network that does not have the default. */
    mtu?: number
  }[]
  /** The control group of its resource pool, from its next start. */
  partition?: string
  /** For a VM that was defined before, here or on another host. An existing definition keeps its own. */
  layout?: Layout | undefined
  /** The cluster baseline for the next start; null when it is unknown. When absent, a definition keeps its CPU. */
  clusterCpu?: ClusterCpu | null
  /** The files on the CD for Windows Setup, by name. They contain passwords. The drive exists only with them. */
  setupFiles?: Record<string, string>
  /** Removes the cloud-init CD, which a definition otherwise keeps. Only for a VM that is off. */
  removeSeed?: true
}

/** What the hypervisor reports about a VM, whichever tool created it. */
export interface ObservedVm {
  id: string
  /** Its name in the hypervisor, which a VM that was renamed while it ran keeps until its next start. */
  name: string
  power: PowerState
  /** When it was started, in Unix milliseconds, if known. */
  startedAt: number | null
  /** True when it was defined by us (our metadata is in its definition). */
  managed: boolean
  /** Its current definition, which the next start will use. */
  hardware: Hardware
  /** The current hardware of the running guest; null while it is off. */
  live: Hardware | null
  /** `live` differs from `hardware`. */
  restartRequired: boolean
  /** The problem that the hypervisor reports, and what to do. */
  problem: string | null
  /** The I/O error that has paused it: no space, or any other failure of its storage. */
  pausedFor?: 'space' | 'storage' | undefined
  /** When the kernel killed it for lack of memory, in Unix milliseconds, if that is why it has crashed. */
  oomKilledAt?: number | undefined
  /** Of its definition. */
  layout?: Layout | undefined
}

/**
 * Counters of one running VM; cumulative ones only increase while it runs. Null is a value that the hypervisor does not
 * report now.
 */
export interface VmSample {
  id: string
  /** Nanoseconds of CPU time. */
  cpuTimeNs: number | null
  /** Time that its CPUs were ready to run but got no host CPU, added up. */
  cpuWaitNs: number | null
  memoryUsedMiB: number | null
  /** Resident memory of its process. The kernel does not count reserved huge pages in it. */
  residentMiB: number | null
  /** Time that it was stalled on the host's memory. */
  memoryWaitMs: number | null
  /** What the guest has read from its swap space. */
  swapInBytes: number | null
  diskReadBytes: number | null
  diskWriteBytes: number | null
  /** Completed operations, and their total time. */
  diskReadOps: number | null
  diskWriteOps: number | null
  diskReadWaitMs: number | null
  diskWriteWaitMs: number | null
  diskFlushWaitMs: number | null
  /** Those that are reported now. */
  disks: DiskSample[]
  netRxBytes: number | null
  netTxBytes: number | null
}

/** Counters of one disk: reads and writes together, and the total time of these and of flushes. */
export interface DiskSample {
  id: string
  ops: number
  flushes: number
  bytes: number
  waitMs: number
}

/** A command of the QEMU guest agent. */
export interface AgentCommand {
  execute: string
  arguments?: Readonly<Record<string, unknown>>
}

/** Where the state of a VM's firmware is stored. */
export interface FirmwareFiles {
  variables: string
  tpm?: string
}

/** A file that a VM uses for one of its disks. */
export interface UsedFile {
  path: string
  /** The guest writes to it. The others are backing files or sources of a copy. */
  isCurrent: boolean
}

/** The connections of a live migration: control, memory and disks. */
export type MoveChannel = 'control' | DataChannel
export type DataChannel = 'memory' | 'disks'

/** The file on the target of a live migration that a disk is copied to. */
export interface DiskCopy extends DiskFile {
  /** It already has the backing files of this file, the disk's current one, whose own data is all that it lacks. */
  topOf?: string
  /** With `topOf`: the files there, by the paths of their originals. */
  layers?: Readonly<Record<string, DiskFile>>
}

/** The UEFI variables of VMs. The methods throw `illegal_state` when these are damaged. */
export interface SecureBootDriver {
  /** The names of Microsoft's current certificates that a VM lacks. A VM that has never run gets them all. */
  missingCertificates(id: string): Promise<string[]>
  /** Adds them to a VM that is off, atomically, and keeps all its other variables. */
  addCertificates(id: string): Promise<void>
  /** Gives a VM that has never run new variables, with boot entries that look for these files on any disk. */
  createVariables(id: string, wanted: { secureBoot: boolean; loaders: readonly string[] }): Promise<void>
}

/** What a hypervisor does for Windows Setup, apart from the CD, which is part of the definition. */
export interface WindowsSetupDriver {
  /** Whether a disk has neither a partition table nor a file system. Its VM may be running. */
  isBlank(disk: DiskFile, signal: AbortSignal): Promise<boolean>
  /** Presses a key in a running guest. Once that is loading a system, it returns false instead. */
  pressBootKey(id: string): Promise<boolean>
  /** The end of what the guest has written to its first serial port on this host. */
  serialOutput(id: string): Promise<string>
  /** Ejects the CD with the answer file from a running VM, and deletes it. */
  removeCd(id: string): Promise<void>
}

/**
 * One of the two copies of a migrating VM. `switching`: the migration holds it paused. `incomplete`: in post-copy, where
 * neither copy has all the memory.
 */
export type CopyState = 'absent' | 'off' | 'running' | 'paused' | 'switching' | 'incomplete'

/** The way to the hypervisor on which `expectVm` was called. */
export interface Route {
  /** Leads to its `openChannel`, or with `isRelayed` to its `relayChannel`. */
  connect(channel: MoveChannel, how?: { isRelayed: boolean }): Promise<Duplex>
  canRelay: boolean
  /** For memory and disks together; 0 is no limit. */
  bandwidth: { bytesPerSecond(): number; pace: Pace }
  /** Aborted when no further connection can be made. */
  ended?: AbortSignal
}

export interface Destination extends Route {
  /** The migration may switch to post-copy. The target has opened its tunnel. */
  postCopy?: boolean | undefined
  /** These two are the result of `expectVm`. */
  name?: string | undefined
  numaNodes?: readonly NumaNode[] | undefined
  /** By disk id: files of the same size on the target, to which the disks are copied. */
  copies: ReadonlyMap<string, DiskCopy>
  /** The images for its CD drives on the target; ejected ones stay ejected. */
  media?: Pick<VmSpec, 'cdromPath' | 'driversPath'> | undefined
  /** Otherwise the VM stays paused on the target. */
  targetResumes?: boolean | undefined
}

export interface SendTask {
  signal: AbortSignal
  log(message: string): void
  progress(done: number, total: number, unit: 'bytes'): void
}

/** `broken`: its process has ended, and the migration cannot continue. */
export type TunnelState = 'none' | 'open' | 'broken'

/** A tunnel on each host keeps a migration alive without the services, and without a link (ADR 209). */
export interface PostCopy {
  /** On the target, after `expectVm`. All channels then lead to the tunnel. */
  openTunnel(id: string): Promise<void>
  tunnelState(id: string): Promise<TunnelState>
  /** `endSending` and `endExpecting` do this too. */
  closeTunnel(id: string): Promise<void>
  /** On the source: true from just before the switch to post-copy until `endSending`. */
  hasBegun(id: string): Promise<boolean>
  /** Continues `sendVm`. Resolves with true when nothing more can be sent, and with false when the route has ended. */
  continueSending(id: string, route: Route, task: SendTask): Promise<boolean>
}

/** Live migration between two hypervisors. */
export interface RunningMoves {
  /** The simulator has none: its migrations always converge. */
  readonly postCopy?: PostCopy | undefined
  /**
   * Live migrates a VM. However that ends, `endSending` tells what is left of it here. It only keeps running here if it
   * has never run on the target.
   */
  sendVm(id: string, to: Destination, task: SendTask): Promise<void>
  /** Aborts what remains of `sendVm`. */
  endSending(id: string): Promise<CopyState>
  copyState(id: string): Promise<CopyState>
  /** Resumes a copy even if it is `switching`, which `act` refuses. */
  resumeCopy(id: string): Promise<void>
  /** Stops a copy, if there is one, without disturbing the other one. */
  stopCopy(id: string): Promise<void>
  /** `sendVm` disconnects a shared clipboard. This undoes that for a VM that has stayed; false if it was connected. */
  reconnectClipboard(id: string): Promise<boolean>
  /**
   * Prepares this hypervisor for an incoming live migration. Resolves with a name that is free here: a renamed VM may
   * still be running under the name in `spec`.
   */
  expectVm(spec: VmSpec): Promise<{ name: string; numaNodes?: NumaNode[] }>
  /** Opens the target's end of a `sendVm` connection. */
  openChannel(id: string, channel: MoveChannel, signal: AbortSignal): Promise<Duplex>
  /** Like `openChannel`, but the data bypasses the service: `stream` only negotiates that. */
  readonly relayChannel?: ((id: string, channel: DataChannel, stream: Duplex) => Promise<void>) | undefined
  /** True from `expectVm` until `endExpecting`, or until the host reboots. */
  isExpecting(id: string): Promise<boolean>
  /** Removes what `expectVm` has prepared. A VM that has arrived stays. */
  endExpecting(id: string): Promise<void>
}

/**
 * Requests a refresh: the receiver reads the state again, because an event contains none. `all` after a lost
 * connection.
 */
export type VmDriverEvent = { type: 'changed'; id: string } | { type: 'all' }

/**
 * A hypervisor. Implemented by libvirt and by the simulator; one contract suite runs against both. All methods are
 * idempotent where that makes sense (defining the same again, undefining a missing VM) and throw `ApiError` only where
 * the user can do something about it.
 */
export interface VmDriver extends RunningMoves {
  readonly backups: BackupDriver
  readonly secureBoot: SecureBootDriver
  /** Starts a VM so that only its first boot is from `source`. */
  bootOnce(id: string, source: BootSource): Promise<void>
  readonly windowsSetup: WindowsSetupDriver
  /** A VM that does not respond has the power state `unknown` here, whereas `get` throws for it. */
  list(): Promise<ObservedVm[]>
  /** Throws when the hypervisor does not respond. The number of VMs does not affect how long it takes. */
  ping(): Promise<void>
  get(id: string): Promise<ObservedVm | undefined>
  /**
   * Creates the definition, or patches the existing one so that unknown elements are kept. True when there was none.
   * With `isNew` it does not look for an existing one.
   */
  define(spec: VmSpec, options?: { isNew?: boolean }): Promise<boolean>
  /** All the memory of the host, and what it could give another VM now. */
  hostMemory(): Promise<{ totalMiB: number; availableMiB: number }>
  /** Throws `illegal_state` for a device that is missing, or that the host itself needs. */
  checkPciDevices(addresses: readonly string[]): Promise<void>
  /** Removes the definition with its NVRAM; a missing VM is not an error. */
  undefine(id: string): Promise<void>
  /**
   * Requests the action. `shutdown` and `reboot` return when the guest was asked or, with a guest agent, when it has
   * complied, which may take a minute.
   */
  act(id: string, action: VmAction): Promise<void>
  /**
   * Applies the configuration to a running VM as far as possible without a restart, except disks and media. Returns the
   * reasons of refused changes; these, and changes that the guest has not completed yet, show in `get`.
   */
  adjust(spec: VmSpec): Promise<unknown[]>
  /** Hot-plugs into a running VM; the definition is changed by `define`. */
  attachDisk(id: string, disk: VmSpec['disks'][number], serial?: string): Promise<void>
  /**
   * Asks the running guest to release a disk. Resolves false when it has not done so in time: it may still do so at any
   * moment, and a restart does.
   */
  detachDisk(id: string, path: string): Promise<boolean>
  /** Enlarges the file of a disk of a running VM, and notifies the guest. */
  growDisk(id: string, path: string, sizeBytes: number): Promise<void>
  /** Changes the medium of a running VM; null ejects. */
  changeMedia(id: string, path: string | null): Promise<void>
  /**
   * Atomically switches a running VM to new files. They exist and have the same content: `disks` names them by the path
   * of the current ones. The memory of that moment is written to `memoryPath`, if given. `quiesce` has the guest agent
   * flush all writes first, and throws `illegal_state` when there is none.
   */
  switchDisks(
    id: string,
    disks: ReadonlyMap<string, string>,
    options: { memoryPath?: string | undefined; quiesce?: boolean; signal: AbortSignal },
  ): Promise<void>
  /**
   * Resolves when the hypervisor is no longer switching the VM to new files for a service that was killed. Saving its
   * memory is aborted; everything else takes seconds.
   */
  endSnapshot(id: string): Promise<void>
  /** Starts a VM from its saved memory, with the disks that it is defined with now. */
  restore(id: string, memoryPath: string): Promise<void>
  /**
   * Merges the file `upper` of a running VM into its backing file `lower`, and continues the VM without `upper`. After
   * an interruption, everything is readable as before, and a repeated call continues. If the guest was writing to
   * `upper`, it is paused from its last write there until `onMoved` has resolved.
   */
  mergeDisk(
    id: string,
    merge: { upper: string; lower: string; onMoved(): Promise<void> },
    task: { signal: AbortSignal; progress(done: number, total: number): void },
  ): Promise<void>
  /**
   * Copies the disk of a running VM from the file `from` to `to`, which exists and has its size, and switches the VM to
   * it. After an interruption, the guest continues in `from`, and a repeated call continues a copy in progress. The
   * guest is paused from its last write to `from` until `onMoved` has resolved. `bytesPerSecond` limits a new copy.
   * `onReady` is called before that pause, when `to` has caught up.
   */
  moveDisk(
    id: string,
    move: {
      from: string
      to: DiskFile
      bytesPerSecond?: number | undefined
      onReady?: (() => Promise<void>) | undefined
      onMoved(): Promise<void>
    },
    task: { signal: AbortSignal; progress(done: number, total: number): void },
  ): Promise<void>
  /**
   * The files of a VM's disks, and those that they are copied to: the open ones while it is on, otherwise those in its
   * definition.
   */
  usedFiles(id: string): Promise<UsedFile[]>
  /** Whether the storage behind the file of a disk responds, within a few seconds. */
  isReadable(path: string): Promise<boolean>
  /** Copies the UEFI variables and the state of the TPM of a VM, if it has them, to these files. */
  saveFirmware(id: string, to: FirmwareFiles): Promise<void>
  /** A value that changes whenever these are written. It is cheap enough to be polled. */
  firmwareVersion(id: string): Promise<string>
  /** Restores these files to a VM that is off, even if it never had any. */
  restoreFirmware(id: string, from: FirmwareFiles): Promise<void>
  /** One sample per running VM. A VM that `isCutOff` from its storage has only the values that the host counts. */
  samples(isCutOff?: (id: string) => boolean): Promise<VmSample[]>
  /** How many writes have reached these disks of a running VM. It touches no storage. Undefined while QEMU is blocked. */
  completedWrites(id: string, diskIds: readonly string[]): Promise<number | undefined>
  /**
   * Raw byte streams: `vnc` uses the RFB protocol, `serial` is the first serial port. Throws `illegal_state` when off.
   */
  openConsole(id: string, which: 'vnc' | 'serial', signal: AbortSignal): Promise<Duplex>
  /** The screen as PNG bytes. */
  screenshot(id: string): Promise<Buffer>
  /**
   * Sends a command to the guest agent and returns its reply, which root in the guest can forge. Throws `illegal_state`
   * when no agent replies in time, or when it refuses.
   */
  askAgent(id: string, command: AgentCommand, timeoutSeconds: number): Promise<unknown>
  /** The running VMs in which `askAgent` can succeed. Finding them involves no guest. */
  connectedAgents(): Promise<string[]>
  /** A password as guests store it, salted. */
  hashPassword(password: string): Promise<string>
  /** Follows the hypervisor until aborted, or until the connection is lost. The first event is `all`. */
  events(signal: AbortSignal): AsyncIterable<VmDriverEvent>
  /** True from the boot of the host until `autostartDone`: the time to start the VMs with autostart. */
  isAutostartDue(): Promise<boolean>
  autostartDone(): Promise<void>
  close(): Promise<void>
}

import type { Readable } from 'node:stream'
import type { SecureContext } from 'node:tls'
import type { Logger } from 'pino'
import type { Certificate, CertificateUpload } from '../../auth/auth.schema.ts'
import type { Change } from '../../host/changes/change.schema.ts'
import type { ExtensionName, ExtensionStatus } from '../../host/extensions/extension.schema.ts'
import type { Host, Virtualisation } from '../../host/overview/host.schema.ts'
import type { PortVlan } from '../../network/vlan.rules.ts'
import type { BootFirmware } from '../../storage/storage.schema.ts'
import type { Provisioning } from '../../storage/volumes/provisioning.schema.ts'
import type { DiskLimits } from '../../vms/hardware/hardware.schema.ts'
import type { EventHub } from '../events/event-hub.ts'
import type { Level } from '../level/level.ts'
import type { MetricsArchive } from '../metrics/archive.ts'
import type { Ownership } from '../store/own.ts'
import type { Store } from '../store/store.ts'
import type { TaskContext, TaskEngine } from '../tasks/task-engine.ts'
import type { ArchivePort, ExportPort } from './archive.ports.ts'
import type { ResourceRef } from './common.schema.ts'
import type { CopyTask, LayerPort } from './layer.ports.ts'
import type { VmOutlook } from './move.ports.ts'
import type { TransferPort } from './transfer.ports.ts'

export type * from './archive.ports.ts'
export type * from './failover.ports.ts'
export type * from './layer.ports.ts'
export type * from './move.ports.ts'
export type * from './restart.ports.ts'
export type * from './transfer.ports.ts'

/** Common dependencies of all services. */
export interface Core extends Ownership {
  /** Configuration that all hosts of a cluster share. */
  readonly store: Store
  /**
   * Configuration of this host alone, which has to be changed and repaired while no other host can be reached. It never
   * leaves the host. Without a cluster it is the same store.
   */
  readonly hostStore: Store
  readonly level: Level
  readonly tasks: TaskEngine
  readonly events: EventHub
  readonly log: Logger
  /** The load of hosts and VMs over the last year. */
  readonly metrics: MetricsArchive
  /** The host that this service runs on. */
  readonly hostId: string
}

/**
 * A service that runs in the background. `start` is called once, in the order of `features.ts`, after interrupted tasks
 * were marked: it loads the records, removes resources in the phase `creating`, completes deletions, applies the
 * configuration to the machine, and starts to watch for changes. `close` stops what `start` began.
 */
export interface Service {
  start(): Promise<void>
  close(): Promise<void>
}

/** Who requested a change: shown in tasks and the audit log. */
export interface Requestor {
  readonly name: string
  /** Why this host was selected: the first line in the log of the task. */
  readonly because?: string | undefined
}

export interface ImageForVm {
  name: string
  path: string
  kind: 'iso' | 'disk'
  virtualSizeBytes: number
  /** Firmware types that can boot it, if known. */
  bootFirmware?: BootFirmware[] | undefined
}

/** A file that the hypervisor opens as a disk. */
export interface DiskFile {
  path: string
  format: 'qcow2' | 'raw'
}

/** A file that a VM uses for one of its disks. */
export interface UsedFile {
  path: string
  /** The guest writes to it. The others are backing files or sources of a copy. */
  isCurrent: boolean
}

export interface VolumeForVm extends DiskFile {
  name: string
  isThick?: true
  /** Of the disk that used it last. */
  limits?: DiskLimits
}

/** Storage, for other features. */
export interface StoragePort extends TransferPort {
  readonly archives: ArchivePort
  readonly exports: ExportPort
  readonly layers: LayerPort
  /** The volume's current file. Throws `not_found` / `illegal_state` when it does not exist or is not ready. */
  volumeForVm(volumeId: string): Promise<VolumeForVm>
  /** Stores the limits of a disk with its volume, so that the next disk with this volume gets them. */
  keepLimits(volumeId: string, limits: DiskLimits | undefined): Promise<void>
  /**
   * Throws `illegal_state` when a file of the volume is missing, so that its VM would start with older data or none.
   * `named` is the file that the VM used last.
   */
  refuseIncomplete(volumeId: string, named: DiskFile | undefined): Promise<void>
  /** Reports the file that the hypervisor uses for a volume, which can be changed outside this service. */
  noteCurrentFile(volumeId: string, file: { path: string; format: 'qcow2' | 'raw' }): Promise<void>
  /** Path of an ISO or disk image. Throws `not_found`, also when only other hosts have it. */
  imageForVm(imageId: string): Promise<ImageForVm>
  /** The same for an image that any host of the cluster has. */
  describeImage(imageId: string): Promise<Omit<ImageForVm, 'path'>>
  /**
   * Copies an image to this host if only others have it, as part of the caller's task or in one of its own. Gives the id
   * that it has here: VMs refer to it by this one.
   */
  bringImage(imageId: string, task?: CopyTask & Pick<TaskContext, 'log'>): Promise<string>
  /** The id that users know for an image that a VM refers to. */
  shownImage(imageId: string): string
  /** The id that an image has on this host; the same when it is not here. */
  imageHere(imageId: string): string
  /**
   * Creates a volume as part of the caller's task. The record is persisted in the phase `creating` with its `owner`
   * (the VM) before the file exists, so that a crash leaves nothing behind. Throws `no_space` early when the pool is
   * too small for the initial data, `name_taken` for a duplicate name. Without `poolId` the host's own pool is used.
   */
  createVolume(
    input: {
      name: string
      sizeBytes: number
      imageId: string | null
      poolId?: string | undefined
      provisioning?: Provisioning | undefined
      owner: ResourceRef
    },
    task: TaskContext,
  ): Promise<{ id: string }>
  /** Deletes what interrupted moves of volumes left behind. Needs the current users of volumes. */
  finishMoves(): Promise<void>
  /** Those of these volumes that are not in the pool yet. Throws when one of them cannot be moved there. */
  volumesToMove(volumeIds: readonly string[], poolId: string): Promise<string[]>
  /** Moves a volume to another pool, as part of the caller's task, which holds the volume. A running VM continues. */
  moveVolume(volumeId: string, to: { poolId: string }, task: TaskContext): Promise<void>
  /**
   * Removes all files of the volume from other pools of this host, before another host takes it over. Throws
   * `illegal_state` while it is still being moved, or VMs use them.
   */
  endMoves(volumeId: string): Promise<void>
  /** Throws `not_found` when this host has no such pool, `invalid_request` when that cannot make such volumes. */
  requirePool(poolId: string, provisioning?: Provisioning): void
  /**
   * Why a running VM with these volumes, or with copies of them in `poolId`, cannot move: two hosts would have them open
   * for a moment. Undefined when it can.
   */
  whyNotOnTwoHosts(volumeIds: readonly string[], poolId?: string): Promise<string | undefined>
  /** The pools of all hosts that are on disks, with the ids of the disks. */
  poolsOnDisks(): Promise<{ ref: ResourceRef; disks: readonly string[]; isOwn: boolean }[]>
  /** Deletes record and file; does nothing when the volume does not exist. */
  deleteVolume(volumeId: string): Promise<void>
  /** Volumes created for `ownerId` (a VM), to clean up after an interrupted creation. */
  volumesOwnedBy(ownerId: string): Promise<string[]>
}

/** The other hosts of the cluster. */
export interface PeerPort {
  /** Sends `length` bytes with PUT, as this host. Gives the response, and throws the error that the other host names. */
  send(hostId: string, path: string, body: Readable, length: number, signal: AbortSignal): Promise<unknown>
}

export interface OpenMove {
  to: DiskFile
  /** The size of `to`, if the disk has to be enlarged to it before. */
  growTo?: number | undefined
  /** Resumes the VM at the end, if an interrupted move has left it paused. */
  resume: boolean
  /** Called while the guest is paused between both files; called again if the service was interrupted there. */
  onMoved(): Promise<void>
}

/** Networks, for other features. */
export interface NetworkPort {
  /** Where a VM's network adapter is attached. Throws `not_found`. */
  attachment(networkId: string): Promise<{ name: string; bridge: string; vlan: PortVlan }>
  /** Waits, for a few seconds at most, until the switch forwards the packets of a running VM. Never rejects. */
  awaitConnected(adapters: readonly { id: string; networkId: string }[]): Promise<void>
  /** Addresses that DHCP assigned to this MAC address. */
  addressesOf(mac: string): string[]
}

/**
 * Which VMs use a resource, for other features. Derived from the VMs' configuration, never stored twice. All methods
 * but `vmsOnHost` throw `unavailable` until that is loaded.
 */
export interface UsagePort {
  usersOfVolume(volumeId: string): ResourceRef[]
  /** VMs that have it in a snapshot, whether it is still one of their disks or not. */
  snapshotsOfVolume(volumeId: string): ResourceRef[]
  /** True when a VM that uses it is running, or its state is unknown: its file must not be changed then. */
  volumeIsOpen(volumeId: string): boolean
  /** Enlarges a volume in use through its VM. Throws `illegal_state` when the VM cannot do it now. */
  growOpenVolume(volumeId: string, sizeBytes: number): Promise<void>
  /** Makes VMs that are off use the new location of a volume. */
  followVolume(volumeId: string): Promise<void>
  /** Files that VMs with a volume have open for their disks, or will open. */
  filesInUse(volumeId: string): Promise<UsedFile[]>
  /**
   * The current state of the volume's VM, which determines how the volume can be moved. Throws `illegal_state` while
   * that is changing or unknown.
   */
  powerForMove(volumeId: string): 'off' | 'running' | 'paused'
  /**
   * Whether its VM may run on another host already, with a copy of the volume there: this host has not recorded yet how a
   * move ended.
   */
  mayHaveLeft(volumeId: string): Promise<boolean>
  /**
   * Makes the running VM copy a volume to the existing file `to`, and continue in that one. When it fails or is
   * cancelled, the VM continues in the old file. Calling it again resumes an interrupted copy.
   */
  moveOpenVolume(volumeId: string, move: OpenMove, task: CopyTask): Promise<void>
  /** Calls `copy` with a file that has the content of a volume at one moment, while its VM continues to write. */
  copyFrozen(
    volumeId: string,
    copy: (file: DiskFile) => Promise<void>,
    task: CopyTask & Pick<TaskContext, 'log'>,
  ): Promise<void>
  usersOfImage(imageId: string): ResourceRef[]
  /** One reference per network adapter. */
  usersOfNetwork(networkId: string): ResourceRef[]
  vmsOnHost(hostId: string): { total: number; running: number }
}

/** Hosts, for other features. */
export interface HostPort {
  hostName(hostId: string): string
  hostIds(): string[]
}

/** Known hosts: those of the cluster of this host, and others on the network. */
export interface NeighbourPort {
  hostsAround(): Promise<{ id: string; name: string; isRunning: boolean; isMember: boolean }[]>
}

/** Names of hosts, for other features. */
export interface HostNamePort {
  /** Renames a host, by default this one. */
  setHostName(name: string, hostId?: string): Promise<void>
}

/** A host with its current state. */
export interface HostStatePort {
  /** Throws `not_found`, and `unavailable` until the host has responded. */
  get(hostId: string): { host: Host }
}

/** Hosts in maintenance, on which no VM may run. */
export interface MaintenancePort {
  stateOf(hostId: string): Host['state']['maintenance']
  /** Why no VM may be created or started there now; undefined when it may. */
  whyNoVms(hostId: string): string | undefined
}

/** Capabilities of a host. */
export interface PlatformPort {
  virtualisation(hostId: string): Virtualisation
}

/**
 * Programs that are not part of every running system, for the features that need them (systemd-sysext(8)). Without
 * `hostId` it is about this host.
 */
export interface ExtensionPort {
  status(name: ExtensionName, hostId?: string): Promise<ExtensionStatus>
  /**
   * Activates the programs, now and after every boot. Throws `illegal_state` when the host does not have them, and
   * `verification_failed` when they are damaged or not signed. Does nothing when they are active.
   */
  activate(name: ExtensionName, hostId?: string): Promise<void>
  /** Deactivates them permanently. Stop the programs first, because running ones are not ended. */
  deactivate(name: ExtensionName, hostId?: string): Promise<void>
  /**
   * Throws `illegal_state` when the host uses programs that are not available for this version: an update to it
   * contains those of `brought`.
   */
  requireFor(version: string, brought: readonly ExtensionName[], hostId?: string): Promise<void>
}

/** Guests of a host, for its shutdown. */
export interface GuestPort {
  /**
   * Running VMs on this host, including those of other tools. Throws `unavailable` while the hypervisor does not
   * respond.
   */
  running(
    hostId: string,
  ): Promise<{ id: string; name: string; isPaused: boolean; startPosition?: number | undefined }[]>
  /** `shutdown` asks the guest and may not return until it has shut down; `stop` forces it off. */
  act(vmId: string, action: 'resume' | 'shutdown' | 'stop'): Promise<void>
  /**
   * Starts those of these VMs that are off or shutting down, in their order. Resolves when all starts were attempted;
   * failures are in their tasks. Throws `unavailable` while the hypervisor does not respond.
   */
  startAgain(vmIds: readonly string[], signal: AbortSignal): Promise<void>
  /** What would happen to the VMs of a host that are on, or to those in `vmIds` that it has, if they were moved now. */
  outlook(
    hostId: string,
    options?: { vmIds?: readonly string[] | undefined; copyDisks?: boolean },
  ): Promise<VmOutlook[]>
  /**
   * Moves the running VMs of a host to other hosts without interrupting them, as far as possible. The log contains the
   * new host of each, or the reason why it stays.
   */
  moveRunning(
    hostId: string,
    options: { requestor: Requestor; copyDisks?: boolean },
    task: Pick<TaskContext, 'signal' | 'log'>,
  ): Promise<void>
  /**
   * Moves the VMs of a host that are off to other hosts, as far as possible, and starts those in `start` there. The log
   * contains the new host of each VM, or the reason why it was not moved.
   */
  moveAway(
    hostId: string,
    options: { start: readonly string[]; requestor: Requestor; copyDisks?: boolean },
    task: Pick<TaskContext, 'signal' | 'log'>,
  ): Promise<void>
}

/** Shuts down all guests before their host goes down. */
export interface GuestShutdownPort {
  /** Resolves when no VM is running; rejects only when the task is cancelled. */
  end(hostId: string, task: Pick<TaskContext, 'signal' | 'log' | 'progress'>): Promise<void>
}

/** Data for support bundles, one JSON file per name. It must be free of secrets. */
export type SupportData = Readonly<Record<string, (hostId: string) => unknown>>

/** A proposed change; `wanted` is defined by the feature that proposes it and never contains secrets. */
export interface NewChange extends Pick<Change, 'hostId' | 'kind' | 'title' | 'confirmWithinSeconds' | 'addresses'> {
  wanted: unknown
}

/** Carries out changes of one kind. Every method may be called again after a crash. */
export interface ChangeExecutor {
  /** Applies it temporarily: a reboot of the host or a restart of the service reverts it. */
  apply(change: NewChange): Promise<void>
  /** Saves the applied change permanently. */
  makePermanent(change: NewChange): Promise<void>
  /** Restores the previous settings; does nothing when nothing was applied. */
  revert(change: NewChange): Promise<void>
}

/** Changes that can lock the administrator out. They are reverted unless they are confirmed. */
export interface ChangePort {
  /** Throws `illegal_state` while this host has a pending change. */
  requireNone(hostId: string): void
  /** Records the change, then applies it. Throws `illegal_state` like `requireNone`. */
  propose(change: NewChange, requestor: Requestor): Promise<Change>
}

/** A certificate with its issuers, and its private key, in PEM. */
export type CertificateKeyPair = Pick<CertificateUpload, 'certificate' | 'key'>

/** The code with which a host is set up or added to a cluster. It is shown on the host's screen. */
export interface SetupPort {
  /** The code on the screen; undefined after the setup. */
  code(): string | undefined
  newCode(): string
  /** Runs one attempt to guess a secret. Throws `rate_limited` after too many from this address. */
  attempt(address: string, isRight: () => Promise<boolean>): Promise<boolean>
  /** Called when the host has received the accounts of a cluster. Users of its own accounts have to log in again. */
  joined(): Promise<void>
}

/** TLS with this host's certificate, for servers besides the UI. */
export interface IdentityPort {
  /** Undefined while the certificate is self-signed, because clients that cannot ask their user refuse it. */
  trustedContext(): SecureContext | undefined
}

/** The certificate of this service, for those that renew it. */
export interface CertificatePort {
  describe(): Certificate
  /** Throws `illegal_state` while this host has a pending change. */
  requireNone(): void
  /** Describes a key pair. Throws `invalid_request` when its parts do not match or it is not valid now. */
  inspect(pair: CertificateKeyPair): Certificate
  /** Applies an uploaded certificate until it is confirmed. Throws `invalid_request`, `illegal_state`. */
  replace(upload: CertificateUpload, requestor: Requestor): Promise<Change>
  /** Uses it permanently, without confirmation. Throws `invalid_request`, `illegal_state`. */
  adopt(pair: CertificateKeyPair): Promise<void>
}

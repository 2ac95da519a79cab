import type { MovingVm, RunningCpu } from '../../cluster/placement/placement.port.ts'
import { isOurBridge } from '../../network/network.rules.ts'
import type { SentVolume } from '../../storage/migration/move.port.ts'
import type { DiskFile } from '../../storage/storage.port.ts'
import type { Hardware } from '../domain-xml/spec.ts'
import { whyNoDeviceState, withPresets } from '../hardware/hardware.rules.ts'
import type { SnapshotConfig } from '../snapshots/snapshot.kind.ts'
import type { StoredSnapshot } from '../snapshots/snapshot.store.ts'
import type { ObservedVm } from '../vm.driver.ts'
import type { VmConfig } from '../vm.schema.ts'
import type { StoredVm } from '../vm.store.ts'

type Devices = Pick<VmConfig, 'pciDevices' | 'usbDevices'>
export const devicesOf = ({ pciDevices = [], usbDevices = [] }: Devices) => pciDevices.length + usbDevices.length

interface SnapshotToMove {
  readonly phase: string
  readonly config: {
    readonly title: string
    readonly memory: boolean
    readonly vm: Devices
    /** Set while the snapshot is being taken, reverted to, or merged. */
    readonly take?: unknown
    readonly revert?: unknown
    readonly merge?: unknown
  }
}

/** What keeps a snapshot, and its VM, on their host. */
export function faultOf({ phase, config }: SnapshotToMove): 'incomplete' | 'memory' | 'devices' | undefined {
  const isInProgress = config.take !== undefined || config.revert !== undefined || config.merge !== undefined
  if (phase !== 'ready' || isInProgress) return 'incomplete'
  if (config.memory) return 'memory'
  return devicesOf(config.vm) > 0 ? 'devices' : undefined
}

const FAULTS = {
  incomplete: 'is not complete',
  memory: 'contains the memory of the VM, which only fits its host',
  devices: 'uses devices of its host',
}

function whySnapshotStays(snapshot: SnapshotToMove): string | undefined {
  const fault = faultOf(snapshot)
  return fault && `the snapshot "${snapshot.config.title}" ${FAULTS[fault]}. Delete it first.`
}

/**
 * Resources of a VM that only its host has, apart from its disks, media and networks. Undefined when there are none.
 */
function whyBoundToHost(
  { disks, ...config }: Pick<VmConfig, 'disks'> & Devices,
  snapshots: readonly SnapshotToMove[],
): string | undefined {
  if (devicesOf(config) > 0) return 'it uses devices of its host. Remove them first.'
  if (disks.some(({ removal }) => removal !== undefined)) return 'a disk is still being removed.'
  return snapshots.map(whySnapshotStays).find(reason => reason !== undefined)
}

/** The VM that now has a disk which `vm` had at the time of one of these snapshots. */
export function otherUserOf(
  vm: Pick<StoredVm, 'id'>,
  snapshots: readonly StoredSnapshot[],
  vms: Iterable<StoredVm>,
): StoredVm | undefined {
  const volumeIds = new Set(snapshots.flatMap(({ config }) => config.disks.map(disk => disk.volumeId)))
  if (volumeIds.size === 0) return undefined
  return [...vms].find(other => other.id !== vm.id && other.config.disks.some(disk => volumeIds.has(disk.volumeId)))
}

const whyShared = (user: StoredVm | undefined): string | undefined =>
  user && `a disk in its snapshots belongs to ${user.name} now. Delete these snapshots first.`

/** Why a VM cannot leave its host, whatever the other hosts offer. `vms` are all VMs. */
export const whyNotMigratable = (
  vm: StoredVm,
  snapshots: readonly StoredSnapshot[],
  vms: Iterable<StoredVm>,
): string | undefined => whyBoundToHost(vm.config, snapshots) ?? whyShared(otherUserOf(vm, snapshots, vms))

/** The volumes of its disks, and of those in its snapshots. */
export const volumesOf = ({ config }: Pick<StoredVm, 'config'>, snapshots: readonly StoredSnapshot[]): string[] => [
  ...new Set([...config.disks, ...snapshots.flatMap(snapshot => snapshot.config.disks)].map(disk => disk.volumeId)),
]

/** The files in which these snapshots have a volume. */
export const snapshotFilesOf = (snapshots: readonly StoredSnapshot[], volumeId: string): DiskFile[] =>
  snapshots.flatMap(({ config }) => config.disks.filter(disk => disk.volumeId === volumeId).map(disk => disk.file))

/** The configuration of a snapshot with the copies of its files; undefined when none of its volumes was copied. */
export function withCopiedFiles(
  { config }: Pick<StoredSnapshot, 'config'>,
  copies: Readonly<Record<string, SentVolume>>,
): SnapshotConfig | undefined {
  if (config.disks.every(({ volumeId }) => copies[volumeId] === undefined)) return undefined
  const disks = config.disks.map(disk => ({
    ...disk,
    file: copies[disk.volumeId]?.layers?.[disk.file.path] ?? disk.file,
  }))
  return { ...config, disks }
}

/** What placement has to know about a VM. */
export const toMove = (vm: MovingVm & { id: string }, snapshots: readonly StoredSnapshot[]): MovingVm => ({
  id: vm.id,
  name: vm.name,
  hostId: vm.hostId,
  config: vm.config,
  projectId: vm.projectId,
  snapshots: snapshots.map(({ config }) => ({ config: config.vm, volumeIds: config.disks.map(disk => disk.volumeId) })),
})

/** Why a VM cannot be live migrated, or undefined when it can. */
export function whyNotWhileRunning({ live, hardware }: Pick<ObservedVm, 'live' | 'hardware'>): string | undefined {
  if (live === null) return undefined
  const { usbDevices = [] } = live.options
  if (usbDevices.length > 0) return 'it uses USB devices of its host'
  // Placement only knows the configured networks, and no other host has this bridge.
  if (live.nics.some(({ bridge }) => isOurBridge(bridge) && hardware.nics.every(nic => nic.bridge !== bridge)))
    return 'its guest has not released a network adapter, which is still connected to a NAT network'
  return whyNoDeviceState(live)
}

/** What the CPUs of a running guest require of another host. */
export function runningCpuOf({ hardwareVirtualisation, options, cpuFeatures = [] }: Hardware): RunningCpu {
  const needsSameCpu = hardwareVirtualisation && withPresets(options).cpuModel === 'host'
  const onKvm = needsSameCpu ? {} : { features: cpuFeatures }
  return { needsSameCpu, layout: options, ...(hardwareVirtualisation && { onKvm }) }
}

import type { MovingVm, RunningCpu } from '../../cluster/placement/placement.port.ts'
import { isOurBridge } from '../../network/network.rules.ts'
import type { SentVolume } from '../../storage/migration/move.port.ts'
import type { DiskFile } from '../../storage/storage.port.ts'
import type { Hardware } from '../domain-xml/spec.ts'
import { whyNoDeviceState, withPresets } from '../hardware/hardware.rules.ts'
import { devicesOf } from '../snapshots/saved-settings.rules.ts'
import type { SnapshotConfig } from '../snapshots/snapshot.kind.ts'
import type { StoredSnapshot } from '../snapshots/snapshot.store.ts'
import type { ObservedVm } from '../vm.driver.ts'
import type { StoredVm } from '../vm.store.ts'

/** Whether a snapshot is being taken, reverted to, or merged. */
export const isInProgress = ({ phase, config }: StoredSnapshot): boolean =>
  phase !== 'ready' || (config.take ?? config.revert ?? config.merge) !== undefined

/** Until a snapshot names its host, a revert elsewhere would attach whichever devices have the same addresses there. */
export const needsItsDevices = ({ config }: StoredSnapshot): boolean =>
  config.takenOn === undefined && devicesOf(config.vm) > 0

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

type Rule = (vm: StoredVm, snapshots: readonly StoredSnapshot[], allVms: Iterable<StoredVm>) => string | undefined

/** What ties a VM to its host for good, apart from its disks, media and networks. */
export const whyBoundToHost: Rule = (vm, snapshots, allVms) => {
  if (devicesOf(vm.config) > 0) return 'it uses devices of its host. Remove them first.'
  const bound = snapshots.find(needsItsDevices)
  if (bound) return `the snapshot "${bound.config.title}" uses devices of its host. Delete it first.`
  const user = otherUserOf(vm, snapshots, allVms)
  return user && `a disk in its snapshots belongs to ${user.name} now. Delete these snapshots first.`
}

/** Why a VM cannot be migrated now, whatever the other hosts offer. */
export const whyNotMigratable: Rule = (vm, snapshots, allVms) => {
  if (vm.config.disks.some(({ removal }) => removal !== undefined)) return 'a disk is still being removed.'
  const incomplete = snapshots.find(isInProgress)
  if (incomplete) return `the snapshot "${incomplete.config.title}" is not complete. Delete it first.`
  return whyBoundToHost(vm, snapshots, allVms)
}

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
  snapshots: snapshots.map(({ config }) => ({ volumeIds: config.disks.map(disk => disk.volumeId) })),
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

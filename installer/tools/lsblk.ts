import { tcpControllers } from '../../mgmt/src/system/disks/nvme.sysfs.ts'
import { areKnown, waitForUdev } from '../../mgmt/src/system/disks/udevadm.ts'
import { exec } from '../../mgmt/src/system/exec.ts'
import { type Disk, LSBLK_COLUMNS, type Partition, parseDisks, type VolumeGroups } from '../disks.ts'
import { partitionOf } from '../existing-installation.ts'
import { ARRAY } from '../layout.ts'
import { asNvmeOverTcp, joinPaths, namesWhenJoined } from '../multipath-disks.ts'
import type { PartitionRef } from '../plan.steps.ts'
import { diskNames } from './disk-names.ts'
import { readVolumeGroups } from './lvm.ts'

/** Sources of information about the disks of this machine; replaced in tests. */
export interface DiskSources {
  waitForUdev(): Promise<boolean>
  areKnown(devices: readonly string[]): Promise<boolean>
  /** The output of lsblk. */
  list(): Promise<string>
  names(): Promise<Map<string, string[]>>
  volumeGroups(): Promise<VolumeGroups>
  /** Paths of the disks that are connected by NVMe/TCP. */
  remoteNamespaces(): Promise<string[]>
}

const machine: DiskSources = {
  waitForUdev,
  areKnown,
  names: diskNames,
  volumeGroups: readVolumeGroups,
  remoteNamespaces: async () => (await tcpControllers()).flatMap(({ namespaces }) => namespaces),
  list: async () => (await exec('lsblk', ['--json', '--bytes', '--output', LSBLK_COLUMNS])).stdout,
}

/** Disks that udev has finished probing, while others are still being probed. */
async function knownDisks({ list, areKnown }: DiskSources): Promise<Set<string>> {
  const known = new Set<string>()
  for (const { path, partitions } of parseDisks(await list())) {
    if (await areKnown([path, ...partitions.map(part => part.path)])) known.add(path)
  }
  return known
}

/** All disks of this machine in their current state, and separately those with unknown contents. */
export async function inspectDisks(sources = machine): Promise<{ disks: Disk[]; unread: string[] }> {
  // udev's database, which lsblk reads, is up to date when udev has processed its events.
  const known = (await sources.waitForUdev()) ? undefined : await knownDisks(sources)
  const [json, names] = [await sources.list(), await sources.names()]
  const isKnown = ({ path }: Disk) => known?.has(path) ?? true
  const remote = await sources.remoteNamespaces()
  const parse = (groups?: VolumeGroups) =>
    parseDisks(json, names, groups).map(disk => (remote.includes(disk.path) ? asNvmeOverTcp(disk) : disk))
  const all = parse()
  const unread = all.filter(disk => !isKnown(disk)).map(({ path }) => path)
  const disks = all.filter(isKnown)
  if (!disks.some(({ memberOf }) => memberOf.includes('lvm'))) return { disks, unread }
  return { disks: parse(await sources.volumeGroups()).filter(isKnown), unread }
}

/** The same for storing data: a disk with several paths is the multipath device. */
export const inspectJoinedDisks = () =>
  inspectDisks({
    ...machine,
    list: async () => joinPaths(await machine.list()),
    names: async () => namesWhenJoined(await machine.names()),
  })

/** The disks of this machine that respond, in their current state. */
export const readDisks = async (): Promise<Disk[]> => (await inspectDisks()).disks

/** Finds a partition on its disk, or in the array. Rejects when it does not exist. */
export async function findPartition({ disk, label }: PartitionRef): Promise<Partition> {
  const disks = await readDisks()
  const known =
    disk === ARRAY.path ? disks.find(({ array }) => array !== null)?.array : disks.find(({ path }) => path === disk)
  const found = known == null ? null : partitionOf(known, label)
  if (found === null) throw new Error(`${disk} has no partition ${label}`)
  return found
}

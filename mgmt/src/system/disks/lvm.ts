import { AsyncLocalStorage } from 'node:async_hooks'
import { cached } from '../../core/lib/cached.ts'
import { ExecError } from '../exec.ts'
import { readArgumentsOf } from '../machine/proc.ts'
import { runOutside } from '../systemd/run-outside.ts'
import { FIELDS, parseReport, type VolumeGroup } from './lvm.parse.ts'
import { probeAgain } from './probe-again.ts'

export type { LogicalVolume, VolumeGroup } from './lvm.parse.ts'

/**
 * LVM, for thin pools. Every command has a timeout: while one disk of the host does not respond, all of LVM waits for
 * it. Sizes are in bytes, and LVM rounds them up to whole extents.
 */

/** For the device mapper, and for files of disks that libvirt has given to QEMU, or udev to Ceph. */
const CAPABILITIES = ['CAP_SYS_ADMIN', 'CAP_DAC_OVERRIDE', 'CAP_FOWNER', 'CAP_IPC_LOCK', 'CAP_SYS_NICE']
const READ_MS = 30_000
const CHANGE_MS = 60_000

export const devicePath = (group: string, volume: string): string => `/dev/${group}/${volume}`

async function lvm(verb: string, args: readonly string[], timeoutMs = CHANGE_MS): Promise<string> {
  const { stdout } = await runOutside('lvm', [verb, ...args], { capabilities: CAPABILITIES, timeoutMs })
  return stdout
}

/** Pages request many volumes at once, and repeatedly. */
const FRESH_MS = 2_000
const cachedGroups = cached(report, FRESH_MS)

/**
 * All groups in this host's list of devices. Simultaneous callers share one reading, which is cached for a moment: the
 * result is at most `maxAgeMs` old. Changes by this service are always included.
 */
export function readGroups({ maxAgeMs = FRESH_MS } = {}): Promise<VolumeGroup[]> {
  if (maxAgeMs === 0) cachedGroups.forget()
  return cachedGroups(maxAgeMs)
}

/** Also groups on disks that this host does not use, such as those from another machine. */
export const readAllGroups = (): Promise<VolumeGroup[]> => report('--devicesfile', '')

async function report(...options: string[]): Promise<VolumeGroup[]> {
  const fields = Object.entries(FIELDS).flatMap(([section, names]) => ['--configreport', section, '-o', names])
  const how = ['--reportformat', 'json', '--units', 'b', '--nosuffix']
  return parseReport(await lvm('fullreport', [...options, ...how, ...fields], READ_MS))
}

const deadlines = new AsyncLocalStorage<number>()

/** Runs `work`, whose changes are refused unless they start before `deadline`, a time of `performance.now()`. */
export const changingUntil = <T>(deadline: number, work: () => Promise<T>): Promise<T> => deadlines.run(deadline, work)

/** Changes something, so the cache is outdated. */
async function run(verb: string, ...args: string[]): Promise<void> {
  if (performance.now() > (deadlines.getStore() ?? Number.POSITIVE_INFINITY))
    throw new Error(`${verb} was not started: the disk has taken too long to respond`)
  try {
    await lvm(verb, ['--quiet', ...args])
  } finally {
    cachedGroups.forget()
  }
}

/** The same without confirmation prompts. */
const change = (verb: string, ...args: string[]) => run(verb, '--yes', ...args)

const addingTags = (tags: readonly string[]) => tags.flatMap(tag => ['--addtag', tag])

/**
 * Whether a command that changes one of these groups and disks still runs. One that timed out may wait for its disk, and
 * write to it later. One whose arguments are gone counts too: it may be any command.
 */
export async function isAtWork(places: readonly string[], proc?: string): Promise<boolean> {
  const names = (arg: string) => places.some(place => arg === place || arg.startsWith(`${place}/`))
  // Activating or refreshing volumes writes nothing.
  const changes = (args: readonly string[]) =>
    args.some(names) && !args.includes('--activate') && !args.includes('--refresh')
  return (await readArgumentsOf('lvm', proc)).some(args => args === undefined || changes(args))
}

/**
 * The metadata area of a disk cannot be enlarged later, and LVM's default holds about a thousand volumes and snapshots.
 * This one holds more than the 8 MiB of metadata that LVM can process (`io_memory_size`). It has to stay below 60 MiB:
 * pools take more unused space than that for a disk that was enlarged. There is no second copy at the end of the disk:
 * when that is enlarged, hosts that still have the old size would find it damaged.
 */
const METADATA = ['--metadatasize', '32m']

/**
 * Creates a group on blank disks. LVM asks before it erases anything, and gets no confirmation: another host may have
 * written to a disk of a storage system since this one has read it.
 */
export const createGroup = (group: string, disks: readonly string[], tag: string): Promise<void> =>
  run('vgcreate', ...METADATA, '--addtag', tag, group, ...disks)

/** The same on a disk that other hosts use too: none of them activates its volumes when it starts. */
export const createSharedGroup = (group: string, disk: string, tags: readonly string[]): Promise<void> =>
  run('vgcreate', ...METADATA, '--setautoactivation', 'n', ...addingTags(tags), group, disk)

/** Adds a blank disk, in the same way. */
export const extendGroup = (group: string, disk: string): Promise<void> => run('vgextend', ...METADATA, group, disk)

/** Uses all space of a disk that was enlarged, even while it is in use. */
export const resizeDisk = (disk: string): Promise<void> => change('pvresize', disk)

/** Makes this host use a group that is already on its disks. */
export const adoptGroup = (group: string): Promise<void> => change('vgimportdevices', group)

/**
 * Adds a disk of a group to this host's list of devices, or removes it. Nothing is written to the disk: `adoptGroup`
 * would write the group's metadata.
 */
export const useDisk = (disk: string): Promise<void> => change('lvmdevices', '--adddev', disk)
export const forgetDisk = (disk: string): Promise<void> => change('lvmdevices', '--deldev', disk)

/** Writes a tag into the group, even when this host does not use it yet. */
export const addTag = (group: string, tag: string): Promise<void> =>
  change('vgchange', '--devicesfile', '', '--addtag', tag, group)
export const removeTag = (group: string, ...tags: string[]): Promise<void> =>
  change('vgchange', '--devicesfile', '', ...tags.flatMap(tag => ['--deltag', tag]), group)

/** Changes the tags of a group, or of some of its volumes, in one step. */
export async function changeTags(
  group: string,
  { add, remove }: { add: readonly string[]; remove: readonly string[] },
  volumes?: readonly string[],
): Promise<void> {
  const tags = [...addingTags(add), ...remove.flatMap(tag => ['--deltag', tag])]
  if (volumes === undefined) await change('vgchange', ...tags, group)
  else await change('lvchange', ...tags, ...volumes.map(name => `${group}/${name}`))
}

/**
 * Activates individual volumes on this host, or deactivates them when no program has them open. Writes nothing to the
 * disk.
 */
export const activateVolumes = (group: string, names: readonly string[]): Promise<void> =>
  change('lvchange', '--activate', 'y', ...names.map(name => `${group}/${name}`))
export const deactivateVolumes = (group: string, names: readonly string[]): Promise<void> =>
  change('lvchange', '--activate', 'n', ...names.map(name => `${group}/${name}`))

/** Gives active volumes the extents that they have in the metadata now, even while they are in use. */
export const refreshVolumes = (group: string, names: readonly string[]): Promise<void> =>
  change('lvchange', '--refresh', ...names.map(name => `${group}/${name}`))

/** Activates the volumes of a group; idempotent. */
export const activateGroup = (group: string): Promise<void> => change('vgchange', '--activate', 'y', group)
export const deactivateGroup = (group: string): Promise<void> => change('vgchange', '--activate', 'n', group)

/** Deletes a group with all of its volumes, and its labels on the disks. */
export async function removeGroup(group: string, disks: readonly string[]): Promise<void> {
  await change('vgremove', '--force', group)
  await removeLabels(disks)
}

/** Deletes LVM's labels on disks that are in no group. */
export async function removeLabels(disks: readonly string[]): Promise<void> {
  for (const disk of disks) {
    await change('pvremove', disk)
    await change('lvmdevices', '--deldev', disk).catch(() => {})
  }
  // The labels are gone in any case.
  await probeAgain(disks).catch(() => {})
}

/** Removes disks from this host's list of devices, and keeps their content. */
export async function ignoreDisks(disks: readonly string[]): Promise<void> {
  for (const disk of disks) await change('lvmdevices', '--deldev', disk)
}

export interface ThinPoolSize {
  dataBytes: number
  metadataBytes: number
  /** The unit in which volumes allocate space. */
  chunkBytes: number
}

export async function createThinPool(group: string, pool: string, size: ThinPoolSize): Promise<void> {
  const { dataBytes, metadataBytes, chunkBytes } = size
  const sizes = ['--size', `${dataBytes}b`, '--poolmetadatasize', `${metadataBytes}b`, '--chunksize', `${chunkBytes}b`]
  // Zeroing prevents a guest from reading what another one has deleted.
  await change('lvcreate', '--type', 'thin-pool', '--zero', 'y', ...sizes, '--name', pool, group)
}

/** Makes a thin pool zero each chunk that it allocates from now on, even while it is in use. */
export const enableZeroing = (group: string, pool: string): Promise<void> =>
  change('lvchange', '--zero', 'y', `${group}/${pool}`)

/** Creates a volume that reads as zeros and uses no space yet. */
export const createVolume = (group: string, pool: string, name: string, sizeBytes: number): Promise<void> =>
  change('lvcreate', '--type', 'thin', '--virtualsize', `${sizeBytes}b`, '--thinpool', pool, '--name', name, group)

/** Creates a snapshot of a thin volume, even while that is in use. LVM never activates it. */
export const createThinSnapshot = (group: string, origin: string, name: string): Promise<void> =>
  change('lvcreate', '--snapshot', '--setactivationskip', 'y', '--name', name, `${group}/${origin}`)

/** Creates an ordinary, active thin volume that shares the blocks of `origin`. Either can be removed first. */
export const cloneThinVolume = (group: string, origin: string, name: string): Promise<void> =>
  change('lvcreate', '--snapshot', '--setactivationskip', 'n', '--name', name, `${group}/${origin}`)

/** The numbers that the thin volumes of a group have in their pools, by name. */
export async function thinIds(group: string): Promise<Map<string, number>> {
  const table = await lvm('lvs', ['--noheadings', '--options', 'lv_name,thin_id', group], READ_MS)
  return new Map([...table.matchAll(/^ *(\S+) +(\d+) *$/gm)].map(([, name = '', id]) => [name, Number(id)]))
}

/** Creates a thick volume, which may contain data left by other volumes. */
export const createThickVolume = (
  group: string,
  name: string,
  sizeBytes: number,
  tags: readonly string[],
): Promise<void> =>
  change('lvcreate', '--type', 'linear', '--size', `${sizeBytes}b`, ...addingTags(tags), '--name', name, group)

/** Creates a volume with all the space of a group. */
export const createWholeVolume = (group: string, name: string): Promise<void> =>
  change('lvcreate', '--extents', '100%FREE', '--name', name, group)

/** Enlarges a volume or a pool, even while it is in use. */
export const growVolume = (group: string, name: string, sizeBytes: number): Promise<void> =>
  change('lvextend', '--size', `${sizeBytes}b`, `${group}/${name}`)

/** Frees the end of a volume, whatever it contains, even while it is in use. */
export const reduceVolume = (group: string, name: string, sizeBytes: number): Promise<void> =>
  change('lvreduce', '--force', '--fs', 'ignore', '--size', `${sizeBytes}b`, `${group}/${name}`)

/** Enlarges the metadata of a thin pool. */
export const growMetadata = (group: string, pool: string, byBytes: number): Promise<void> =>
  change('lvextend', '--poolmetadatasize', `+${byBytes}b`, `${group}/${pool}`)

/** Its content stays as it is. */
export const renameVolume = (group: string, from: string, to: string): Promise<void> =>
  change('lvrename', group, from, to)

/** Makes a volume of another tool writable, and available now and after every start. */
export async function makeUsable(group: string, name: string): Promise<void> {
  const volume = `${group}/${name}`
  await change('lvchange', '--setactivationskip', 'n', volume)
  await change('lvchange', '--permission', 'rw', volume).catch(error => {
    if (!says(error, /already writable/)) throw error
  })
  await change('lvchange', '--activate', 'y', volume)
}

export const removeVolume = (group: string, name: string): Promise<void> =>
  change('lvremove', '--force', `${group}/${name}`)

const says = (error: unknown, text: RegExp): boolean => error instanceof ExecError && text.test(error.stderr)

/** True when LVM refused because a program has the volume open. */
export const isInUse = (error: unknown): boolean =>
  says(error, /in use|is used by another device|contains a filesystem/i)
export const isMissing = (error: unknown): boolean => says(error, /Failed to find logical volume|not found/i)
export const hasNoSpace = (error: unknown): boolean => says(error, /insufficient free space|[Nn]ot enough free/i)
export const hasNoMetadataSpace = (error: unknown): boolean =>
  says(error, /exceeds maximum metadata size|too large for circular buffer/)

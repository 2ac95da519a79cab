import { realpath } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { readText } from '../files/files.ts'
import { runOutside } from '../systemd/run-outside.ts'
import { reloadTable } from './dmsetup.ts'
import { resize } from './luks.change.ts'
import { reloadMultipath, resizeMultipath } from './multipath.ts'
import { BLOCKS, devicesOf, readStack, type Stack } from './stack.sysfs.ts'

/** In a process of its own: the write returns only when the storage system has responded. */
async function writeAttributes(paths: readonly string[], value: string): Promise<void> {
  if (paths.length > 0) await runOutside('tee', paths, { input: value, timeoutMs: 60_000 })
}

const stackOf = async (device: string, blocks = BLOCKS) => await readStack(basename(await realpath(device)), blocks)
const namesIn = (stack: Stack, wanted: (device: Stack) => boolean) =>
  devicesOf(stack)
    .filter(wanted)
    .map(({ name }) => name)
const multipathsIn = (stack: Stack) => namesIn(stack, ({ type }) => type === 'multipath')

/** Reads the size of a SCSI disk again, on each of its paths. */
export async function rescanDisk(device: string): Promise<void> {
  const stack = await stackOf(device)
  await rescanPaths(namesIn(stack, ({ below }) => below.length === 0))
  for (const name of multipathsIn(stack)) await resizeMultipath(name)
  if (stack.type === 'crypt') await resize(await mappedNameOf(stack))
}

const attribute = async (name: string, path: string, blocks = BLOCKS) =>
  (await readText(join(blocks, name, path)))?.trim()

const mappedNameOf = async ({ name }: Stack) => (await attribute(name, 'dm/name')) ?? name

/**
 * The paths of a SCSI disk (`sdb`) that the kernel takes for working. Other disks have none, and neither has a part of a
 * disk, because a command on a path concerns the whole disk.
 */
export async function workingPaths(device: string, blocks = BLOCKS): Promise<string[]> {
  const stack = await stackOf(device, blocks)
  if (devicesOf(stack).some(({ type }) => type === 'part')) return []
  const paths = namesIn(stack, ({ name }) => /^sd[a-z]+$/.test(name))
  const states = await Promise.all(paths.map(path => attribute(path, 'device/state', blocks)))
  return paths.filter((_, index) => states[index] === 'running')
}

/** A reserved disk may hide its write cache from an unregistered host, whose kernel then never flushes it. */
export async function rereadCacheMode(device: string): Promise<void> {
  const paths = await workingPaths(device)
  await rescanPaths(paths)
  const stack = await stackOf(device)
  const differs = async (name: string) =>
    new Set(await Promise.all([name, ...paths].map(each => attribute(each, 'queue/write_cache')))).size > 1
  for (const name of multipathsIn(stack)) if (await differs(name)) await reloadMultipath(name)
  if (stack.type === 'crypt' && (await differs(stack.name))) await reloadTable(await mappedNameOf(stack))
}

/** Has adapters (`host3`) look for new disks. */
export const scanAdapters = (names: readonly string[]): Promise<void> =>
  writeAttributes(
    names.map(name => `/sys/class/scsi_host/${name}/scan`),
    '- - -',
  )

/** Reads the sizes of single paths (`sdb`) again. */
export const rescanPaths = (names: readonly string[]): Promise<void> =>
  writeAttributes(
    names.map(name => join(BLOCKS, name, 'device/rescan')),
    '1',
  )

/** Flushes the cache of a disk (`sdb`), and removes it from the kernel. */
export const detachDisk = (name: string): Promise<void> => writeAttributes([join(BLOCKS, name, 'device/delete')], '1')

import { readdir, realpath } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { readText } from '../files/files.ts'
import { runOutside } from '../systemd/run-outside.ts'
import { reloadMultipath, resizeMultipath } from './multipath.ts'

const BLOCKS = '/sys/class/block'

/** In a process of its own: the write returns only when the storage system has responded. */
async function writeAttributes(paths: readonly string[], value: string): Promise<void> {
  if (paths.length > 0) await runOutside('tee', paths, { input: value, timeoutMs: 60_000 })
}

/** Reads the size of a SCSI disk again, on each of its paths. */
export async function rescanDisk(device: string): Promise<void> {
  const name = basename(await realpath(device))
  const paths = await readdir(join(BLOCKS, name, 'slaves'))
  await rescanPaths(paths.length > 0 ? paths : [name])
  if (paths.length > 0) await resizeMultipath(name)
}

const attribute = async (name: string, path: string) => (await readText(join(BLOCKS, name, path)))?.trim()

/** The paths of a SCSI disk (`sdb`) that the kernel takes for working. Other disks have none. */
export async function workingPaths(device: string): Promise<string[]> {
  const name = basename(await realpath(device))
  const paths = [name, ...(await readdir(join(BLOCKS, name, 'slaves')))].filter(each => /^sd[a-z]+$/.test(each)).sort()
  const states = await Promise.all(paths.map(path => attribute(path, 'device/state')))
  return paths.filter((_, index) => states[index] === 'running')
}

/** A reserved disk may hide its write cache from an unregistered host, whose kernel then never flushes it. */
export async function rereadCacheMode(device: string): Promise<void> {
  const [name, paths] = [basename(await realpath(device)), await workingPaths(device)]
  await rescanPaths(paths)
  const modes = await Promise.all([name, ...paths].map(each => attribute(each, 'queue/write_cache')))
  if (new Set(modes).size > 1) await reloadMultipath(name)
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

import { basename, dirname, join, resolve } from 'node:path'
import * as files from '../../system/files/files.ts'
import { inspectBacking } from '../content/backing.rules.ts'
import { runInspection } from '../content/inspection.ts'
import type { DiskFile } from '../storage.driver.ts'

/**
 * The files of a volume. A VM writes to one of them, its current file; a snapshot, by any tool, leaves that one as it
 * is and continues in a new file on top. So a volume is a chain, and only the complete chain is the disk.
 */

/** No tool creates longer ones; the limit also ends a circular chain. */
const LONGEST_CHAIN = 200

/** Reads a part of a file; fewer bytes at its end. */
export type ReadAt = (path: string, position: number, length: number) => Promise<Uint8Array>

/** The backing file of a qcow2 file. */
export async function backingOf(
  path: string,
  read: ReadAt = files.readAt,
): Promise<{ path: string; format: string | undefined } | undefined> {
  const backing = await runInspection(inspectBacking(), (position, length) => read(path, position, length))
  if (backing === undefined || backing.name.startsWith('json:')) return undefined
  const name = Buffer.from(backing.name, 'latin1').toString('utf8')
  return { path: resolve(dirname(path), name.replace(/^file:/, '')), format: backing.format }
}

/** The same for a file of ours, which only has raw and qcow2 backing files. */
export async function baseOf(path: string, read?: ReadAt): Promise<DiskFile | undefined> {
  const base = await backingOf(path, read)
  return base && { path: base.path, format: base.format === 'raw' ? 'raw' : 'qcow2' }
}

/**
 * The file in `directory` that `base` means there: its name is absolute, and the pool may have been mounted elsewhere when
 * it was written. Names contain the id of their volume, so one name is one file. Undefined when `base` is right.
 */
export function movedWith(directory: string, base: string, names: readonly string[]): string | undefined {
  const name = basename(base)
  return dirname(base) !== directory && OWNER.test(name) && names.includes(name) ? join(directory, name) : undefined
}

export interface Chain {
  /** The existing ones; each is the backing file of the one before. */
  paths: string[]
  /** The missing file below them. */
  missing: string | undefined
  allocatedBytes: number
}

/**
 * Follows a disk from its current file down to the one without a backing file. `measure` returns undefined for a
 * missing file.
 */
export async function chainOf(
  current: DiskFile,
  measure: (path: string) => Promise<{ allocatedBytes: number } | undefined> = files.measure,
  read?: ReadAt,
): Promise<Chain> {
  const chain: Chain = { paths: [], missing: undefined, allocatedBytes: 0 }
  let file: { path: string; format: string | undefined } | undefined = current
  while (file !== undefined && chain.paths.length < LONGEST_CHAIN) {
    const size = await measure(file.path)
    if (size === undefined) return { ...chain, missing: file.path }
    chain.paths.push(file.path)
    chain.allocatedBytes += size.allocatedBytes
    // A raw disk may begin with any bytes: its guest wrote it.
    file = file.format === 'qcow2' ? await backingOf(file.path, read) : undefined
  }
  return chain
}

/** The volume that a file with this name was created for, also when libvirt derived the name: `<uuid>.<anything>`. */
export const OWNER = /^([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\./

/**
 * All files in the directory of `made`, the volume's first file, that belong to the volume alone: its chain as far as
 * it is there, and leftover files with its name. In the order in which they may be deleted: a chain can still be
 * followed when its last files are missing, but not without its beginning.
 */
export async function filesToDelete(volumeId: string, made: string, current: DiskFile): Promise<string[]> {
  const directory = dirname(made)
  const isOurs = (path: string) =>
    dirname(path) === directory && (OWNER.exec(basename(path))?.[1] ?? volumeId) === volumeId
  const { paths } = await chainOf(current)
  const end = paths.findIndex(path => !isOurs(path))
  const ours = paths.slice(0, end === -1 ? undefined : end)
  // A file with another name, such as a snapshot by virsh, is ours when it is above one with our name. Below, clones
  // may share it.
  const last = ours.findLastIndex(path => basename(path).startsWith(`${volumeId}.`))
  const chain = ours.slice(0, Math.max(0, last) + 1)
  const named = (await files.listNames(directory)).filter(name => name.startsWith(`${volumeId}.`))
  const beside = named.map(name => join(directory, name)).filter(path => !chain.includes(path))
  return [...beside, ...chain.reverse()]
}

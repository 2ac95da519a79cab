import { basename, dirname, join, resolve } from 'node:path'
import * as files from '../../system/files/files.ts'
import { inspectBacking } from '../content/backing.rules.ts'
import { runInspection } from '../content/inspection.ts'
import type { DiskFile } from '../storage.driver.ts'

/**
 * The backing chain of a volume. A VM writes to the current file; a snapshot, by any tool, freezes that file and adds
 * an overlay on top. Only the complete chain is the disk.
 */

/** No tool creates longer chains; the limit also stops a circular chain. */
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
 * Resolves `base` to a file in `directory`: backing file names are absolute, and the pool may have been mounted
 * elsewhere when they were written. File names contain the volume id, so they are unique. Undefined when `base` is
 * already correct.
 */
export function movedWith(directory: string, base: string, names: readonly string[]): string | undefined {
  const name = basename(base)
  return dirname(base) !== directory && OWNER.test(name) && names.includes(name) ? join(directory, name) : undefined
}

export interface Chain {
  /** The existing files, top first; each is backed by the next. */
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
    // The guest controls the content of a raw disk, so its format must not be probed.
    file = file.format === 'qcow2' ? await backingOf(file.path, read) : undefined
  }
  return chain
}

/** The volume that a file with this name was created for, even if libvirt derived the name: `<uuid>.<anything>`. */
export const OWNER = /^([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\./

/**
 * All files in the directory of `made`, the volume's first file, that belong only to this volume: the existing part of
 * its chain, and leftover files with its name. In deletion order: a chain can still be followed without its last files,
 * but not without its first.
 */
export async function filesToDelete(volumeId: string, made: string, current: DiskFile): Promise<string[]> {
  const directory = dirname(made)
  const isOurs = (path: string) =>
    dirname(path) === directory && (OWNER.exec(basename(path))?.[1] ?? volumeId) === volumeId
  const { paths } = await chainOf(current)
  const end = paths.findIndex(path => !isOurs(path))
  const ours = paths.slice(0, end === -1 ? undefined : end)
  // A file with a foreign name, such as a virsh snapshot, is ours if it is above one of ours in the chain. Files below
  // may be shared with clones.
  const last = ours.findLastIndex(path => basename(path).startsWith(`${volumeId}.`))
  const chain = ours.slice(0, Math.max(0, last) + 1)
  const named = (await files.listNames(directory)).filter(name => name.startsWith(`${volumeId}.`))
  const beside = named.map(name => join(directory, name)).filter(path => !chain.includes(path))
  return [...beside, ...chain.reverse()]
}

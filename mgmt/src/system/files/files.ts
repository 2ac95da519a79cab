import { createReadStream, readFileSync, type Stats, watch } from 'node:fs'
import {
  chmod,
  constants,
  copyFile,
  type FileHandle,
  link,
  lstat,
  mkdir,
  open,
  readdir,
  readFile,
  readlink,
  rename,
  rm,
  rmdir,
  stat,
  statfs,
  symlink,
} from 'node:fs/promises'
import { basename, dirname, resolve } from 'node:path'
import type { Readable } from 'node:stream'
import { inTurnsByKey } from '../../core/lib/in-turn.ts'

/** File operations that are durable when they resolve, and a few queries. */

const codeOf = (error: unknown): unknown => (error instanceof Error && 'code' in error ? error.code : undefined)

/** True when an operation failed because the file system or a quota is full. */
export function isNoSpace(error: unknown): boolean {
  return codeOf(error) === 'ENOSPC' || codeOf(error) === 'EDQUOT'
}

export function isMissing(error: unknown): boolean {
  return codeOf(error) === 'ENOENT'
}

/** Undefined when `work` fails because a file is missing. */
export const unlessMissing = <T>(work: Promise<T>): Promise<T | undefined> =>
  work.catch(error => (isMissing(error) ? undefined : Promise.reject(error)))

/** True when a path was read as a file and is a directory. */
export function isDirectory(error: unknown): boolean {
  return codeOf(error) === 'EISDIR'
}

async function withFile<T>(path: string, flags: string, use: (handle: FileHandle) => Promise<T>): Promise<T> {
  const handle = await open(path, flags)
  try {
    return await use(handle)
  } finally {
    await handle.close()
  }
}

/** fsync(2) of a file or of a directory; the latter makes names made or removed in it durable. */
export async function sync(path: string): Promise<void> {
  await withFile(path, 'r', handle => handle.sync())
}

export const setMode = (path: string, mode: number): Promise<void> => chmod(path, mode)

export async function makeDirectory(path: string, mode: number): Promise<void> {
  await mkdir(path, { recursive: true, mode })
}

/** Moves a file within one file system; both directories are synced. */
export async function move(from: string, to: string): Promise<void> {
  await sync(from)
  await rename(from, to)
  await sync(dirname(to))
  if (dirname(from) !== dirname(to)) await sync(dirname(from))
}

/** Renames a file without opening it, which an NFS server refuses in its grace period. Not synced. */
export const moveEmpty = (from: string, to: string): Promise<void> => rename(from, to)

/** Copies a file to a new one; where the file system can, both share their blocks until one is written to. Not synced. */
export async function copy(from: string, to: string): Promise<void> {
  await copyFile(from, to, constants.COPYFILE_FICLONE | constants.COPYFILE_EXCL)
}

/** The same, but fails instead of copying data. */
export async function reflink(from: string, to: string): Promise<void> {
  await copyFile(from, to, constants.COPYFILE_FICLONE_FORCE | constants.COPYFILE_EXCL)
}

/** Whether the file system of `path` has reflinks. Two temporary files get names that begin with `path`. */
export async function hasReflinks(path: string): Promise<boolean> {
  const [from, to] = [`${path}.from`, `${path}.to`]
  try {
    await setLength(from, 4096, 'wx')
    await reflink(from, to)
    return true
  } catch (error) {
    if (['ENOTSUP', 'ENOTTY', 'ENOSYS', 'EINVAL', 'EXDEV'].includes((error as { code?: string }).code ?? ''))
      return false
    throw error
  } finally {
    for (const each of [from, to]) await remove(each)
  }
}

/** Whether a file that is made longer takes no space for that. `path` is the name of a temporary file. */
export async function keepsHoles(path: string): Promise<boolean> {
  const length = 16 * 2 ** 20
  try {
    await setLength(path, length, 'wx')
    return (await stat(path)).blocks * 512 < length / 2
  } finally {
    await remove(path)
  }
}

/** Replaces the content of a file with that of another, keeping its owner and permissions. */
export async function overwrite(from: string, to: string): Promise<void> {
  await copyFile(from, to)
  await sync(to)
}

/** Removes a file; does nothing when it is missing. */
export async function remove(path: string): Promise<void> {
  try {
    await rm(path)
  } catch (error) {
    if (!isMissing(error)) throw error
    return
  }
  await sync(dirname(path))
}

/** Removes a directory; does nothing when it is missing or not empty. */
export async function removeIfEmpty(path: string): Promise<void> {
  try {
    await rmdir(path)
  } catch (error) {
    if (!isMissing(error) && codeOf(error) !== 'ENOTEMPTY') throw error
  }
}

/** The target of the symbolic link `path`; undefined for a regular or missing file. */
export async function linkTarget(path: string): Promise<string | undefined> {
  try {
    return resolve(dirname(path), await readlink(path))
  } catch (error) {
    if (isMissing(error) || codeOf(error) === 'EINVAL') return undefined
    throw error
  }
}

/** Makes `path` a symbolic link to a file in its directory, replacing whatever had that name. */
export async function pointTo(path: string, target: string): Promise<void> {
  const fresh = `${path}.new`
  await rm(fresh, { force: true })
  await symlink(basename(target), fresh)
  await rename(fresh, path)
  await sync(dirname(path))
}

/** True when two names in one directory are hard links to the same file. */
export async function isSame(path: string, name: string): Promise<boolean> {
  const [one, other] = [await stat(path), await stat(name).catch(() => undefined)]
  return one.ino === other?.ino
}

/** Creates a hard link; does nothing when it already exists. */
export async function addName(path: string, name: string): Promise<void> {
  try {
    await link(path, name)
  } catch (error) {
    if (codeOf(error) !== 'EEXIST' || !(await isSame(path, name))) throw error
  }
}

/** The name that a file has while `replaceFile` writes it. */
export const unfinished = (path: string): string => `${path}.new`

const inTurn = inTurnsByKey()

/**
 * Writes a small file so that readers and crashes see the old or the new content, never a part of it. Calls for one path
 * take effect in their order: they share a temporary file, which one would truncate while the other renames it.
 */
export const replaceFile = (path: string, content: string | Buffer, mode = 0o644): Promise<void> =>
  inTurn(path, () => writeAndRename(path, content, mode))

async function writeAndRename(path: string, content: string | Buffer, mode: number): Promise<void> {
  const fresh = unfinished(path)
  const handle = await open(fresh, 'w', mode)
  try {
    await handle.writeFile(content)
    await handle.sync()
  } finally {
    await handle.close()
  }
  await rename(fresh, path)
  await sync(dirname(path))
}

const sizesOf = ({ size, blocks }: Stats) => ({ sizeBytes: size, allocatedBytes: blocks * 512 })

/** Length and bytes taken on disk, or undefined when there is no such file. */
export async function measure(path: string): Promise<{ sizeBytes: number; allocatedBytes: number } | undefined> {
  const info = await unlessMissing(stat(path))
  return info && sizesOf(info)
}

/** The same, and also undefined for a symbolic link. */
export async function measureUnlessLink(path: string): ReturnType<typeof measure> {
  const info = await unlessMissing(lstat(path))
  return info === undefined || info.isSymbolicLink() ? undefined : sizesOf(info)
}

/** Makes a file of this length that takes no space yet, or changes the length of one. Not synced. */
export async function setLength(path: string, sizeBytes: number, flags: 'w' | 'wx' | 'r+'): Promise<void> {
  await withFile(path, flags, handle => handle.truncate(sizeBytes))
}

/** Creates a file of this length with these bytes; the rest takes no space. Not synced. */
export async function createSparse(
  path: string,
  sizeBytes: number,
  parts: readonly { at: number; bytes: Buffer }[],
): Promise<void> {
  await withFile(path, 'wx', async handle => {
    await handle.truncate(sizeBytes)
    for (const { at, bytes } of parts) await handle.write(bytes, 0, bytes.length, at)
  })
}

/** Overwrites some bytes of a file. Not synced: for simulators. */
export async function writeAt(path: string, position: number, bytes: Buffer): Promise<void> {
  await withFile(path, 'r+', handle => handle.write(bytes, 0, bytes.length, position))
}

/** Up to `length` bytes from `position`; fewer at the end of the file. */
export async function readAt(path: string, position: number, length: number): Promise<Buffer> {
  return await withFile(path, 'r', async handle => {
    const buffer = Buffer.alloc(length)
    let read = 0
    while (read < length) {
      const { bytesRead } = await handle.read(buffer, read, length - read, position + read)
      if (bytesRead === 0) break
      read += bytesRead
    }
    return buffer.subarray(0, read)
  })
}

/** The bytes of a file from `first` to `last`, as a stream; all of them by default. */
export function stream(path: string, first = 0, last = Number.POSITIVE_INFINITY): Readable {
  return createReadStream(path, { start: first, end: last, highWaterMark: 1024 * 1024 })
}

/** Names in a directory; none when it does not exist. */
export async function listNames(path: string): Promise<string[]> {
  return (await unlessMissing(readdir(path))) ?? []
}

/** By the magic numbers of statfs(2). */
const FILE_SYSTEMS = new Map<number, 'xfs' | 'nfs'>([
  [0x5846_5342, 'xfs'],
  [0x6969, 'nfs'],
])

/** Undefined for any other type. */
export const fileSystemOf = async (path: string) => FILE_SYSTEMS.get((await statfs(path)).type)

/** Size and free space (for everybody, not only root) of the file system that holds `path`. */
export async function spaceOf(path: string): Promise<{ capacityBytes: number; availableBytes: number }> {
  const info = await statfs(path)
  return { capacityBytes: info.blocks * info.bsize, availableBytes: info.bavail * info.bsize }
}

/** True when both paths exist and lie on the same file system. */
export async function onSameFileSystem(a: string, b: string): Promise<boolean> {
  try {
    const [one, other] = [await stat(a), await stat(b)]
    return one.dev === other.dev
  } catch (error) {
    if (isMissing(error)) return false
    throw error
  }
}

/** Content of a small text file, or undefined when there is none. */
export async function readText(path: string): Promise<string | undefined> {
  return await unlessMissing(readFile(path, 'utf8'))
}

/**
 * The same synchronously, for a file that is read every few seconds and rarely changes: handing the read to a thread
 * and back costs far more than the read.
 */
export function readTextNow(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8')
  } catch (error) {
    if (isMissing(error)) return undefined
    throw error
  }
}

/** Calls back when something in a directory may have changed, until aborted. Ends silently when it cannot watch. */
export function watchDirectory(path: string, onChange: () => void, signal: AbortSignal): void {
  const watcher = watch(path, { signal, persistent: false }, onChange)
  watcher.on('error', () => watcher.close())
}

/** When a file was last written, in Unix milliseconds; undefined when there is none. */
export async function modifiedAt(path: string): Promise<number | undefined> {
  return (await unlessMissing(stat(path)))?.mtimeMs
}

/** Removes a file or a directory with everything in it; does nothing when it is missing. Not synced. */
export async function removeTree(path: string): Promise<void> {
  await rm(path, { recursive: true, force: true })
}

import { randomUUID } from 'node:crypto'
import { appendFile, lstat, mkdir, open, rename, rm, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { sync, unlessMissing } from './files.ts'

/** Files that several hosts write into one directory, each at once and never again. */

/** In the name of a file that is being written; restic uses the same. */
export const UNFINISHED = '-tmp-'

/** Creates one directory, never those above it: they may be missing because nothing is mounted. */
export async function makeSubdirectory(path: string): Promise<void> {
  try {
    await mkdir(path, 0o700)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return
    throw error
  }
  await sync(dirname(path))
}

/** The file appears complete and durable, or not at all. */
export async function writeObject(path: string, content: AsyncIterable<Buffer>): Promise<void> {
  const temporary = `${path}${UNFINISHED}${randomUUID()}`
  const file = await open(temporary, 'wx', 0o600)
  try {
    try {
      await writeFile(file, content)
      await file.sync()
    } finally {
      await file.close()
    }
    await rename(temporary, path)
  } catch (error) {
    await rm(temporary, { force: true })
    throw error
  }
  await sync(dirname(path))
}

/** Creates the file if it is missing. Not durable. */
export const appendText = (path: string, text: string, mode: number): Promise<void> => appendFile(path, text, { mode })

/** Shorter than `length` when the file ends before. */
export async function readObject(path: string, offset: number, length: number): Promise<Buffer> {
  await using file = await open(path)
  const bytes = Buffer.allocUnsafe(length)
  for (let at = 0; at < length;) {
    const { bytesRead } = await file.read(bytes, at, length - at, offset + at)
    if (bytesRead === 0) return bytes.subarray(0, at)
    at += bytesRead
  }
  return bytes
}

/** Undefined when it is missing. Does not follow a link. */
export async function describeObject(path: string) {
  const stats = await unlessMissing(lstat(path))
  return stats && { isDirectory: stats.isDirectory(), sizeBytes: stats.size, modifiedAt: stats.mtimeMs }
}

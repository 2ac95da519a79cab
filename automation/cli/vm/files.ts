import { open, readdir, stat } from 'node:fs/promises'
import { basename, dirname, join, relative, resolve, sep } from 'node:path'
import { descriptorsAmong } from '../../../mgmt/src/storage/content/exported-vm.rules.ts'
import { tarParts, vmAmong } from '../../../mgmt/src/storage/content/selection.rules.ts'
import { failure } from '../../client/errors.ts'
import type { ReadAt } from '../../client/upload.ts'
import { UsageError } from '../../commands/values.ts'

/** The files of a VM on this computer. */

export interface LocalFile {
  /** Relative to the descriptor. */
  name: string
  path: string
  size: number
}

export interface Content {
  size: number
  read: ReadAt
}

async function filesIn(folder: string): Promise<LocalFile[]> {
  const files: LocalFile[] = []
  for (const name of (await readdir(folder)).sort()) {
    const path = join(folder, name)
    const found = await stat(path).catch(() => undefined)
    if (found?.isFile()) files.push({ name, path, size: found.size })
  }
  return files
}

async function filesAt(path: string, isOnly: boolean): Promise<LocalFile[]> {
  const found = await stat(path).catch(() => undefined)
  if (found?.isDirectory()) return await filesIn(path)
  if (!found?.isFile()) throw new UsageError(`${path} is neither a file nor a folder.`)
  const file = { name: basename(path), path, size: found.size }
  if (!isOnly || descriptorsAmong([file]).length === 0) return [file]
  // A descriptor alone stands for the files beside it, which may include those of other VMs.
  return [file, ...(await filesIn(dirname(path))).filter(other => descriptorsAmong([other]).length === 0)]
}

/** The VM in these files and folders. */
export async function vmAt(paths: readonly string[]) {
  const all = await Promise.all(paths.map(path => filesAt(resolve(path), paths.length === 1)))
  const files = [...new Map(all.flat().map(file => [file.path, file])).values()]
  try {
    const found = vmAmong(files)
    if ('archive' in found) return found
    const nameOf = ({ path }: LocalFile) => relative(dirname(found.descriptor.path), path).replaceAll(sep, '/')
    return { ...found, others: found.others.map(file => ({ ...file, name: nameOf(file) })) }
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error))
  }
}

async function readFrom({ path }: LocalFile, position: number, length: number): Promise<Buffer> {
  const handle = await open(path)
  try {
    const buffer = Buffer.allocUnsafe(length)
    for (let done = 0; done < length;) {
      const { bytesRead } = await handle.read(buffer, done, length - done, position + done)
      if (bytesRead === 0) throw failure('verification_failed', `${path} was truncated while it was being read.`)
      done += bytesRead
    }
    return buffer
  } finally {
    await handle.close()
  }
}

/** Files and bytes, one after the other. */
export function joined(parts: readonly (LocalFile | Uint8Array)[]): Content {
  const sizeOf = (part: LocalFile | Uint8Array) => ('path' in part ? part.size : part.length)
  return {
    size: parts.reduce((sum, part) => sum + sizeOf(part), 0),
    async read(position, length) {
      const pieces: Uint8Array[] = []
      let start = 0
      for (const part of parts) {
        const from = Math.max(0, position - start)
        const to = Math.min(sizeOf(part), position + length - start)
        if (from < to) pieces.push('path' in part ? await readFrom(part, from, to - from) : part.subarray(from, to))
        start += sizeOf(part)
      }
      return Buffer.concat(pieces)
    },
  }
}

export const packed = (files: readonly LocalFile[]): Content => joined(tarParts(files))

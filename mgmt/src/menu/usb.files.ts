import { constants, createWriteStream } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { isReportFileName } from '../self-test/report.rules.ts'
import { isNoSpace, listNames, measure, move, removeTree, spaceOf } from '../system/files/files.ts'
import { HEAD_BYTES } from './console.schema.ts'
import { isBundleName, updateNames } from './usb.rules.ts'

/** Reads and writes files on a mounted USB drive, whose content is not trusted. */

const MB = 1e6
const tooFull = (needed: number, free: number) =>
  new Error(
    `There is not enough space on the USB drive: the file needs ${Math.ceil(needed / MB)} MB, and ${Math.floor(free / MB)} MB are free. Nothing was written.`,
  )

export interface Incoming {
  content: Readable
  sizeBytes: number
  name: string
}

/** Writes a file completely or not at all. Rejects with a readable message when the drive is full. */
export async function saveOn(directory: string, file: Incoming, signal: AbortSignal): Promise<void> {
  const { content, sizeBytes, name } = file
  try {
    if (!isBundleName(name) && !isReportFileName(name)) throw new Error('the service returned an unexpected file name')
    const path = join(directory, name)
    const part = `${path}.part`
    const { availableBytes } = await spaceOf(directory)
    if (availableBytes < sizeBytes) throw tooFull(sizeBytes, availableBytes)
    if ((await measure(path)) !== undefined)
      throw new Error('A bundle was already written this minute. Try again in a minute.')
    // Left over from a drive that was removed too early.
    await removeTree(part)
    try {
      await pipeline(content, createWriteStream(part, { flags: 'wx', mode: 0o600, flush: true }), { signal })
      await move(part, path)
    } catch (error) {
      await removeTree(part).catch(() => {
        throw new Error(`Writing failed, and so did cleaning up: ${name}.part may be left on the USB drive.`, {
          cause: error,
        })
      })
      if (signal.aborted) throw new Error('Cancelled. Nothing was left on the USB drive.', { cause: error })
      if (isNoSpace(error)) throw new Error('The USB drive is full. Nothing was left on it.', { cause: error })
      throw error
    }
  } finally {
    content.destroy()
  }
}

export interface FoundFile {
  name: string
  sizeBytes: number
  /** The first bytes of the file. */
  head: Buffer
}

/** Symbolic links are not followed, because they could lead to files of the host. Opening a pipe does not block. */
const FLAGS = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK

/** The updates in the root directory of a drive. Anything unreadable is skipped. */
export async function updatesOn(directory: string): Promise<FoundFile[]> {
  const found: FoundFile[] = []
  for (const name of updateNames(await listNames(directory))) {
    try {
      await using file = await open(join(directory, name), FLAGS)
      const info = await file.stat()
      if (!info.isFile()) continue
      const { buffer, bytesRead } = await file.read(Buffer.alloc(HEAD_BYTES), 0, HEAD_BYTES, 0)
      found.push({ name, sizeBytes: info.size, head: buffer.subarray(0, bytesRead) })
    } catch {
      // A link, or a part of the drive that is broken.
    }
  }
  return found
}

/** Reads a file in the root directory of a drive. `progress` gets whole percents. */
export function readFrom(
  directory: string,
  name: string,
  progress: (percent: number) => void,
  signal: AbortSignal,
): Readable {
  async function* counted() {
    await using file = await open(join(directory, name), FLAGS)
    const { size } = await file.stat()
    let done = 0
    for await (const chunk of file.createReadStream({ signal, highWaterMark: 1024 * 1024, autoClose: false })) {
      done += chunk.length
      progress(Math.floor((done * 100) / Math.max(size, 1)))
      yield chunk
    }
  }
  return Readable.from(counted(), { objectMode: false })
}

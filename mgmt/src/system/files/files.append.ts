import { type FileHandle, open } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { Readable } from 'node:stream'
import { BrokenBodyError, inBatches } from './batches.ts'
import { isNoSpace, sync } from './files.ts'

export interface AppendOptions {
  /** Maximum number of further bytes. More ends it with `too-large` and removes what this call has written. */
  maxBytes: number
  /** Milliseconds without data after which the upload ends. */
  idleMs: number
  /** Called with each offset that is safely on disk. */
  onSynced?: (offset: number) => void
  /** Asked now and then; when true, it ends with `no-space`. */
  isFull?: (() => Promise<boolean>) | undefined
}

/** `broken`: the client disconnected or went idle; the received data is kept. */
export type AppendEnd = 'complete' | 'broken' | 'too-large' | 'no-space'

/**
 * Bytes between two calls of fdatasync(2): limits what a power failure can lose, without waiting for the disk all the
 * time.
 */
const SYNC_EVERY = 64 * 1024 * 1024
/** Bytes between two checks for free space. */
const CHECK_EVERY = 16 * 1024 * 1024

export async function writeAll(handle: FileHandle, chunk: Buffer, position: number): Promise<void> {
  let written = 0
  while (written < chunk.length) {
    const { bytesWritten } = await handle.write(chunk, written, chunk.length - written, position + written)
    written += bytesWritten
  }
}

/**
 * Appends `body` to the file at `offset`, with two batches in memory at a time, so that the client is limited to the
 * speed of the disk. Resolves when everything up to the returned offset is on disk. A body that is not read completely
 * (`too-large`, `no-space`) is left open, so that a response can still be sent on its connection.
 */
export async function appendStream(
  path: string,
  offset: number,
  body: Readable,
  options: AppendOptions,
): Promise<{ offset: number; end: AppendEnd }> {
  const isNew = offset === 0
  const handle = await open(path, isNew ? 'a+' : 'r+', 0o600)
  await handle.close()
  if (isNew) await sync(dirname(path))
  const file = await open(path, 'r+')
  let position = offset
  let synced = offset
  let checked = -CHECK_EVERY
  let end: AppendEnd = 'complete'
  const flush = async () => {
    await file.datasync()
    synced = position
    options.onSynced?.(position)
  }
  try {
    for await (const bytes of inBatches(body, options.idleMs)) {
      if (position + bytes.length > offset + options.maxBytes) {
        end = 'too-large'
        break
      }
      if (position - checked >= CHECK_EVERY) {
        checked = position
        if ((await options.isFull?.()) === true) {
          end = 'no-space'
          break
        }
      }
      await writeAll(file, bytes, position)
      position += bytes.length
      if (position - synced >= SYNC_EVERY) await flush()
    }
  } catch (error) {
    // Other errors are problems of the disk, not of the upload.
    if (!isNoSpace(error) && !(error instanceof BrokenBodyError)) throw error
    end = isNoSpace(error) ? 'no-space' : 'broken'
  } finally {
    try {
      if (end === 'too-large') position = offset
      // Removes a partially written batch after the disk was full.
      await file.truncate(position)
      await flush()
    } finally {
      await file.close()
    }
  }
  return { offset: position, end }
}

import { createHash } from 'node:crypto'
import { open } from 'node:fs/promises'
import type { Worker } from 'node:worker_threads'
import { cipherAt } from '../../files/temporary-cipher.ts'
import type { NbdClient } from '../../nbd/client.ts'
import { STATE } from '../../nbd/wire.ts'
import { BATCH_BYTES, type Batch, type Grains } from './grains.ts'
import { beginning, GRAIN_BYTES, MAX_FILE_BYTES, Tables } from './layout.ts'

export const TOO_LARGE = 'the file would exceed 2 TiB'

/** The parts of a disk that are not known to be zeros, in order. */
async function* batchesOf(disk: NbdClient): AsyncGenerator<Batch> {
  let batch: Batch = { offset: 0, length: 0 }
  for await (const { offset, length, flags } of disk.extents(0, disk.sizeBytes)) {
    if (flags & STATE.zero) continue
    const first = Math.max(offset - (offset % GRAIN_BYTES), batch.offset + batch.length)
    for (let grain = first; grain < offset + length; grain += GRAIN_BYTES) {
      if (Math.floor(grain / BATCH_BYTES) !== Math.floor(batch.offset / BATCH_BYTES)) {
        if (batch.length > 0) yield batch
        batch = { offset: grain, length: 0 }
      }
      batch.length = grain + GRAIN_BYTES - batch.offset
    }
  }
  if (batch.length > 0) yield batch
}

/** Gives each batch to the thread with the least work. A thread is only started when all others have some. */
function threadPool(maxThreads: number, startThread: () => Worker) {
  const threads: { worker: Worker; waiting: ((grains: Grains) => void)[] }[] = []
  const add = () => {
    const thread: (typeof threads)[number] = { worker: startThread(), waiting: [] }
    thread.worker.on('message', (grains: Grains) => thread.waiting.shift()?.(grains))
    threads.push(thread)
    return thread
  }
  return (batch: Batch) => {
    const [least] = threads.toSorted((a, b) => a.waiting.length - b.waiting.length)
    const { worker, waiting } = !least || (least.waiting.length > 0 && threads.length < maxThreads) ? add() : least
    worker.postMessage(batch)
    return new Promise<Grains>(resolve => waiting.push(resolve))
  }
}

/** Writes a disk into a new, encrypted file, and returns the SHA-256 of its content. Other threads compress the grains. */
export async function writeVmdk(
  disk: NbdClient,
  path: string,
  how: { key: Buffer; maxThreads: number; startThread(): Worker; progress(doneBytes: number): void },
): Promise<string> {
  await using file = await open(path, 'wx', 0o600)
  const [hash, tables] = [createHash('sha256'), new Tables(disk.sizeBytes)]
  const cipher = cipherAt(how.key, 0)
  let position = 0
  const append = async (bytes: Uint8Array) => {
    const written = file.writeFile(cipher.update(bytes))
    hash.update(bytes)
    position += bytes.length
    await written
  }
  const appendGrains = async ({ bytes, places }: Grains) => {
    const [[first] = []] = places
    if (first === undefined) return
    await append(tables.before(first, position))
    if (position + bytes.length + GRAIN_BYTES > MAX_FILE_BYTES) throw new Error(TOO_LARGE)
    for (const [offset, at] of places) tables.add(offset, position + at)
    await append(bytes)
  }

  const compress = threadPool(how.maxThreads, how.startThread)
  const pending: Promise<Grains>[] = []
  await append(beginning(disk.sizeBytes))
  for await (const batch of batchesOf(disk)) {
    const oldest = pending.push(compress(batch)) > 2 * how.maxThreads ? pending.shift() : undefined
    if (oldest !== undefined) await appendGrains(await oldest)
    how.progress(batch.offset)
  }
  for (const grains of pending) await appendGrains(await grains)
  await append(tables.end(position))
  return hash.digest('hex')
}

import { createHash } from 'node:crypto'
import { on } from 'node:events'
import { type FileHandle, open } from 'node:fs/promises'
import { Worker } from 'node:worker_threads'

/** Less is hashed sooner than a thread starts. */
const THREAD_FROM_BYTES = 32 * 1024 ** 2
/** Each takes about 10 MiB of memory. Further files are hashed on the main thread. */
const MAX_THREADS = 8

interface Job {
  fd: number
  algorithm: 'sha1' | 'sha256' | 'sha512'
  position: number
  sizeBytes: number
}

let threads = 0

/** Its source text is the whole script of a thread, so it must not use anything else of this file. */
function hashingScript(): void {
  const { parentPort, workerData } = process.getBuiltinModule('node:worker_threads')
  const { readSync } = process.getBuiltinModule('node:fs')
  const { fd, algorithm, position, sizeBytes }: Job = workerData
  const hash = process.getBuiltinModule('node:crypto').createHash(algorithm)
  const buffer = Buffer.alloc(1024 ** 2)
  for (let done = 0, reads = 1; ; reads++) {
    const length = readSync(fd, buffer, 0, Math.min(buffer.length, sizeBytes - done), position + done)
    hash.update(buffer.subarray(0, length))
    done += length
    if (length === 0 || reads % 16 === 0) parentPort?.postMessage(done)
    if (length === 0) break
  }
  parentPort?.postMessage(hash.digest('hex'))
}

async function hashOnThread(job: Job, progress: (done: number) => void, signal: AbortSignal): Promise<string> {
  const worker = new Worker(`(${hashingScript})()`, { eval: true, name: 'digest', workerData: job, execArgv: [] })
  threads++
  try {
    for await (const [message] of on(worker, 'message', { signal, close: ['exit'] })) {
      if (typeof message === 'string') return message
      progress(message)
    }
    throw new Error('the thread that computes a checksum ended unexpectedly')
  } catch (error) {
    signal.throwIfAborted()
    throw error
  } finally {
    // Before the file is closed, whose number the thread would otherwise still use.
    await worker.on('error', () => {}).terminate()
    threads--
  }
}

async function hashHere(file: FileHandle, job: Job, progress: (done: number) => void, signal: AbortSignal) {
  const hash = createHash(job.algorithm)
  const buffer = Buffer.alloc(1024 ** 2)
  for (let done = 0; ;) {
    signal.throwIfAborted()
    const { bytesRead } = await file.read(buffer, 0, Math.min(buffer.length, job.sizeBytes - done), job.position + done)
    if (bytesRead === 0) return hash.digest('hex')
    hash.update(buffer.subarray(0, bytesRead))
    done += bytesRead
    progress(done)
  }
}

/** Checksum of a file, or of a part of it, in lower-case hexadecimal digits, in constant memory. */
export async function digestOf(
  path: string,
  algorithm: Job['algorithm'],
  progress: (done: number, total: number) => void,
  signal: AbortSignal,
  part?: { position: number; sizeBytes: number },
): Promise<string> {
  await using file = await open(path)
  const { position = 0, sizeBytes = (await file.stat()).size } = part ?? {}
  const job = { fd: file.fd, algorithm, position, sizeBytes }
  const report = (done: number) => progress(done, sizeBytes)
  const isForThread = sizeBytes >= THREAD_FROM_BYTES && threads < MAX_THREADS
  return await (isForThread ? hashOnThread(job, report, signal) : hashHere(file, job, report, signal))
}

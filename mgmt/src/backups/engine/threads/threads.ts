import { availableParallelism } from 'node:os'
import { getAsset, isSea } from 'node:sea'
import { Worker, type WorkerOptions } from 'node:worker_threads'
import { withDeadline } from '../../../core/lib/deadline.ts'
import { together } from '../../../core/lib/together.ts'
import { failure } from '../failure.rules.ts'
import type { BlobWriter } from '../repository/blob-writer.ts'
import { type OpenRun, openRunWith } from '../repository/pack-reads.ts'
import type { OpenRepository } from '../repository/repository.ts'
import { type Copier, chunkCopier } from '../worker/chunk-copier.ts'
import type { WorkerContext } from '../worker/context.ts'
import { threadChannel } from './channel.ts'
import type { MainCalls, ThreadCalls, ThreadSettings } from './thread.ts'
import { type Load, threadsFor } from './threads.rules.ts'

/** The main thread's side: it starts threads, and keeps the index, the lock and the bandwidth limit for all of them. */

const cpus = availableParallelism()
const END_MS = 2_000

/** A thread runs the script of its process. In the executable, that is a function (`scripts/launcher.ts`). */
function runOwnScript(options: WorkerOptions): Worker {
  if (!isSea()) return new Worker(process.argv[1] ?? '', options)
  return new Worker(`${getAsset('backupWorker', 'utf8')}(require, module, exports)`, { ...options, eval: true })
}

function countFor({ request }: WorkerContext, kind: Load['kind'], bytes: number): number {
  const { threads, bytesPerSecond } = request
  return threads ?? threadsFor({ kind, bytes, bytesPerSecond, cpus })
}

function startThread(context: WorkerContext, repository: OpenRepository, calls: Partial<MainCalls>, packBuffers = 1) {
  const { request, signal, traffic } = context
  signal.throwIfAborted()
  const { location } = request.repository
  const isLimited = Boolean(request.bytesPerSecond)
  const workerData: ThreadSettings = { location, key: repository.unlocked.key, isLimited, packBuffers }
  const worker = runOwnScript({ name: 'chunks', workerData })
  const channel = threadChannel<ThreadCalls>(worker, { ...calls, pace: traffic.pace })
  const end = (reason: string) => channel.close(failure('failed', `one of its threads ended unexpectedly: ${reason}`))
  worker.on('error', (error: Error) => end(error.message)).on('exit', code => end(`exit code ${code}`))
  signal.addEventListener('abort', () => channel.notify('cancel'))
  return {
    ...channel,
    async [Symbol.asyncDispose]() {
      // Nothing may be written once the lock is released.
      await channel.call('settle').catch(() => {})
      // Its memory is needed next, but it cannot end while a file system hangs.
      await withDeadline(worker.terminate(), END_MS, 'a thread does not end').catch(() => {})
    },
  }
}

type Thread = ReturnType<typeof startThread>

/** Those that copy a backup's chunks into packs: threads if the size is worth them, and otherwise this one. */
export async function startCopiers(
  context: WorkerContext,
  repository: OpenRepository,
  writer: BlobWriter,
  bytes: number,
) {
  const calls = { claim: writer.claim.bind(writer), noteStored: writer.noteStored.bind(writer) }
  const count = countFor(context, 'backup', bytes)
  // Of many threads, the others keep the target busy while one fills its pack.
  const packBuffers = count <= 2 ? 2 : 1
  await using starting = new AsyncDisposableStack()
  const threads = Array.from({ length: count }, () =>
    starting.use(startThread(context, repository, calls, packBuffers)),
  )
  const copiers = threads.map(
    ({ call }): Copier => ({ copy: (...args) => call('copy', ...args), disconnect: () => call('disconnect') }),
  )
  if (count > 0) context.log(`Using ${count} threads`)
  else copiers.push(chunkCopier(writer.packs, calls.claim, context.signal))
  const started = starting.move()
  return {
    copiers,
    /** Resolves when the threads have stored all their chunks. */
    flush: () => together(threads.map(({ call }) => call('flush'))),
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  }
}

/** Opens the blobs of an export, on more threads the more has been read. A VM may run from it, so it outlives its threads. */
export function startOpeners(context: WorkerContext, repository: OpenRepository) {
  const openHere = openRunWith(repository)
  const threads: Thread[] = []
  let [readBytes, attempts] = [0, 0]
  const addThreads = () => {
    for (; attempts < countFor(context, 'restore', readBytes); attempts++) {
      try {
        threads.push(startThread(context, repository, { get: repository.backend.get }))
        context.log(`Started thread ${threads.length}`)
      } catch (error) {
        context.log(`A thread did not start: ${(error as Error).message}`)
      }
    }
  }
  const openRun: OpenRun = async run => {
    for (const { plainLength, length } of run.blobs) readBytes += plainLength || length
    addThreads()
    const [thread] = threads.filter(each => !each.isClosed()).sort((a, b) => a.callsUnderWay() - b.callsUnderWay())
    if (thread === undefined) return await openHere(run)
    return await thread.call('openRun', run).catch((error: Error) => {
      if (!thread.isClosed()) throw error
      context.log(`A read is repeated. ${error.message}`)
      return openHere(run)
    })
  }
  return {
    openRun,
    [Symbol.asyncDispose]: async () => void (await together(threads.map(each => each[Symbol.asyncDispose]()))),
  }
}

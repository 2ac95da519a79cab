import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { Worker } from 'node:worker_threads'

/** Runs the parsers in a thread, and watches it for crashes, hangs and its use of memory. */

/** CPU time counts, so that a busy computer causes no findings. */
const MAX_CPU_SECONDS = 5
/** For a parser that waits for something that never comes. */
const MAX_WALL_SECONDS = 600
const MAX_HEAP_MIB = 256
const MAX_RESIDENT_MIB = 768
const WATCH_MS = 250

/** The positions in `counters`. */
export const SLOT = { seed: 0, accepted: 1, refused: 2 } as const

export interface WorkerData {
  directory: string
  counters: Uint32Array
}

/** It ends after this many inputs, or after this time. */
export interface Batch {
  parser: string
  firstSeed: number
  inputs: number
  milliseconds: number
}

export type Message = { type: 'ready'; parsers: string[] } | { type: 'done' }

export interface Outcome {
  accepted: number
  refused: number
  finding?: { seed: number; problem: string }
}

export const cpuSeconds = (): number => (process.cpuUsage().user + process.cpuUsage().system) / 1e6

/** Rejects when one input exceeds a limit. */
function watch(counters: Uint32Array, cleanup: DisposableStack): Promise<never> {
  // Earlier tests in the same process may have left much memory behind.
  const residentBefore = process.memoryUsage.rss()
  return new Promise((_, reject) => {
    let since = { seed: -1, cpu: 0, wall: 0 }
    const timer = setInterval(() => {
      const now = { seed: Atomics.load(counters, SLOT.seed), cpu: cpuSeconds(), wall: performance.now() / 1000 }
      if (now.seed !== since.seed) since = now
      if (now.cpu - since.cpu > MAX_CPU_SECONDS) reject(new Error(`more than ${MAX_CPU_SECONDS} s of CPU time`))
      if (now.wall - since.wall > MAX_WALL_SECONDS) reject(new Error(`no result after ${MAX_WALL_SECONDS} s`))
      if (process.memoryUsage.rss() - residentBefore > MAX_RESIDENT_MIB * 2 ** 20)
        reject(new Error(`more than ${MAX_RESIDENT_MIB} MiB of memory`))
    }, WATCH_MS)
    cleanup.defer(() => clearInterval(timer))
  })
}

export async function startFuzzer(script: URL = new URL('./worker.ts', import.meta.url)) {
  const directory = await mkdtemp(join(tmpdir(), 'fuzz-'))
  const counters = new Uint32Array(new SharedArrayBuffer(3 * Uint32Array.BYTES_PER_ELEMENT))
  const start = async () => {
    const workerData: WorkerData = { directory, counters }
    // The stack is as large as that of the service's main thread.
    const resourceLimits = { maxOldGenerationSizeMb: MAX_HEAP_MIB, stackSizeMb: 1 }
    const worker = new Worker(script, { workerData, resourceLimits })
    const [{ parsers }] = (await once(worker, 'message')) as [Message & { type: 'ready' }]
    return { worker, parsers }
  }
  let thread = await start()

  return {
    parsers: thread.parsers,

    /** Stops at the first finding. */
    async run(batch: Batch): Promise<Outcome> {
      using cleanup = new DisposableStack()
      counters.set([batch.firstSeed, 0, 0])
      const counts = () => ({ accepted: counters[SLOT.accepted] ?? 0, refused: counters[SLOT.refused] ?? 0 })
      thread.worker.postMessage(batch)
      try {
        await Promise.race([once(thread.worker, 'message'), watch(counters, cleanup)])
        return counts()
      } catch (error) {
        await thread.worker.terminate()
        thread = await start()
        const problem = inspect(error)
        return { ...counts(), finding: { seed: Atomics.load(counters, SLOT.seed), problem } }
      }
    },

    async [Symbol.asyncDispose]() {
      await thread.worker.terminate()
      await rm(directory, { recursive: true, force: true })
    },
  }
}

export const howToReproduce = (parser: string, seed: number): string =>
  `node tests/fuzz/main.ts --parser ${parser} --seed ${seed} --inputs 1`

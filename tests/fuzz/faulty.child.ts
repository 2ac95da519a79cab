import { parentPort, workerData } from 'node:worker_threads'
import { type Batch, SLOT, type WorkerData } from './run.ts'

/** Stands in for `worker.ts` with parsers that fail at their third input, to test the fuzzer itself. */

const FAULTS: Record<string, () => unknown> = {
  crash: () => JSON.parse('null').length,
  hang() {
    for (;;);
  },
  memory: () => Array.from({ length: 1000 }, () => new Array(2 ** 20).fill(0.5)),
}

parentPort?.on('message', ({ parser, firstSeed }: Batch) => {
  Atomics.store((workerData as WorkerData).counters, SLOT.seed, firstSeed + 2)
  FAULTS[parser]?.()
})
parentPort?.postMessage({ type: 'ready', parsers: Object.keys(FAULTS) })

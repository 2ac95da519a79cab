import type { WaveVm } from './wave.schema.ts'

const SAMPLE_MS = 1_000
const SAMPLES = 15

export type Meter = ReturnType<typeof createMeter>

/** The rate counts what crosses the network. The time left follows the position, which jumps over empty ranges. */
export function createMeter(now: () => number = () => performance.now()) {
  let position: { doneBytes: number; totalBytes: number } | undefined
  let receivedBytes = 0
  let samples: { at: number; doneBytes: number; receivedBytes: number }[] = []

  return {
    reset(): void {
      position = undefined
      samples = []
    },
    received(bytes: number): void {
      receivedBytes += bytes
    },
    reached(doneBytes: number, totalBytes: number): void {
      position = { doneBytes, totalBytes }
      const last = samples.at(-1)
      if (last === undefined || now() - last.at >= SAMPLE_MS)
        samples = [...samples.slice(1 - SAMPLES), { at: now(), doneBytes, receivedBytes }]
    },
    read(): WaveVm['progress'] {
      const [first] = samples
      if (position === undefined || first === undefined) return null
      const seconds = Math.max(SAMPLE_MS, now() - first.at) / 1000
      const speed = (position.doneBytes - first.doneBytes) / seconds
      return {
        ...position,
        bytesPerSecond: Math.round((receivedBytes - first.receivedBytes) / seconds),
        secondsLeft: speed > 0 ? Math.ceil((position.totalBytes - position.doneBytes) / speed) : null,
      }
    },
  }
}

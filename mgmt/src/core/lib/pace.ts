import { Transform } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'

/** Resolves when this many more bytes may be sent. */
export type Pace = (bytes: number) => Promise<void>

/** A bandwidth limit, which may change at any time. */
export interface Limit {
  /** 0 for none. */
  bytesPerSecond(): number
  pace: Pace
}

/** Unused bandwidth is saved for this long, which makes up for timers that fire late. */
const BURST_MS = 100
/** A changed limit takes effect within this time. */
const RECHECK_MS = 200

/** One limit for any number of streams, which are served in order. There is none while it is 0, or after `signal`. */
export function createPace(bytesPerSecond: () => number, signal: AbortSignal): Pace {
  let [requested, allowed, at] = [0, 0, performance.now()]
  /** Returns the bytes per millisecond. */
  const refill = () => {
    const [rate, now] = [signal.aborted ? 0 : bytesPerSecond() / 1000, performance.now()]
    allowed = rate === 0 ? requested : Math.min(allowed + (now - at) * rate, requested + BURST_MS * rate)
    at = now
    return rate
  }
  return async bytes => {
    refill()
    requested += bytes
    const until = requested
    for (let rate = refill(); allowed < until; rate = refill())
      await delay(Math.min(RECHECK_MS, Math.ceil((until - allowed) / rate)))
  }
}

/** Passes bytes on at that pace. */
export const paced = (pace: Pace): Transform =>
  new Transform({
    transform(chunk: Buffer, _encoding, done) {
      pace(chunk.length).then(() => done(null, chunk), done)
    },
  })

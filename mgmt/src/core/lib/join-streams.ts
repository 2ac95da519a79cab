import type { Duplex } from 'node:stream'

/**
 * Connects two streams, as a tunnel does. When one side ends, the other one gets all bytes before it ends too. Those from
 * `a` to `b` pass `through`.
 */
export function joinStreams(a: Duplex, b: Duplex, through?: Duplex): void {
  through?.on('error', () => b.destroy()).pipe(b)
  for (const [one, next, other] of [
    [a, through ?? b, b],
    [b, a, a],
  ] as const) {
    one.on('error', () => other.destroy())
    // After a regular end, `pipe` has ended the next one, which still sends its last bytes.
    one.once('close', () => void (next.writableEnded || other.destroy()))
    one.pipe(next)
  }
}

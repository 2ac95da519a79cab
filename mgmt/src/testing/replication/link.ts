import { Duplex } from 'node:stream'

export type Tap = (bytes: Buffer, from: 'source' | 'target', cut: () => void) => void

/** The two ends of a connection. `tap` sees bytes before they are delivered, and may change them. */
export function testLink(tap?: Tap) {
  const cut = () => {
    for (const end of Object.values(ends)) end.destroy()
  }
  const endAt = (from: 'source' | 'target', to: 'source' | 'target'): Duplex =>
    new Duplex({
      read() {},
      write(bytes: Buffer, _encoding, done) {
        tap?.(bytes, from, cut)
        if (!ends[to].destroyed) ends[to].push(bytes)
        setImmediate(done)
      },
      final: cut,
    }).once('close', cut)
  const ends = { source: endAt('source', 'target'), target: endAt('target', 'source') }
  return { ...ends, cut }
}

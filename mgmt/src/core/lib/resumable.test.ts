import { randomBytes } from 'node:crypto'
import { type Duplex, duplexPair, Transform } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { setImmediate as tick } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { randomFrom } from '../../testing/simulation/random.ts'
import { Resumable } from './resumable.ts'

/** A program, and the end of the connection that carries it. */
function side() {
  const [program, local] = duplexPair()
  local.once('end', () => local.destroy())
  return { program, local, end: new Resumable(local) }
}

/** Passes `bytes` bytes in pieces of any size, and then breaks with more in flight. */
function breakingAfter(bytes: number, random: () => number, onBreak: () => void): Transform {
  let left = bytes
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      const passed = chunk.subarray(0, left)
      const cut = Math.floor(random() * passed.length)
      left -= passed.length
      for (const piece of [passed.subarray(0, cut), passed.subarray(cut)]) if (piece.length > 0) this.push(piece)
      if (left === 0) setImmediate(onBreak)
      else setImmediate(done)
    },
  })
}

async function write(program: Duplex, data: Buffer, random: () => number): Promise<void> {
  for (let at = 0; at < data.length; await tick()) {
    const piece = data.subarray(at, at + 1 + Math.floor(random() * 100_000))
    at += piece.length
    program.write(piece)
  }
}

test.each([1, 2, 3, 4, 5, 6])('delivers each byte once, whenever its links break (seed %d)', async seed => {
  const { below } = randomFrom(seed)
  const random = () => below(1_000_000) / 1_000_000
  const [a, b] = [side(), side()]
  const [request, response] = [randomBytes(2_000_000), randomBytes(1_000_000)]
  let [links, isOver] = [0, false]
  const link = () => {
    const current = ++links
    const [[atA, fromA], [atB, fromB]] = [duplexPair(), duplexPair()]
    const next = () => void (current === links && !isOver && link())
    const lifetime = () => 1 + Math.floor(random() ** 3 * 600_000)
    fromA.pipe(breakingAfter(lifetime(), random, next)).pipe(fromB)
    fromB.pipe(breakingAfter(lifetime(), random, next)).pipe(fromA)
    a.end.attach(atA)
    b.end.attach(atB)
  }
  link()
  const received: Buffer[] = []
  a.program.on('data', chunk => received.push(chunk))
  const atB = buffer(b.program.iterator({ destroyOnReturn: false }))
  await Promise.all([write(a.program, request, random), write(b.program, response, random)])
  await expect.poll(() => Buffer.concat(received).length).toBe(response.length)
  a.program.end()
  await b.end.peerEnded
  b.local.end()
  isOver = true
  expect([(await atB).equals(request), Buffer.concat(received).equals(response)]).toEqual([true, true])
  expect(links).toBeGreaterThan(3)
})

test('takes nothing from its connection while it has no link', async () => {
  const { program } = side()
  program.write(Buffer.alloc(1024 ** 2))
  program.write(Buffer.alloc(1024 ** 2))
  await tick()
  expect(program.writableNeedDrain).toBe(true)
})

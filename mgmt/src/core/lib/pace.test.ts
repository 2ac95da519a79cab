import { duplexPair } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { setImmediate as tick } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { joinStreams } from './join-streams.ts'
import { createPace, paced } from './pace.ts'

const never = new AbortController().signal

test('streams share one limit, and lose no bytes at their end', async () => {
  const begin = performance.now()
  const pace = createPace(() => 1_000_000, never)
  const send = async () => {
    const [[client, a], [b, server]] = [duplexPair(), duplexPair()]
    joinStreams(a, b, paced(pace))
    a.once('end', () => a.destroy())
    for (let count = 0; count < 10; count++) client.write(Buffer.alloc(15_000))
    client.end()
    return (await buffer(server)).length
  }
  expect(await Promise.all([send(), send()])).toEqual([150_000, 150_000])
  expect(performance.now() - begin).toBeGreaterThan(295)
})

test.each(['lifted', 'raised', 'aborted'])('bytes wait until the limit is %s', async how => {
  let [limit, isSent] = [1, false]
  const ending = new AbortController()
  const sent = createPace(() => limit, ending.signal)(1_000_000).then(() => (isSent = true))
  await tick()
  expect(isSent).toBe(false)
  if (how === 'aborted') ending.abort()
  else limit = how === 'lifted' ? 0 : 1e9
  await sent
})

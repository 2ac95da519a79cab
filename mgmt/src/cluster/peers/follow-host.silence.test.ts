import { PassThrough, Readable } from 'node:stream'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { testWorkers } from '../../testing/core.ts'
import type { PeerClient } from './client.ts'
import { followHost } from './follow-host.ts'

let workers: ReturnType<typeof testWorkers>
let events: PassThrough
let lost: string[]

beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] })
  workers = testWorkers()
  events = new PassThrough()
  lost = []
  const request = async (_: string, { path }: { path: string }) =>
    Object.assign(path === '/api/v1/events' ? events : Readable.from(['{"items":[]}']), { statusCode: 200 })
  const contacts = { of: () => ({ responds: true, since: null }), lost: (hostId: string) => lost.push(hostId) }
  const peers = { request, contacts } as unknown as PeerClient
  await followHost('bravo', { peers, publish: () => {}, log: { warn: () => {} }, workers }).ready
})
afterEach(() => {
  void workers.close()
  events.end()
  vi.useRealTimers()
})

it('loses a host whose events stay silent', async () => {
  await vi.advanceTimersByTimeAsync(10_000)
  expect(lost).toEqual(['bravo'])
})

it('does not blame the other host for a pause of its own', async () => {
  // After a pause, timers that are due fire before what has arrived in the meantime is read.
  vi.advanceTimersToNextTimer()
  events.write(': heartbeat\n\n')
  await new Promise(resolve => setImmediate(resolve))
  await vi.advanceTimersByTimeAsync(3_000)
  expect(lost).toEqual([])
})

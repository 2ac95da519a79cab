import { Readable } from 'node:stream'
import { afterEach, expect, it, vi } from 'vitest'
import { testWorkers } from '../../testing/core.ts'
import type { Members } from '../membership/members.ts'
import type { PeerClient } from './client.ts'
import { createContacts } from './contacts.ts'
import { watchMembers } from './heartbeat.ts'

afterEach(() => vi.useRealTimers())

it('detects a member that accepts connections and does not respond, also without requests', async () => {
  vi.useFakeTimers()
  const workers = testWorkers()
  const [asked, lost]: string[][] = [[], []]
  const request = (hostId: string, { signal }: { signal?: AbortSignal }) => {
    asked?.push(hostId)
    if (hostId === 'bravo') return Promise.resolve(Readable.from([]))
    return new Promise((_resolve, reject) => signal?.addEventListener('abort', () => reject(new Error('late'))))
  }
  const contacts = { of: () => ({ responds: true, since: null }), lost: (hostId: string) => lost?.push(hostId) }
  watchMembers({
    // Only the part of them that it uses.
    members: { all: () => ['alpha', 'bravo', 'charlie'].map(id => ({ id })) } as unknown as Members,
    client: { request, contacts } as unknown as PeerClient,
    isOther: hostId => hostId !== 'alpha',
    workers,
  })
  await vi.advanceTimersByTimeAsync(10_000)
  expect([asked, lost]).toEqual([['bravo', 'charlie'], []])
  await vi.advanceTimersByTimeAsync(10_000)
  expect(lost).toEqual(['charlie'])
  await workers.close()
  asked?.splice(0)
  await vi.advanceTimersByTimeAsync(60_000)
  expect(asked).toEqual([])
})

it('keeps a member that is back before a request from the time of its outage has timed out', async () => {
  vi.useFakeTimers()
  const workers = testWorkers()
  const contacts = createContacts(async () => {}, workers.signal)
  const request = (_: string, { signal }: { signal?: AbortSignal }) =>
    new Promise((_resolve, reject) => signal?.addEventListener('abort', () => reject(new Error('late'))))
  watchMembers({
    members: { all: () => [{ id: 'bravo' }] } as unknown as Members,
    client: { request, contacts } as unknown as PeerClient,
    isOther: () => true,
    workers,
  })
  await vi.advanceTimersByTimeAsync(13_000)
  contacts.lost('bravo', contacts.of('bravo'))
  contacts.heard('bravo')
  await vi.advanceTimersByTimeAsync(10_000)
  expect(contacts.of('bravo').responds).toBe(true)
  // The next request began after its return.
  await vi.advanceTimersByTimeAsync(10_000)
  expect(contacts.of('bravo').responds).toBe(false)
  await workers.close()
})

import { pino } from 'pino'
import { afterEach, expect, it, onTestFinished, vi } from 'vitest'
import { ALL_RECORDS } from '../kinds/keys.ts'
import { newId } from '../lib/id.ts'
import { inScope, type Scope } from '../loss/check-loss.ts'
import { openSqliteStore } from '../store/sqlite.ts'
import { CompactedError } from '../store/store.ts'
import { createRefusals } from './refusals.ts'
import { ShareError } from './share.rules.ts'
import { WRITE_WINDOW_MS } from './writes.rules.ts'
import { shareWrites } from './writes.ts'

const MIB = 1024 ** 2

afterEach(() => void vi.useRealTimers())

function host(storedBytes = 256 * MIB) {
  const inner = openSqliteStore(':memory:')
  const closing = new AbortController()
  onTestFinished(async () => {
    closing.abort()
    await inner.close()
  })
  const disk = { capacityBytes: 4096 * MIB, availableBytes: 2048 * MIB }
  const { store, admitTask } = shareWrites(inner, {
    fullness: () => 0,
    space: async () => disk,
    refusals: createRefusals(),
    signal: closing.signal,
    log: pino({ level: 'silent' }),
    storedBytes,
  })
  const writerOf = (name: string, isRelief = false) => {
    const consumer = { user: name, projectIds: [name], isAdministrator: name.startsWith('admin') }
    return { name, consumer, isRelief, largestBytes: 0 }
  }
  /** Resolves with the status that the caller gets. */
  const put = (name: string, key: string, value: unknown, how: { task?: string; isRelief?: boolean } = {}) =>
    inScope({ ...how, writer: writerOf(name, how.isRelief) } as unknown as Scope, () =>
      store.commit([{ op: 'put', key: `${ALL_RECORDS}${key}`, value }]).then(
        // So that the sizes have followed.
        () => new Promise(resolve => setImmediate(resolve, 200)),
        error => error.status,
      ),
    )
  return { store, disk, put, admitTask: (name: string) => admitTask(writerOf(name)) }
}

const ONE_MIB = 'x'.repeat(MIB)

it.each([
  ['acme', 8],
  ['admin', 32],
])('lets %s write %i MiB in a minute, also in parallel', async (name, mebibytes) => {
  vi.useFakeTimers({ toFake: ['setTimeout'] })
  const { put } = host()
  const statuses = await Promise.all(Array.from({ length: 40 }, () => put(name, 'large', ONE_MIB)))
  expect(statuses.filter(status => status === 200)).toHaveLength(mebibytes)
  expect(await put('admin-2', 'large', ONE_MIB)).toBe(200)
  expect(await put(name, 'large', ONE_MIB, { isRelief: true })).toBe(200)
  vi.advanceTimersByTime(WRITE_WINDOW_MS)
  expect(await put(name, 'large', ONE_MIB)).toBe(200)
})

it('lets a task finish, and refuses the next one', async () => {
  const { put, admitTask } = host()
  for (let count = 0; count < 10; count++) expect(await put('acme', 'large', ONE_MIB, { task: 'Clone' })).toBe(200)
  await expect(admitTask('acme')).rejects.toMatchObject({ status: 429 })
  await admitTask('zenith')
})

it('gives each project a share of what is stored, in which the snapshots of its VMs count', async () => {
  const { store, put } = host(4 * MIB)
  const [vmId, snapshotId] = [newId(), newId()]
  const snapshot = { config: { vmId, vm: ONE_MIB } }
  const vm = (projectId: string, text = '') => ({ projectId, config: { userData: `${ONE_MIB}${text}` } })
  expect(await put('acme', `vms/${vmId}`, vm('acme'))).toBe(200)
  expect(await put('acme', `snapshots/${snapshotId}`, snapshot, { task: 'Snapshot' })).toBe(200)

  expect(await put('acme', `snapshots/${newId()}`, snapshot, { task: 'Snapshot' })).toBe(409)
  expect(await put('acme', `vms/${newId()}`, vm('acme'))).toBe(409)
  expect(await put('acme', `vms/${vmId}`, vm('acme', 'x'.repeat(1000)))).toBe(409)
  expect(await put('acme', `vms/${vmId}`, vm('acme', 'renamed'))).toBe(200)
  expect(await put('zenith', `folders/${newId()}`, { projectId: 'zenith', config: 'x'.repeat(1000) })).toBe(200)

  await store.commit([{ op: 'delete', key: `${ALL_RECORDS}snapshots/${snapshotId}` }])
  await expect.poll(() => put('acme', `vms/${newId()}`, vm('acme'))).toBe(200)
})

it('keeps the end of the state partition for administrators', async () => {
  const { disk, put, admitTask } = host()
  disk.availableBytes = 200 * MIB
  expect(await put('acme', 'small', 1)).toBe(507)
  await expect(admitTask('acme')).rejects.toMatchObject({ status: 507 })
  expect([await put('acme', 'small', 1, { isRelief: true }), await put('admin', 'small', 1)]).toEqual([200, 200])
})

it('limits the history of a standalone host by its size', async () => {
  const { store } = host()
  for (let count = 0; count < 40; count++) await store.commit([{ op: 'put', key: '/large', value: ONE_MIB }])
  const first = (from: number) => store.watch('/', from, new AbortController().signal)[Symbol.asyncIterator]().next()
  await expect(first(40 - 32)).rejects.toThrow(CompactedError)
  expect((await first(40 - 16)).value).toMatchObject({ revision: 25 })
})

it('reports repeated refusals until they have stopped for ten minutes', () => {
  let now = 0
  const { note, reached } = createRefusals(() => now)
  const refusal = new ShareError('consoles', 'unavailable', 'Too many.')
  for (let count = 0; count < 10; count++) {
    note(refusal, count < 9 ? 'rare' : 'another')
    note(refusal, 'ana')
    note(new Error('other'), 'al')
  }
  expect(reached()).toEqual([{ limit: 'consoles', users: ['ana'] }])
  now = 600_001
  expect(reached()).toEqual([])
})

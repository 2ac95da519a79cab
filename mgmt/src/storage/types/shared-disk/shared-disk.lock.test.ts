import { expect, test } from 'vitest'
import { openSqliteStore } from '../../../core/store/sqlite.ts'
import { groupLock, type LockOptions, VOID_AFTER_MS } from './shared-disk.lock.ts'

/** Two hosts of a cluster. */
function cluster() {
  const store = openSqliteStore(':memory:')
  const members = new Set(['alpha', 'bravo'])
  const working = new Set<string>()
  const lockOf = (hostId: string, change: Partial<LockOptions> = {}) =>
    groupLock({
      store,
      hostId,
      poolId: 'san',
      nameOf: id => id,
      waitMs: 300,
      isMember: async id => members.has(id),
      isFenced: async () => false,
      isAtWork: async () => working.has(hostId),
      ...change,
    })
  return { store, members, working, lockOf }
}
const nothing = async () => {}

test('hosts change the group one after another', async () => {
  const { lockOf } = cluster()
  const locks = ['alpha', 'bravo'].map(id => lockOf(id, { waitMs: 60_000 }))
  let atOnce = 0
  const work = async () => {
    expect(++atOnce).toBe(1)
    await new Promise(resolve => setImmediate(resolve))
    atOnce--
  }
  await Promise.all([0, 1, 0, 1, 0].map(index => locks[index]?.hold(work)))
})

test('a host that was cut off during a change holds the lock until it is back, or removed', async () => {
  const { store, members, lockOf } = cluster()
  const cutOff = { ...store, commit: store.commit }
  await lockOf('alpha', { store: cutOff }).hold(async () => {
    cutOff.commit = () => Promise.reject(new Error('no majority'))
  })
  await expect(lockOf('bravo').hold(nothing)).rejects.toThrow('"alpha" holds the lock on this disk')
  members.delete('alpha')
  await lockOf('bravo').hold(nothing)
})

test('a change that may still reach the disk keeps the lock, also after a restart of the service', async () => {
  const { working, lockOf } = cluster()
  working.add('alpha')
  await lockOf('alpha').hold(nothing)
  await expect(lockOf('alpha').hold(nothing)).rejects.toThrow('An earlier operation on this disk has not finished')
  await expect(lockOf('bravo').hold(nothing)).rejects.toThrow('"alpha"')
  working.clear()
  await lockOf('alpha').tidy()
  await lockOf('bravo').hold(nothing)
})

test('a failed change releases it', async () => {
  const { lockOf } = cluster()
  await expect(lockOf('alpha').hold(() => Promise.reject(new Error('full')))).rejects.toThrow('full')
  await lockOf('bravo').hold(nothing)
})

test('the lock of a fenced host is void once its last write has ended, and that of another host is not', async () => {
  const { working, lockOf } = cluster()
  let [time, isFenced] = [0, true]
  const alpha = lockOf('alpha', { now: () => time })
  const bravo = lockOf('bravo', { now: () => time, isFenced: async () => isFenced, waitMs: 0 })
  const failWithLock = () => {
    working.clear()
    return alpha.hold(async deadline => {
      expect(deadline - time).toBeLessThan(VOID_AFTER_MS / 2)
      working.add('alpha')
    })
  }
  await failWithLock()
  await bravo.tidy()
  time += VOID_AFTER_MS - 1
  await expect(bravo.hold(nothing)).rejects.toThrow('was fenced, so the lock expires')
  // The time counts for each lock separately.
  await failWithLock()
  time += 1
  expect(await bravo.isHeldElsewhere()).toBe(true)

  time += VOID_AFTER_MS
  isFenced = false
  await expect(bravo.hold(nothing)).rejects.toThrow('remove it from the cluster')
  isFenced = true
  await bravo.hold(nothing)
})

test('a change does not wait for a lock that a fenced host has abandoned', async () => {
  const { working, lockOf } = cluster()
  const waitMs = VOID_AFTER_MS / 2
  let time = 0
  const bravo = lockOf('bravo', { now: () => time, isFenced: async () => true, waitMs })
  working.add('alpha')
  await lockOf('alpha').hold(nothing)
  await bravo.tidy()
  time += waitMs + 1
  await expect(bravo.hold(nothing)).rejects.toThrow('was fenced')
})

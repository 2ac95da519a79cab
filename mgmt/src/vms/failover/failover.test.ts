import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import type { Condition } from '../../core/store/store.ts'
import { deathAt } from '../../testing/death.ts'
import { recordKey } from '../../testing/keys.ts'
import { type TwoHosts, twoHosts } from '../../testing/two-hosts.ts'
import { migrationStore } from '../migration/migration.store.ts'

const LEASE = recordKey('settings', 'test-lease')

/** A VM that runs on the first host, which then fails: its service does nothing more. */
async function failed({ a, store, poolId }: TwoHosts) {
  const id = await a.make({ start: true, disks: [{ sizeGiB: 1, poolId }] })
  await store.commit([{ op: 'put', key: LEASE, value: {} }])
  const fence: Condition = { key: LEASE, revision: (await store.get(LEASE))?.revision ?? 0 }
  return { id, fence, host: { id: a.core.hostId, name: 'alpha' } }
}

test('one host gets a VM, however many try, and none when the failed host is back', async () => {
  const hosts = await twoHosts('old', deathAt())
  await using a = hosts.a
  await using b = hosts.b
  const { id, fence, host } = await failed(hosts)
  const { failover } = a.service
  expect(failover.stillOn(host.id, [id])).toEqual([{ id, name: 'web-1' }])
  await hosts.store.commit([{ op: 'put', key: LEASE, value: { isBack: true } }])
  await expect(failover.takeOver(id, host, fence)).rejects.toMatchObject({ code: 'illegal_state' })
  const now = { key: LEASE, revision: (await hosts.store.get(LEASE))?.revision ?? 0 }
  const attempts = await Promise.allSettled([1, 2, 3].map(() => failover.takeOver(id, host, now)))
  expect(attempts.filter(each => each.status === 'fulfilled' && each.value === 'bravo')).toHaveLength(1)
  await expect.poll(async () => (await b.driver.get(id))?.power).toBe('running')
  expect(await failover.takeOver(id, host, now)).toBeUndefined()
  // The first host still runs it, as if it had only been cut off.
  expect((await a.driver.get(id))?.power).toBe('running')
  await failover.resume([id])
  expect(await a.driver.get(id)).toBeUndefined()
  expect((await b.driver.get(id))?.power).toBe('running')
})

test('a VM that was moving while it ran is not started a second time', async () => {
  const hosts = await twoHosts('old', deathAt())
  await using a = hosts.a
  await using _ = hosts.b
  const { id, fence, host } = await failed(hosts)
  // The record is that of a host that has failed just then, so nobody else works on it.
  const own = { hostId: newId(), sourceName: 'alpha', hostState: {} }
  await migrationStore(hosts).put(id, { phase: 'resuming', ...own })
  await expect(a.service.failover.takeOver(id, host, fence)).rejects.toThrow('It may be running there')
})

test('the next host gets the firmware as it was last kept', async () => {
  const hosts = await twoHosts('old', deathAt())
  await using a = hosts.a
  await using b = hosts.b
  const { id, fence, host } = await failed(hosts)
  const { failover } = a.service
  const key = recordKey('settings', `failover-state-${id}`)
  const kept = { variables: gzipSync('variables').toString('base64') }
  await failover.keepStates([id])
  expect((await hosts.store.get(key))?.value).toEqual(kept)
  await failover.takeOver(id, host, fence)
  expect(await migrationStore(hosts).get(id)).toMatchObject({ afterFailure: true, hostState: kept })
  await expect.poll(async () => (await b.driver.get(id))?.power).toBe('running')
})

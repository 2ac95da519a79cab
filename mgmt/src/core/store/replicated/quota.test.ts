import { statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { pino } from 'pino'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { type Endpoint, toBase64 } from '../../../system/etcd/client.ts'
import { etcdMembers } from '../../../testing/etcd.ts'
import { inScope, type Scope } from '../../loss/check-loss.ts'
import { createRefusals } from '../../shares/refusals.ts'
import { shareWrites } from '../../shares/writes.ts'
import type { Store } from '../store.ts'
import { fillCluster } from './fill.ts'
import { openReplicatedStore } from './open.ts'

const log = pino({ level: process.env.LOG ?? 'silent' })
const MIB = 1024 ** 2
/** The size of the largest security group. */
const LARGEST = 'x'.repeat(461_000)
const edit = (store: Store, value: string, key = '/large') => store.commit([{ op: 'put', key, value }])

async function clusterWith(limitBytes: number, voters = 1) {
  const cluster = await etcdMembers(voters, { limitBytes })
  onTestFinished(() => cluster.destroy())
  await cluster.start()
  const endpoint = cluster.endpoints[0] as Endpoint
  await fillCluster(endpoint, undefined, { entries: [], revision: 0 })
  return {
    ...cluster,
    /** Only the service of a voter maintains its member. */
    open(hostId: string) {
      const endpoints = cluster.endpoints.toSorted((a, b) => Number(b.hostId === hostId) - Number(a.hostId === hostId))
      const store = openReplicatedStore({ path: join(cluster.directory, `${hostId}.db`), hostId, endpoints, log })
      onTestFinished(() => store.close())
      return store
    },
    /** Writes a key directly, as the guard does with its lease. Returns the errors of that during `work`. */
    async failedRenewals(work: () => Promise<unknown>) {
      const failures: string[] = []
      const renew = () =>
        cluster.client
          .call(endpoint, 'kv/put', { key: toBase64('lease'), value: toBase64('1') }, z.unknown())
          .catch(error => failures.push(String(error)))
      let isOver = false
      const working = work().finally(() => {
        isOver = true
      })
      while (!isOver) await Promise.all([renew(), Promise.race([delay(50), working])])
      await working
      await renew()
      return failures
    },
  }
}

it('drops the history of the largest edits long before the quota, in etcd and in the copies', async () => {
  const cluster = await clusterWith(32 * MIB, 3)
  const stores = cluster.endpoints.map(({ hostId }) => cluster.open(hostId))
  const failures = await cluster.failedRenewals(async () => {
    for (let count = 0; count < 160; count++) await edit(stores[0] as Store, `${count}${LARGEST}`)
  })
  expect(failures).toEqual([])
  for (const store of stores)
    await expect.poll(async () => (await store.get('/large'))?.value === `159${LARGEST}`).toBe(true)
  for (const { hostId } of cluster.endpoints)
    expect(statSync(join(cluster.directory, `${hostId}.db`)).size).toBeLessThan(40 * MIB)
})

it('keeps a reserve for leases while no voter maintains it, and accepts changes again when one does', async () => {
  const cluster = await clusterWith(32 * MIB)
  const inner = cluster.open('other')
  const space = async () => ({ capacityBytes: 1, availableBytes: 1 })
  const { signal } = new AbortController()
  const { store } = shareWrites(inner, { fullness: inner.fullness, space, refusals: createRefusals(), signal, log })
  const request = (name: string, isAdministrator: boolean, value: string) => {
    const writer = { name, consumer: { user: name, projectIds: [], isAdministrator }, isRelief: false, largestBytes: 0 }
    return inScope({ writer } as unknown as Scope, () => edit(store, value, `/${name}`))
  }
  /** Four callers, whose shares together are larger than the quota. */
  const untilRefused = (isAdministrator: boolean) =>
    Promise.all(
      ['a', 'b', 'c', 'd'].map(async name => {
        const loop = async () => {
          for (let count = 0; count < 100; count++) await request(name, isAdministrator, LARGEST)
        }
        await expect(loop()).rejects.toMatchObject({ status: 429, message: expect.stringContaining('nearly full') })
      }),
    )
  await edit(store, '')
  // The quota is read beside the first commit.
  await expect.poll(inner.fullness).toBeGreaterThan(1 / 32 / 256)

  expect(await cluster.failedRenewals(() => untilRefused(false))).toEqual([])
  expect(await request('admin', true, 'small')).toMatchObject({ ok: true })
  expect(await cluster.failedRenewals(() => untilRefused(true))).toEqual([])
  expect(await edit(store, 'a failover')).toMatchObject({ ok: true })

  cluster.open(cluster.endpoints[0]?.hostId ?? '')
  // etcd reports the space that a compaction freed only after a later write, such as a renewal.
  const untilAccepted = () => expect.poll(() => request('e', false, LARGEST).catch(String)).toMatchObject({ ok: true })
  expect(await cluster.failedRenewals(untilAccepted)).toEqual([])
})

it('accepts changes again after a full database was cleaned up', async () => {
  const cluster = await clusterWith(4 * MIB)
  const store = cluster.open('other')
  const fill = async () => {
    for (let count = 0; count < 100; count++) await edit(store, LARGEST)
  }
  await expect(fill()).rejects.toMatchObject({ code: 'unavailable', message: /full/ })
  await expect.poll(store.writable).toMatch(/full/)
  cluster.open(cluster.endpoints[0]?.hostId ?? '')
  await expect.poll(store.writable).toBe(true)
  expect(await edit(store, 'small')).toMatchObject({ ok: true })
})

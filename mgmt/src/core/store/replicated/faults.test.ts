import { join } from 'node:path'
import Database from 'better-sqlite3'
import { pino } from 'pino'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { memberStatus } from '../../../system/etcd/members.ts'
import { clusterTools, etcdMembers } from '../../../testing/etcd.ts'
import { CopyBehindError } from '../store.ts'
import { fillCluster } from './fill.ts'
import { openReplicatedStore } from './open.ts'
import type { ReplicatedStore } from './replicated.ts'

const log = pino({ level: process.env.LOG ?? 'silent' })
const put = (key: string, value: unknown) => ({ op: 'put' as const, key, value })
const soon = { timeout: 30_000, interval: 50 }

beforeAll(async () => void (await clusterTools()), 300_000)

describe('three hosts with certificates', () => {
  let cluster: Awaited<ReturnType<typeof etcdMembers>>
  let stores: ReplicatedStore[]
  const [one, two, three] = [0, 1, 2].map(index => () => {
    const [store, member] = [stores[index], cluster.members[index]]
    if (store === undefined || member === undefined) throw new Error('no such host')
    return { store, member }
  }) as [() => Host, () => Host, () => Host]
  type Host = { store: ReplicatedStore; member: (typeof cluster.members)[number] }

  /** Every member follows a leader, and every host knows it: one of them may fail again. */
  const recovered = async () => {
    const hasLeader = async ({ endpoint }: Host['member']) => (await memberStatus(cluster.client, endpoint)).hasLeader
    await expect.poll(() => Promise.all(cluster.members.map(hasLeader)), soon).toEqual([true, true, true])
    await expect.poll(() => stores.map(store => store.writable()), soon).toEqual([true, true, true])
  }

  beforeAll(async () => {
    cluster = await etcdMembers(3, { secure: true })
    await cluster.start()
    const { endpoints, directory, tls } = cluster
    const [first] = endpoints
    if (first === undefined) throw new Error('no member')
    await fillCluster(first, tls?.(first.hostId), { entries: [], revision: 0 })
    stores = endpoints.map(({ hostId }, index) =>
      openReplicatedStore({
        path: join(directory, `${hostId}.db`),
        hostId,
        // Each its own member first.
        endpoints: [...endpoints.slice(index), ...endpoints.slice(0, index)],
        tls: tls?.(hostId),
        log,
      }),
    )
  }, 60_000)
  afterAll(async () => {
    await Promise.all(stores.map(store => store.close()))
    await cluster.destroy()
  }, 60_000)

  it('lose no acknowledged commit and repeat none while voters are killed', async () => {
    const acknowledged = new Set<string>()
    let isOver = false
    const write = async (store: ReplicatedStore, host: number) => {
      for (let count = 0; !isOver; count++) {
        const key = `/kill/${host}/${count}`
        // Without a condition, a commit that was sent again would simply be done again.
        const result = await store.commit([put(key, count)])
        if (result.ok) acknowledged.add(key)
      }
    }
    const writers = stores.map(write)
    for (let round = 0; round < 2; round++) {
      const begin = acknowledged.size
      await expect.poll(() => acknowledged.size, soon).toBeGreaterThan(begin + 5)
      const statuses = await Promise.all(cluster.endpoints.map(endpoint => memberStatus(cluster.client, endpoint)))
      const leader = cluster.members[statuses.findIndex(({ isLeader }) => isLeader)]
      await leader?.kill()
      const before = acknowledged.size
      await expect.poll(() => acknowledged.size, soon).toBeGreaterThan(before + 5)
      await leader?.runner.start(leader.settings, {})
      await recovered()
    }
    isOver = true
    await Promise.all(writers)
    for (const { store } of [one(), two(), three()]) {
      await store.synced(AbortSignal.timeout(60_000))
      const { entries } = await store.list('/kill/')
      expect(new Set(entries.map(({ key }) => key))).toEqual(acknowledged)
      for (const { revision, createRevision } of entries) expect(revision).toBe(createRevision)
    }
  })

  it('read without a majority, refuse changes at once with the reason, and continue when it returns', async () => {
    const { store } = one()
    await store.commit([put('/kept', 1)])
    await Promise.all([two().member.kill(), three().member.kill()])
    await expect.poll(store.writable, soon).toMatch(/majority/)
    const begin = performance.now()
    await expect(store.commit([put('/kept', 2)])).rejects.toMatchObject({ code: 'unavailable', message: /majority/ })
    expect(performance.now() - begin).toBeLessThan(5_000)
    expect((await store.get('/kept'))?.value).toBe(1)
    for (const { member } of [two(), three()]) await member.runner.start(member.settings, {})
    await recovered()
    expect(await store.commit([put('/kept', 3)])).toMatchObject({ ok: true })
  })

  it('continue with another member when their own does not respond', async () => {
    const { store, member } = two()
    process.kill(member.runner.pid ?? 0, 'SIGSTOP')
    try {
      expect(await store.commit([put('/around', 1)])).toMatchObject({ ok: true })
      expect((await store.get('/around'))?.value).toBe(1)
    } finally {
      process.kill(member.runner.pid ?? 0, 'SIGCONT')
    }
    await recovered()
  })

  it('tell a commit that only the own copy lacks from one with an unknown outcome', async () => {
    const { store, member } = one()
    const copy = new Database(join(cluster.directory, `${member.settings.hostId}.db`))
    onTestFinished(() => void copy.close())
    copy.exec("CREATE TRIGGER is_full BEFORE INSERT ON kv BEGIN SELECT RAISE(ABORT, 'disk is full'); END")
    await expect(store.commit([put('/behind', 1)])).rejects.toBeInstanceOf(CopyBehindError)
    expect([await store.get('/behind'), (await three().store.get('/behind'))?.value]).toEqual([undefined, 1])
    copy.exec('DROP TRIGGER is_full')
    await expect.poll(() => store.get('/behind'), soon).toMatchObject({ value: 1 })
  })
})

import { pino } from 'pino'
import { describe, expect, it, onTestFinished } from 'vitest'
import { FLOOR_LEVEL, SUPPORTED_LEVEL } from '../../core/level/level.rules.ts'
import { newId } from '../../core/lib/id.ts'
import { openSqliteStore } from '../../core/store/sqlite.ts'
import type { Store } from '../../core/store/store.ts'
import { type MemberRecord, memberStore } from '../membership/member.store.ts'
import { CLUSTER_PORTS } from '../tcp-ports.ts'
import { whyNotAtLevel } from './level.rules.ts'
import { confirmedStore, levelStore, NO_RECORD } from './level.store.ts'
import { openLevels } from './levels.ts'

const log = pino({ level: 'silent' })
const MINUTE = 60_000

function newStore(): Store {
  const store = openSqliteStore(':memory:')
  onTestFinished(() => store.close())
  return store
}

/** A host's service; `start` again is a restart with the same stores. */
function hostOn(name: string, hostStore: Store, cluster?: Store) {
  const id = newId()
  const local = { current: cluster, hasQuorum: true, writable: (): true | string => local.hasQuorum || 'no quorum' }
  const start = async () => {
    const ending = new AbortController()
    onTestFinished(() => ending.abort())
    const stores = { store: cluster ?? hostStore, hostStore }
    return await openLevels({
      ...stores,
      hostId: id,
      local,
      hostName: () => name,
      onChange() {},
      log,
      signal: ending.signal,
    })
  }
  return { id, local, start }
}

async function addMember(cluster: Store, id: string, name: string, more: Partial<MemberRecord> = {}) {
  const members = memberStore(cluster)
  const place = { addresses: [], port: 443, ports: CLUSTER_PORTS }
  const role = { state: 'active' as const, voter: true, joinedAt: new Date().toISOString() }
  const record = { format: 1 as const, name, version: '2', level: SUPPORTED_LEVEL, ...place, ...role, ...more }
  await members.put(id, record, (await members.get(id))?.revision ?? 0)
}

/** Two updated hosts in a cluster of level 1. */
async function updatedCluster() {
  const cluster = newStore()
  const [alpha, bravo] = [hostOn('alpha', newStore(), cluster), hostOn('bravo', newStore(), cluster)]
  await addMember(cluster, alpha.id, 'alpha')
  await addMember(cluster, bravo.id, 'bravo')
  return { cluster, alpha, bravo, stored: async () => (await levelStore(cluster).get())?.value.level ?? 1 }
}

describe('a standalone host', () => {
  it('starts at its own level when it is new, and remembers which level it has used', async () => {
    const host = hostOn('alpha', newStore())
    const levels = await host.start()
    expect(levels.current()).toBe(SUPPORTED_LEVEL)
    expect(levels.confirmed.get()).toBe(SUPPORTED_LEVEL)
    expect(levels.used()).toBe(FLOOR_LEVEL)
    levels.require(SUPPORTED_LEVEL, 'A router')
    await expect.poll(async () => (await host.start()).used()).toBe(SUPPORTED_LEVEL)
  })

  it('stays at level 1 after an update, until that is confirmed', async () => {
    const store = newStore()
    await store.commit([{ op: 'put', key: '/limiquantix/v1/settings/administrator', value: {} }])
    const host = hostOn('alpha', store)
    const levels = await host.start()
    await levels.reconcile()
    expect(() => levels.require(2, 'A router')).toThrow(
      'A router requires feature level 2, and the current level is 1. Confirm the update of alpha first.',
    )
    await levels.confirmed.raise()
    expect(levels.current()).toBe(SUPPORTED_LEVEL)
    expect((await host.start()).current()).toBe(SUPPORTED_LEVEL)
  })

  it('is limited to the level of a cluster while it joins', async () => {
    const levels = await hostOn('alpha', newStore()).start()
    const joining = levels.limitedTo(FLOOR_LEVEL, async () => levels.require(SUPPORTED_LEVEL, 'A router'))
    await expect(joining).rejects.toThrow(`level is ${FLOOR_LEVEL}`)
    expect(levels.current()).toBe(SUPPORTED_LEVEL)
    expect(levels.used()).toBe(FLOOR_LEVEL)
  })
})

describe('the level of a cluster', () => {
  it('names the host to update, and rises only when all have confirmed', async () => {
    const { cluster, alpha, bravo, stored } = await updatedCluster()
    await addMember(cluster, bravo.id, 'bravo', { level: 1 })
    const first = await alpha.start()
    await first.confirmed.raise()
    expect(() => first.require(2, 'A router')).toThrow('Update bravo first.')
    await addMember(cluster, bravo.id, 'bravo')
    await first.reconcile()
    expect(await stored()).toBe(1)
    await (await bravo.start()).confirmed.raise()
    expect(await stored()).toBe(SUPPORTED_LEVEL)
    await expect
      .poll(() => first.view())
      .toEqual({ current: SUPPORTED_LEVEL, supported: SUPPORTED_LEVEL, obstacles: [] })
  })

  it('keeps the previous level and its features while a host runs the previous release', async () => {
    const previous = SUPPORTED_LEVEL - 1
    const cluster = newStore()
    await levelStore(cluster).put({ ...NO_RECORD, level: previous })
    const hostStore = newStore()
    await confirmedStore(hostStore).put({ format: 1, level: previous })
    const alpha = hostOn('alpha', hostStore, cluster)
    await addMember(cluster, alpha.id, 'alpha', { confirmedLevel: previous })
    await addMember(cluster, newId(), 'bravo', { level: previous, confirmedLevel: previous })
    const levels = await alpha.start()
    await levels.reconcile()
    expect(levels.confirmed.get(), 'it can still roll back').toBe(previous)
    await levels.confirmed.raise()
    expect(levels.view()).toMatchObject({ current: previous, obstacles: [{ name: 'bravo', needs: 'update' }] })
    expect(() => levels.require(previous, 'An older feature')).not.toThrow()
    expect(() => levels.require(SUPPORTED_LEVEL, 'A new feature')).toThrow('Update bravo first.')
  })

  it('rises after a confirmation without quorum and a crash, and the host is bound at once', async () => {
    const { alpha, bravo, stored } = await updatedCluster()
    await (await alpha.start()).confirmed.raise()
    bravo.local.hasQuorum = false
    await (await bravo.start()).confirmed.raise()
    const restarted = await bravo.start()
    expect(await stored()).toBe(1)
    expect(restarted.confirmed.get()).toBe(SUPPORTED_LEVEL)
    bravo.local.hasQuorum = true
    await restarted.reconcile()
    expect(await stored()).toBe(SUPPORTED_LEVEL)
  })

  it('rises when the last outdated host is removed', async () => {
    const { cluster, alpha, bravo, stored } = await updatedCluster()
    const levels = await alpha.start()
    await levels.confirmed.raise()
    await memberStore(cluster).remove(bravo.id)
    await levels.reconcile()
    expect(await stored()).toBe(SUPPORTED_LEVEL)
  })

  it('does not rise from an incomplete copy', async () => {
    const cluster = newStore()
    await (await hostOn('alpha', newStore(), cluster).start()).confirmed.raise()
    expect(await levelStore(cluster).get()).toBeUndefined()
  })

  it.each([
    ['waits for an admitted host', MINUTE, 1],
    ['does not wait for a join that has timed out', -1, SUPPORTED_LEVEL],
  ])('%s', async (_, forMs, expected) => {
    const { alpha, bravo, stored } = await updatedCluster()
    const levels = await alpha.start()
    await levels.holdFor({ id: newId(), name: 'charlie' }, 1, forMs)
    await levels.confirmed.raise()
    await (await bravo.start()).confirmed.raise()
    expect(await stored()).toBe(expected)
  })

  it('never both admits a host at level 1 and rises', async () => {
    const { alpha, bravo, stored } = await updatedCluster()
    const [first, second] = [await alpha.start(), await bravo.start()]
    await first.confirmed.raise()
    const admit = () => first.holdFor({ id: newId(), name: 'charlie' }, 1, MINUTE)
    const [admission] = await Promise.allSettled([admit(), second.confirmed.raise()])
    expect(await stored()).toBe(admission.status === 'fulfilled' ? 1 : SUPPORTED_LEVEL)
  })

  it('admits no host that was checked against the previous level', async () => {
    const { alpha, bravo } = await updatedCluster()
    const levels = await alpha.start()
    await levels.confirmed.raise()
    await (await bravo.start()).confirmed.raise()
    await expect(levels.holdFor({ id: newId(), name: 'charlie' }, 1, MINUTE)).rejects.toThrow(
      `reached feature level ${SUPPORTED_LEVEL}`,
    )
  })

  it('does not fall, and names a host that was booted with an older version', async () => {
    const { cluster, alpha, bravo } = await updatedCluster()
    await (await alpha.start()).confirmed.raise()
    await (await bravo.start()).confirmed.raise()
    await addMember(cluster, bravo.id, 'bravo', { level: 1 })
    const levels = await alpha.start()
    await levels.reconcile()
    expect(levels.current()).toBe(SUPPORTED_LEVEL)
    expect(levels.notice()).toContain('version on bravo')
  })
})

it.each([
  [5, { supported: 4, confirmed: 4, used: 4 }, ['Update bravo first']],
  [5, { supported: 5, confirmed: 4, used: 4 }, ['Confirm the update of bravo first']],
  [5, { supported: 5, confirmed: 5, used: 5 }, []],
  [4, { supported: 5, confirmed: 5, used: 4 }, []],
  [4, { supported: 5, confirmed: 5, used: 5 }, ['bravo has used features of level 5']],
  [3, { supported: 5, confirmed: 5, used: 4 }, ['Confirm the update of the cluster first']],
])('a cluster of level %i and a joining host with %j', (current, host, obstacles) => {
  expect(whyNotAtLevel({ name: 'alpha', current }, { name: 'bravo', ...host })).toEqual(
    obstacles.map(text => expect.stringContaining(text)),
  )
})

import { existsSync } from 'node:fs'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import type { IncomingMessage } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { pino } from 'pino'
import { describe, expect, it, onTestFinished } from 'vitest'
import { confirmedStore, levelStore } from '../cluster/level/level.store.ts'
import { openLevels } from '../cluster/level/levels.ts'
import { type MemberRecord, memberStore } from '../cluster/membership/member.store.ts'
import { CLUSTER_PORTS } from '../cluster/tcp-ports.ts'
import { openSingleton } from '../core/kinds/record-store.ts'
import { FLOOR_LEVEL, SUPPORTED_LEVEL } from '../core/level/level.rules.ts'
import { newId } from '../core/lib/id.ts'
import { openSqliteStore } from '../core/store/sqlite.ts'
import type { Store } from '../core/store/store.ts'
import { retentionRecord } from '../timeline/retention.kind.ts'
import { reachFloor } from './index.ts'
import type { EarlyContact } from './upgrade.port.ts'

const log = pino({ level: 'silent' })
const contentOf = async (store: Store) => (await store.list('/')).entries
const retentionIn = async (store: Store) => (await openSingleton(store, retentionRecord).get())?.value.days

interface Peer {
  record?: Partial<MemberRecord>
  /** What it responds. */
  level?: { supported?: number; confirmed?: number; obstacle?: string } | null
  isDown?: true
}

/** A host with data of level 1, which is standalone without `peers`. Those run the previous release. */
async function updatedHost(peers: Record<string, Peer> = {}) {
  const stateDir = await mkdtemp(join(tmpdir(), 'lqx-floor-'))
  const hostStore = openSqliteStore(join(stateDir, 'state.db'))
  const isMember = Object.keys(peers).length > 0
  const store = isMember ? openSqliteStore(':memory:') : hostStore
  onTestFinished(async () => {
    await Promise.all([store.close(), hostStore.close()])
    await rm(stateDir, { recursive: true })
  })
  await hostStore.commit([{ op: 'put', key: '/limiquantix/v1/settings/administrator', value: {} }])
  const hostId = newId()
  const names = new Map([[hostId, 'alpha'], ...Object.keys(peers).map(name => [newId(), name] as const)])
  const members = memberStore(store)
  for (const [id, name] of isMember ? names : []) {
    const place = { addresses: [], port: 443, ports: CLUSTER_PORTS, joinedAt: new Date().toISOString() }
    const record = { name, version: '0.2.0', level: FLOOR_LEVEL, voter: true, ...place }
    await members.put(id, { format: 1, state: 'active', ...record, ...peers[name]?.record }, 0)
  }

  const confirmed: string[] = []
  const host = { stateDir, store, hostStore, confirmed, hasQuorum: true, stepsLeft: Number.POSITIVE_INFINITY }
  /** Once it has crashed, it does nothing more. */
  const step = () => {
    if (host.stepsLeft-- <= 0) throw new Error('crashed')
  }
  const crashing = (inner: Store): Store => ({
    ...inner,
    async commit(...args) {
      step()
      return await inner.commit(...args)
    },
  })
  const writable = () => host.hasQuorum || 'The cluster has no quorum.'
  const request: EarlyContact['peers']['request'] = async (id, { method }) => {
    const name = names.get(id) ?? ''
    const { isDown, level } = peers[name] ?? {}
    if (isDown) throw new Error(`${name} is not responding.`)
    if (method === 'POST') {
      step()
      confirmed.push(name)
      await members.change(id, found => found && { ...found.value, confirmedLevel: FLOOR_LEVEL })
    }
    const body = level === null ? {} : { level: { supported: FLOOR_LEVEL, confirmed: 1, ...level } }
    return Object.assign(Readable.from([JSON.stringify(body)]), { statusCode: 200 }) as IncomingMessage
  }
  const contact: EarlyContact = {
    peers: { hostIds: () => [...names.keys()], hostName: id => names.get(id) ?? '', request },
    isMember: () => true,
    writable,
    close: async () => {},
  }
  const start = async () => {
    const ending = new AbortController()
    onTestFinished(() => ending.abort())
    const common = { hostId, store: crashing(store), log }
    const local = { current: isMember || undefined, writable }
    const own = { hostStore: crashing(hostStore), local, hostName: () => 'alpha', onChange() {} }
    const levels = await openLevels({ ...common, ...own, signal: ending.signal })
    await reachFloor({ ...common, stateDir, levels, contact: isMember ? async () => contact : undefined, waitMs: 100 })
    return levels
  }
  return Object.assign(host, { start })
}

describe.each([
  ['a standalone host', {}],
  ['a member', { bravo: {}, charlie: {} }],
])('%s at level 1', (_, peers) => {
  it('reaches the floor and keeps its audit records, after a crash before any of its writes', async () => {
    let crashes = 0
    for (let hasCrashed = true; hasCrashed; crashes++) {
      const host = await updatedHost(peers)
      host.stepsLeft = crashes
      hasCrashed = await host.start().then(
        () => false,
        () => true,
      )
      const hasBegun = host.confirmed.length > 0 || (await confirmedStore(host.hostStore).get()) !== undefined
      if (hasBegun) expect(await retentionIn(host.store)).toBe(3650)
      host.stepsLeft = Number.POSITIVE_INFINITY
      const levels = await host.start()
      expect([levels.current(), levels.confirmed.get()]).toEqual([FLOOR_LEVEL, FLOOR_LEVEL])
      expect(await retentionIn(host.store)).toBe(3650)
      expect(host.confirmed.toSorted()).toEqual(Object.keys(peers))
    }
    expect(crashes).toBeGreaterThan(3)
  })
})

describe('a standalone host', () => {
  it('keeps a copy of its databases from before the conversion, until the update is confirmed', async () => {
    const host = await updatedHost()
    const before = await contentOf(host.store)
    await host.start()
    const levels = await host.start()
    const path = join(host.stateDir, 'before-upgrade', 'state.db')
    const copy = openSqliteStore(path)
    expect(await contentOf(copy)).toEqual(before)
    await copy.close()
    await levels.confirmed.raise()
    await expect.poll(() => existsSync(path)).toBe(false)
  })

  it('changes nothing when it cannot copy them', async () => {
    const host = await updatedHost()
    await writeFile(join(host.stateDir, 'host.db'), 'no database'.repeat(1000))
    const before = await contentOf(host.store)
    await expect(host.start()).rejects.toThrow('The databases cannot be copied')
    expect(await contentOf(host.store)).toEqual(before)
  })

  it('keeps the default retention of a later level', async () => {
    const host = await updatedHost()
    await levelStore(host.store).put({ format: 1, level: 2, used: 2, admitted: [] })
    expect((await host.start()).current()).toBe(FLOOR_LEVEL)
    expect(await retentionIn(host.store)).toBeUndefined()
  })
})

describe('a member', () => {
  it.each<[string, Peer]>([
    ['charlie is not responding', { isDown: true }],
    ['Update charlie first', { record: { level: 3 } }],
    ['Update charlie first', { level: { supported: 3 } }],
    ['Update charlie first', { level: null }],
    ['charlie: A rollback is pending', { level: { obstacle: 'A rollback is pending.' } }],
    ['Wait until charlie has joined', { record: { state: 'joining' } }],
    ['no quorum', {}],
  ])('changes nothing, and does not start: %s', async (reason, charlie) => {
    const host = await updatedHost({ bravo: {}, charlie })
    host.hasQuorum = reason !== 'no quorum'
    const content = () => Promise.all([host.store, host.hostStore].map(contentOf))
    const before = await content()
    await expect(host.start()).rejects.toThrow(reason)
    expect(host.confirmed).toEqual([])
    expect(await content()).toEqual(before)
  })

  it('does not take the rollback from a member that runs this version already', async () => {
    const host = await updatedHost({ bravo: { level: { supported: SUPPORTED_LEVEL, confirmed: FLOOR_LEVEL } } })
    await expect(host.start()).rejects.toThrow('have not published')
    expect(host.confirmed).toEqual([])
  })

  it('starts without quorum and without a stored level once its update is confirmed', async () => {
    const host = await updatedHost({ bravo: { isDown: true } })
    host.hasQuorum = false
    await confirmedStore(host.hostStore).put({ format: 1, level: SUPPORTED_LEVEL })
    await expect(host.start()).resolves.toBeDefined()
  })
})

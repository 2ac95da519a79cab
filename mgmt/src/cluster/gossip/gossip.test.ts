import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pino } from 'pino'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { openSqliteStore, type SqliteStore } from '../../core/store/sqlite.ts'
import { processAgent } from '../../system/serf/agent.process.ts'
import { testWorkers } from '../../testing/core.ts'
import { clusterTools } from '../../testing/etcd.ts'
import { freePorts } from '../../testing/ports.ts'
import type { Member } from '../membership/member.store.ts'
import { createGossip, type Gossip } from './gossip.ts'

/** Starting programs takes long on a busy computer. */
const SOON = { timeout: 90_000, interval: 100 }
const log = pino({ level: process.env.LOG_LEVEL ?? 'silent' })
let directory: string
let store: SqliteStore
let program: string
const members: Member[] = []
const running = new Set<() => Promise<void>>()

/** A member that takes part in gossip, and the hosts that it was requested to check. */
async function host(id: string, address: string, serf = program) {
  const record = members.find(member => member.id === id)
  const ports = record?.ports ?? { api: 1, store: 2, storePeers: 3, gossip: (await freePorts(1))[0] ?? 0 }
  if (record === undefined) members.push({ id, addresses: [address], ports } as Member)
  const probed: string[] = []
  let generation: number | undefined = 1
  const gossip: Gossip = createGossip(
    { store, hostId: id, workers: testWorkers(log) },
    {
      agent: processAgent(serf, join(directory, `${id}-${address}`), address),
      self: () => ({ addresses: [address], ports, version: '1' }),
      generation: () => generation,
      isWritable: () => true,
      probe: hostId => void probed.push(hostId),
    },
  )
  const timer = setInterval(() => gossip.update(members), 100)
  const end = async () => {
    running.delete(end)
    clearInterval(timer)
    await gossip.close()
  }
  running.add(end)
  const known = {
    all: () => members,
    get: (id: string) => members.find(each => each.id === id),
    onChange: () => () => {},
  }
  return {
    probed,
    end,
    leave() {
      generation = undefined
    },
    addressesOf: (id: string) => gossip.located(known).get(id)?.addresses,
  }
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-gossip-'))
  store = openSqliteStore(join(directory, 'state.db'))
  program = join(await clusterTools(), 'serf')
}, 300_000)
afterAll(async () => {
  for (const end of running) await end()
  await store.close()
  await rm(directory, { recursive: true })
}, 60_000)

test('members learn of each other, of a lost one, and of its new address', async () => {
  const alpha = await host('alpha', '127.0.0.1')
  const bravo = await host('bravo', '127.0.0.1')
  const charlie = await host('charlie', '127.0.0.1')
  await vi.waitFor(() => expect([...new Set(alpha.probed)].sort()).toEqual(['bravo', 'charlie']), SOON)
  await vi.waitFor(() => expect([...new Set(charlie.probed)].sort()).toEqual(['alpha', 'bravo']), SOON)

  alpha.probed.splice(0)
  await bravo.end()
  await vi.waitFor(() => expect(new Set(alpha.probed)).toEqual(new Set(['bravo'])), SOON)

  await host('bravo', '127.0.0.3')
  await vi.waitFor(() => expect(alpha.addressesOf('bravo')).toEqual(['127.0.0.3', '127.0.0.1']), SOON)

  charlie.leave()
  alpha.probed.splice(0)
  await vi.waitFor(() => expect(alpha.probed).toContain('charlie'), SOON)
  expect(charlie.addressesOf('bravo')).toEqual(['127.0.0.1'])
}, 400_000)

test('without serf, members are unchanged, and the service ends at once', async () => {
  const delta = await host('delta', '127.0.0.1', join(directory, 'missing'))
  await vi.waitFor(async () => expect((await readdir(directory)).join()).toContain('delta'), SOON)
  expect(delta.addressesOf('bravo')).toEqual(['127.0.0.1'])
  await delta.end()
  expect(delta.probed).toEqual([])
}, 200_000)

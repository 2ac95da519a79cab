import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { keyOf } from '../../core/kinds/keys.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { newId } from '../../core/lib/id.ts'
import { migrationRecord, snapshotStateRecord } from '../../model/vms/migration.kind.ts'
import { poolKind } from '../../storage/storage.kind.ts'
import { cephStore } from '../../storage/types/ceph/ceph.store.ts'
import { clusterTools } from '../../testing/etcd.ts'
import { recordKey } from '../../testing/keys.ts'
import { type LocalHost, startHost } from '../../testing/local-hosts.ts'
import { freeClusterPorts } from '../../testing/ports.ts'
import { forcedQuorumRecord } from '../membership/forced-quorum.kind.ts'
import { continueAlone } from '../membership/forming.ts'
import { ownEndpoint } from '../membership/member.addresses.ts'
import { followSuccessor } from '../membership/returning.ts'

/** Two hosts, each of which uses a Ceph pool before they form a cluster. */

let directory: string
let alpha: LocalHost
let bravo: LocalHost
const pools = { ofAlpha: '', ofBravo: '', ofBoth: '' }

async function host(name: string): Promise<LocalHost> {
  const own = join(directory, name)
  await mkdir(own)
  const program = join(await clusterTools(), 'etcd')
  return await startHost({ id: newId(), name, directory: own, program, ports: await freeClusterPorts() })
}
async function addPool({ local }: LocalHost, name: string): Promise<string> {
  const { store, hostStore, hostId, log } = local
  const place = { monitors: ['192.0.2.7'], user: 'vms', pool: name }
  const config = { type: 'directory' as const, shared: true, source: { type: 'ceph' as const, ...place } }
  const pools = openKind({ store, hostStore, log, owns: record => record.hostId === hostId }, poolKind)
  const { id } = await pools.create({ name, config, phase: 'ready', hostId })
  await cephStore(store).put(id, { ...place, key: `key of ${name}` })
  return id
}
/** The keys that a host has for these pools. */
const keysOn = async ({ local }: LocalHost) =>
  await Promise.all(Object.values(pools).map(async id => (await cephStore(local.store).get(id))?.key))
const synced = async ({ local }: LocalHost) => await local.current?.store.synced(AbortSignal.timeout(60_000))
const has = async ({ local }: LocalHost, key: string) => (await local.store.get(key)) !== undefined

/** Hands a VM over to a host, which has not defined it yet: only this record has its firmware files. */
async function handOver(to: LocalHost, name: string): Promise<string> {
  const { id } = await to.createVm(name)
  const snapshotId = newId()
  const snapshot = { format: 1, name: 'before', hostId: to.local.hostId, config: { vmId: id } }
  const left = { variables: 'AAAA', snapshots: [snapshotId] }
  await to.local.store.commit([
    { op: 'put', key: recordKey('snapshots', snapshotId), value: snapshot },
    { op: 'put', key: keyOf(snapshotStateRecord, snapshotId), value: { vmId: id, variables: 'BBBB' } },
    {
      op: 'put',
      key: keyOf(migrationRecord, id),
      value: { hostId: to.local.hostId, from: 'charlie', start: true, left },
    },
  ])
  return id
}
const statesOn = async ({ local }: LocalHost) =>
  (await local.store.list(keyOf(snapshotStateRecord))).entries.map(({ value }) => (value as { vmId: string }).vmId)

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-settings-'))
  alpha = await host('alpha')
  bravo = await host('bravo')
  pools.ofAlpha = await addPool(alpha, 'first')
  pools.ofBravo = await addPool(bravo, 'second')
}, 300_000)
afterAll(async () => {
  await Promise.all([alpha.close(), bravo.close()])
  await rm(directory, { recursive: true })
}, 300_000)

test('the keys of pools and the firmware of arriving VMs go where these go', async () => {
  await alpha.form()
  expect(await keysOn(alpha)).toEqual(['key of first', undefined, undefined])
  await bravo.enter(await alpha.admission())
  expect(await keysOn(bravo)).toEqual(['key of first', 'key of second', undefined])

  pools.ofBoth = await addPool(alpha, 'third')
  const [onAlpha, onBravo] = [await handOver(alpha, 'web'), await handOver(bravo, 'mail')]
  const all = ['key of first', 'key of second', 'key of third']
  for (const each of [alpha, bravo]) {
    await synced(each)
    expect(await keysOn(each)).toEqual(all)
  }

  // The only voter fails.
  await alpha.local.voter.stop()
  await continueAlone(bravo.local, bravo.self)
  expect(await keysOn(bravo)).toEqual(all)
  expect((await statesOn(bravo)).sort()).toEqual([onAlpha, onBravo].sort())

  // As if bravo had not heard of the last changes: alpha brings what belongs to its own VM. Without the record of the
  // forced quorum, that is not taken for a deletion.
  const { store, current } = bravo.local
  const unheard = [recordKey('vms', onAlpha), keyOf(migrationRecord, onAlpha), keyOf(forcedQuorumRecord)]
  await store.commit(unheard.map(key => ({ op: 'delete', key })))
  const { generation = 0 } = current?.membership ?? {}
  const endpoint = ownEndpoint({ id: bravo.local.hostId, ...bravo.self })
  await followSuccessor(alpha.local, 'alpha', { generation, endpoint })
  await synced(bravo)
  for (const each of [alpha, bravo]) {
    expect(await keysOn(each)).toEqual(all)
    for (const vmId of [onAlpha, onBravo]) expect(await has(each, keyOf(migrationRecord, vmId))).toBe(true)
  }

  // Both use the pools, and each has its own VM.
  await alpha.leave()
  await synced(bravo)
  for (const [each, own, other] of [
    [alpha, onAlpha, onBravo],
    [bravo, onBravo, onAlpha],
  ] as const) {
    expect(await keysOn(each)).toEqual(all)
    expect([await has(each, keyOf(migrationRecord, own)), await has(each, keyOf(migrationRecord, other))]).toEqual([
      true,
      false,
    ])
    expect(await statesOn(each)).toEqual([own])
  }
}, 400_000)

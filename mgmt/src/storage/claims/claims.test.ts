import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { newId } from '../../core/lib/id.ts'
import type { Store } from '../../core/store/store.ts'
import { testCore } from '../../testing/core.ts'
import { disputedFileRecord } from '../disputed.kind.ts'
import { storageRecords } from '../storage.store.ts'
import type { Holder } from './claim.rules.ts'
import { CLAIMS_FOLDER, claimFiles } from './claim-files.ts'
import { createClaims } from './claims.ts'
import type { ClaimDriver } from './pool-claims.port.ts'

const [CLUSTER, VOLUME] = [newId(), newId()]
let root: string
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'lqx-claims-'))
})
afterEach(() => rm(root, { recursive: true }))

/** A host whose own copy of the store says that the volume is its own. */
async function host(hostName: string, more: Partial<Holder> = {}) {
  const plain = testCore()
  const state = { hasQuorum: true, isFull: false }
  const commit: Store['commit'] = (...all) =>
    state.hasQuorum ? plain.store.commit(...all) : Promise.reject(new ApiError('unavailable', 'There is no quorum.'))
  const core = { ...plain, store: { ...plain.store, commit } }
  const { hostId } = core
  const { pools, volumes } = storageRecords(core)
  const pool = await pools.create({ name: 'nas', config: { type: 'directory', shared: true }, phase: 'ready', hostId })
  const config = { poolId: pool.id, sizeBytes: 1, description: '' }
  await volumes.create({ id: VOLUME, name: 'data', config, phase: 'ready', hostId })
  const self = { hostId, hostName, clusterId: CLUSTER as string | undefined, generation: 0, ...more }
  const files = claimFiles(root)
  const driver: ClaimDriver = {
    ...files,
    replace: async changes => (state.isFull ? 'blocked' : files.replace(changes)),
  }
  const claims = createClaims({ core, volumes, driverOf: () => driver, self: () => self })
  return {
    ...claims,
    core,
    volumes,
    state,
    self,
    /** A check reads the pool again, as a start does some seconds after the last one. */
    hold: () => claims.check([VOLUME]).then(() => claims.hold([VOLUME])),
    update: () => claims.update(pool.id),
    mayDelete: () => claims.mayDelete(pool.id, VOLUME),
  }
}
const holders = async () => (await claimFiles(root).list()).map(({ hostName }) => hostName)
const heldBy = (takeFrom: string) => ({ code: 'illegal_state', details: { takeFrom } })

test('a host with quorum takes a volume from a member, which cannot take it back without quorum', async () => {
  const [alpha, bravo] = [await host('alpha'), await host('bravo')]
  await alpha.hold()
  alpha.state.hasQuorum = false
  await alpha.hold()
  await bravo.hold()
  for (const attempt of [alpha.hold, alpha.mayDelete, () => alpha.vouch([VOLUME], 'bravo')])
    await expect(attempt()).rejects.toThrow('without quorum')
  expect([await alpha.update(), await holders()]).toEqual([false, ['bravo']])
})

test('after a forced quorum, neither side takes what the other holds, until its host is confirmed to be off', async () => {
  const [alpha, bravo] = [await host('alpha'), await host('bravo', { generation: 7 })]
  await alpha.update()
  await expect(bravo.hold()).rejects.toMatchObject(heldBy('alpha'))
  expect(await bravo.takeFromFailed(alpha.self.hostId)).toEqual([])
  await bravo.hold()
  await alpha.takeFromFailed(bravo.self.hostId)
  await expect(alpha.hold()).rejects.toMatchObject(heldBy('bravo'))
  expect([await alpha.mayDelete(), await alpha.update(), await holders()]).toEqual([false, false, ['bravo']])
  expect(alpha.knownRefusal(VOLUME)).toContain('Quorum was forced without this host')
})

test('a host that rejoins renews its claims, so that the owners of their volumes can take them', async () => {
  const [alpha, bravo] = [await host('alpha'), await host('bravo', { generation: 7 })]
  await alpha.hold()
  await alpha.volumes.update(VOLUME, { hostId: bravo.self.hostId })
  alpha.self.generation = 7
  await alpha.update()
  expect([await bravo.update(), await holders()]).toEqual([true, ['bravo']])
})

test('a removed host claims a volume only when an administrator names its holder, and the cluster then keeps off', async () => {
  const [alpha, bravo] = [await host('alpha'), await host('bravo', { clusterId: undefined })]
  await openRecords(bravo.core.hostStore, disputedFileRecord).put(VOLUME, {})
  await Promise.all([bravo.hold(), bravo.update()])
  expect(await holders()).toEqual([])
  await alpha.update()
  for (const name of [undefined, 'charlie'])
    await expect(bravo.vouch([VOLUME], name)).rejects.toMatchObject(heldBy('alpha'))
  await bravo.vouch([VOLUME], ' Alpha')
  await alpha.takeFromFailed(bravo.self.hostId)
  await expect(alpha.hold()).rejects.toMatchObject(heldBy('bravo'))
  expect(await alpha.mayDelete()).toBe(false)
})

test('a full pool stops neither a failover nor a deletion, but a takeover that it cannot record', async () => {
  const [alpha, bravo, charlie] = [await host('alpha'), await host('bravo'), await host('charlie', { generation: 7 })]
  await alpha.hold()
  for (const { state } of [bravo, charlie]) state.isFull = true
  await bravo.hold()
  expect([await bravo.mayDelete(), await bravo.update()]).toEqual([true, false])
  expect(await charlie.takeFromFailed(alpha.self.hostId)).toEqual([expect.stringContaining('it is full')])
  await expect(charlie.hold()).rejects.toMatchObject(heldBy('alpha'))
})

test('of two installations that make the first claim at the same moment, at most one gets the volume', async () => {
  const both = [await host('alpha'), await host('bravo', { clusterId: newId() })]
  const results = await Promise.allSettled(both.map(({ hold }) => hold()))
  const winners = both.filter((_, index) => results[index]?.status === 'fulfilled').map(({ self }) => self.hostName)
  expect(winners.length).toBeLessThan(2)
  expect(await holders()).toEqual(winners)
})

test('the claim on a deleted volume is removed, and files of the server are left alone', async () => {
  const alpha = await host('alpha')
  await alpha.update()
  await writeFile(join(root, CLAIMS_FOLDER, '.DS_Store'), '')
  await alpha.volumes.delete(VOLUME)
  await alpha.update()
  expect(await readdir(join(root, CLAIMS_FOLDER))).toEqual(['.DS_Store'])
})

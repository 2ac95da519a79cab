import { readFile, writeFile } from 'node:fs/promises'
import { expect, test } from 'vitest'
import { keyOf } from '../../core/kinds/keys.ts'
import { migrationRecord, snapshotStateRecord } from '../../model/vms/migration.kind.ts'
import { readSimDisk, writeSimDisk } from '../../storage/driver/layer.sim.ts'
import { storageRecords } from '../../storage/storage.store.ts'
import { deathAt } from '../../testing/death.ts'
import { type TwoHosts, twoHosts } from '../../testing/two-hosts.ts'
import { BY } from '../../testing/vms.ts'
import { snapshotRecords } from '../snapshots/snapshot.store.ts'
import type { VmService } from '../vm.service.ts'
import { ownerOf as storedOwnerOf } from './migration.store.ts'

/** Only every n-th moment is tried; all of them take minutes. */
const STRIDE = process.env.EVERY_MOMENT === undefined ? 9 : 1
const PARTS = ['firmware', 'tpm'] as const

/** A VM with two disks in the shared pool; the guest wrote 1, then 2, each before a snapshot, and 3 since. */
async function history({ a, store, poolId }: TwoHosts) {
  const id = await a.make({ disks: [1, 2].map(sizeGiB => ({ sizeGiB, poolId })) })
  const write = async (value: number) => {
    for (const { path } of (await a.driver.get(id))?.hardware.disks ?? []) await writeSimDisk(path, value)
  }
  for (const [index, name] of ['one', 'two'].entries()) {
    await write(index + 1)
    await a.ended(a.service.snapshots.take(id, { name, description: '', memory: false, quiesce: false }, BY))
  }
  await write(3)
  const { snapshots } = await a.service.snapshots.list(id)
  for (const snapshot of snapshots) {
    for (const part of PARTS)
      await writeFile(a.storage.layers.statePath(snapshot.id, part), `${part} of ${snapshot.name}`)
  }
  const ids = snapshots.map(snapshot => snapshot.id)
  // The first has an ISO in its drive that only this host has.
  const core = { ...a.core, store }
  const content = { kind: 'iso', format: 'iso', sizeBytes: 9, virtualSizeBytes: 9, sha256: '', uploadId: id } as const
  const config = { poolId: a.storage.pools.localId(), description: '', ...content }
  const iso = await storageRecords(core).images.create({ name: 'iso', config, phase: 'ready', hostId: core.hostId })
  await snapshotRecords(core).update(ids[0] ?? '', ({ config }) => ({
    config: { ...config, vm: { ...config.vm, cdromImageId: iso.id } },
  }))
  return { id, ids, isoId: iso.id }
}

/** Invariant after any interruption: exactly one host has everything. Returns whether it is the second one. */
async function expectWhole(
  { a, b, store }: TwoHosts,
  services: { old: VmService; new: VmService },
  { id, ids, isoId }: { id: string; ids: string[]; isoId: string },
) {
  const left = async () => [
    ...(await store.list(keyOf(migrationRecord))).entries,
    ...(await store.list(keyOf(snapshotStateRecord))).entries,
  ]
  await expect.poll(left).toEqual([])
  const ownerOf = async (kind: 'vms' | 'volumes' | 'snapshots', each: string) =>
    (await storedOwnerOf(store, kind, each))?.hostId
  const owner = await ownerOf('vms', id)
  const hasMoved = owner === b.core.hostId
  const [here, there, service] = hasMoved ? [b, a, services.new] : [a, b, services.old]
  await expect.poll(() => service.get(id).vm.state).toMatchObject({ taskId: null, problem: null })
  expect([(await here.driver.get(id))?.id, await there.driver.get(id)]).toEqual([id, undefined])
  const { disks } = service.get(id).vm.config
  const owners = [
    ...disks.map(disk => ownerOf('volumes', disk.volumeId)),
    ...ids.map(each => ownerOf('snapshots', each)),
  ]
  expect(new Set(await Promise.all(owners))).toEqual(new Set([owner]))

  const { snapshots } = await service.snapshots.list(id)
  expect(snapshots.map(({ name, config }) => [name, config.parentId])).toEqual([
    ['one', null],
    ['two', ids[0]],
  ])
  for (const { id: snapshotId, name } of snapshots) {
    const files = PARTS.map(part => readFile(here.storage.layers.statePath(snapshotId, part), 'utf8'))
    expect(await Promise.all(files)).toEqual(PARTS.map(part => `${part} of ${name}`))
    expect(await there.storage.layers.stateBytes(snapshotId)).toBe(0)
  }
  const values = async () =>
    await Promise.all(((await here.driver.get(id))?.hardware.disks ?? []).map(disk => readSimDisk(disk.path)))
  expect(await values()).toEqual([3, 3])
  await service.snapshots.revert(id, ids[0] ?? '', { discardCurrentState: true }, BY)
  await expect.poll(() => service.get(id).vm.state.taskId).toBeNull()
  expect(await values()).toEqual([1, 1])
  expect(service.get(id).vm.config.cdromImageId).toBe(hasMoved ? null : isoId)
  return hasMoved
}

test.each([
  ['old', [false, true]],
  ['new', [true]],
] as const)(
  'a VM moves with its snapshots, or not at all: its %s host is killed at every moment',
  {
    timeout: 300_000,
  },
  async (dying, expected) => {
    const ends = new Set<boolean>()
    for (let moment = 1; ; moment += STRIDE) {
      const death = deathAt()
      const hosts = await twoHosts(dying, death)
      await using a = hosts.a
      await using b = hosts.b
      const made = await history(hosts)
      death.killAt(moment)
      await a.service.migration.migrate(made.id, { start: false, shutDown: false }, BY)
      const isOver = async () =>
        a.service.get(made.id).vm.state.taskId ?? (await hosts.store.list(keyOf(migrationRecord))).entries[0]
      const ended = expect.poll(isOver, { timeout: 60_000 }).toBeUndefined()
      const isDead = await Promise.race([death.died.then(() => true), ended.then(() => false)])
      ended.catch(() => {})
      death.state.dies = 0
      const next = await (dying === 'old' ? a : b).again({ withStorage: true })
      const services = { old: a.service, new: b.service, [dying]: next }
      ends.add(await expectWhole(hosts, services, made))
      death.releaseCalls()
      if (!isDead) break
    }
    expect(ends).toEqual(new Set(expected))
  },
)

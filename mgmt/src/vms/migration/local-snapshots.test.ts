import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { keyOf } from '../../core/kinds/keys.ts'
import { newId } from '../../core/lib/id.ts'
import { migrationRecord } from '../../model/vms/migration.kind.ts'
import { readSimDisk, writeSimDisk } from '../../storage/driver/layer.sim.ts'
import { sending } from '../../storage/migration/move.rules.ts'
import { storageRecords } from '../../storage/storage.store.ts'
import { deathAt } from '../../testing/death.ts'
import { type TwoHosts, twoHosts } from '../../testing/two-hosts.ts'
import { BY } from '../../testing/vms.ts'
import type { VmService } from '../vm.service.ts'
import { migrationStore, ownerOf } from './migration.store.ts'

/** Only every n-th moment is tried; all of them take minutes. */
const STRIDE = process.env.EVERY_MOMENT === undefined ? 19 : 1

/**
 * The guest wrote 1 before the snapshot "one", and 2 before "two", for which it had a second disk. Then it was reverted
 * to "one", which detached that disk, and wrote 3.
 */
async function history({ a }: TwoHosts, { isLive }: { isLive: boolean }) {
  const id = await a.make()
  const done = async (starting: Promise<{ id: string }>) => expect((await a.ended(starting)).error).toBeNull()
  const write = async (value: number) => {
    for (const { path } of (await a.driver.get(id))?.hardware.disks ?? []) await writeSimDisk(path, value)
  }
  const take = (name: string) =>
    done(a.service.snapshots.take(id, { name, description: '', memory: false, quiesce: false }, BY))
  await write(1)
  await take('one')
  await done(a.service.addDisk(id, { sizeGiB: 1, imageId: null, bus: 'virtio' }, BY))
  await write(2)
  await take('two')
  const volumeIds = a.service.get(id).vm.config.disks.map(disk => disk.volumeId)
  const ids = (await a.service.snapshots.list(id)).snapshots.map(snapshot => snapshot.id)
  await done(a.service.snapshots.revert(id, ids[0] ?? '', { discardCurrentState: true }, BY))
  await write(3)
  if (isLive) await done(a.service.power(id, 'start', BY))
  return { id, ids, volumeIds }
}

/** One pool has all layers, and the others nothing. Returns whether the VM is on the second host. */
async function expectWhole(
  { a, b, store }: TwoHosts,
  services: { old: VmService; new: VmService },
  { id, ids, volumeIds }: Awaited<ReturnType<typeof history>>,
  target: string,
) {
  await expect.poll(async () => (await store.list(keyOf(migrationRecord))).entries).toEqual([])
  const hasMoved = (await ownerOf(store, 'vms', id))?.hostId === b.core.hostId
  const [here, service] = hasMoved ? [b, services.new] : [a, services.old]
  const home = hasMoved ? target : a.root
  await expect.poll(() => service.get(id).vm.state).toMatchObject({ taskId: null, problem: null })
  const { volumes } = storageRecords({ ...here.core, store })
  const left = async () => {
    for (const each of [services.old, services.new]) await each.diskMoves.recover()
    for (const host of [a, b]) await host.lastStorage().collectGarbage()
    const folders = [a.root, b.root, join(a.root, 'nas')].flatMap(root => [
      join(root, 'uploads'),
      ...(root === home ? [] : [join(root, 'volumes')]),
    ])
    const names = await Promise.all(folders.map(folder => readdir(folder).catch(() => [])))
    const moves = await Promise.all(volumeIds.map(async each => (await volumes.require(each)).config.leftIn ?? []))
    return [...names.flat(), ...moves.flat()]
  }
  await expect.poll(left).toEqual([])

  const values = async () => {
    const paths = (await here.driver.get(id))?.hardware.disks.map(disk => disk.path) ?? []
    expect(paths.filter(path => !path.startsWith(join(home, 'volumes')))).toEqual([])
    return await Promise.all(paths.map(readSimDisk))
  }
  const found = [await values()]
  for (const snapshotId of ids) {
    await service.snapshots.revert(id, snapshotId, { discardCurrentState: true }, BY)
    await expect.poll(() => service.get(id).vm.state.taskId, { interval: 5 }).toBeNull()
    found.push(await values())
  }
  expect(found).toEqual([[3], [1], [2, 2]])
  return hasMoved
}

test.each([
  ['old', 'runs', 'local'],
  ['new', 'runs', 'local'],
  ['new', 'is off', 'local'],
  ['old', 'is off', 'shared'],
] as const)(
  'local snapshots migrate or stay: the %s host is killed at every moment while the VM %s, and the pool is %s',
  { timeout: 600_000 },
  async (dying, power, pool) => {
    const [ends, isLive] = [new Set<boolean>(), power === 'runs']
    for (let moment = 1; ; moment += STRIDE) {
      const death = deathAt()
      const hosts = await twoHosts(dying, death, { isItsPool: true })
      await using a = hosts.a
      await using b = hosts.b
      const made = await history(hosts, { isLive })
      const [poolId, root] =
        pool === 'shared' ? [hosts.poolId, join(a.root, 'nas')] : [b.storage.pools.localId(), b.root]
      death.killAt(moment)
      const ended = a.ended(a.service.migration.migrate(made.id, { poolId, live: isLive }, BY))
      ended.catch(() => {})
      const isDead = await Promise.race([death.died.then(() => true), ended.then(() => false)])
      death.state.dies = 0
      const next = await (dying === 'old' ? a : b).again({ withStorage: true })
      ends.add(await expectWhole(hosts, { old: a.service, new: b.service, [dying]: next }, made, root))
      death.releaseCalls()
      if (!isDead) break
    }
    expect(ends).toEqual(new Set([false, true]))
  },
)

test('the copy of a volume that only a snapshot contains is kept while the VM may be running on the target', async () => {
  const hosts = await twoHosts('old', deathAt(), { isItsPool: true })
  await using a = hosts.a
  await using b = hosts.b
  const { id, volumeIds } = await history(hosts, { isLive: true })
  const [volumeId = '', poolId] = [volumeIds[1], b.storage.pools.localId()]
  const core = { ...a.core, store: hosts.store }
  await storageRecords(core).volumes.update(volumeId, ({ config }) => ({ config: sending(config, poolId) }))
  // No service takes this record up.
  const migration = { hostId: newId(), sourceName: 'alpha', hostState: {}, targetId: b.core.hostId, copies: {} }
  await migrationStore(core).put(id, { phase: 'sending', ...migration })
  await a.service.diskMoves.recover()
  expect([a.core.tasks.holder(volumeId), (await a.storage.moves.status(volumeId)).phase]).toEqual([
    undefined,
    'sending',
  ])
})

import { expect, test } from 'vitest'
import { readSimDisk, writeSimDisk } from '../../storage/driver/layer.sim.ts'
import { BY, testVms } from '../../testing/vms.ts'

test('a volume is cloned as it was when the copy began, while its VM continues to write', async () => {
  let write = async () => {}
  await using t = await testVms({
    wrapPool: pool => ({
      ...pool,
      async copyToVolume(...of) {
        await write()
        await pool.copyToVolume(...of)
      },
    }),
  })
  const vmId = await t.make({ disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }] })
  await t.ended(t.service.power(vmId, 'start', BY))
  const [disk] = t.service.get(vmId).vm.config.disks
  const pathNow = async () => (await t.driver.get(vmId))?.live?.disks[0]?.path ?? ''
  await writeSimDisk(await pathNow(), 1)
  write = async () => await writeSimDisk(await pathNow(), 2)

  const wanted = { name: 'copy', description: '' }
  const { task, volumeId } = await t.storage.clones.clone(disk?.volumeId ?? '', wanted, BY)
  expect((await t.core.tasks.wait(task.id)).error).toBeNull()
  expect(await readSimDisk((await t.storage.volumeForVm(volumeId)).path)).toBe(1)
  expect([t.service.get(vmId).vm.state.power, await readSimDisk(await pathNow())]).toEqual(['running', 2])
  // The snapshot that the copy was made from is gone, and its file is merged.
  expect((await t.service.snapshots.list(vmId)).snapshots).toEqual([])
  const layers = await t.storage.layers.list(volumeId)
  expect(layers.filter(each => each.base !== undefined)).toEqual([])
})

test('one disk of a snapshot becomes a new volume, with the content and the size of that time', async () => {
  await using t = await testVms()
  const [vmId, otherId] = [
    await t.make({ disks: [{ sizeGiB: 1 }] }),
    await t.make({ name: 'other', disks: [{ sizeGiB: 1 }] }),
  ]
  const [source = '', foreign = ''] = [vmId, otherId].map(id => t.service.get(id).vm.config.disks[0]?.volumeId)
  const pathOf = async (id: string) => (await t.storage.volumeForVm(id)).path
  await writeSimDisk(await pathOf(source), 1)
  await t.ended(t.service.snapshots.take(vmId, { name: 'then', description: '', memory: false, quiesce: false }, BY))
  const snapshotId = (await t.service.snapshots.list(vmId)).snapshots[0]?.id
  await writeSimDisk(await pathOf(source), 2)
  await t.storage.volumes.update(source, { sizeBytes: 2 ** 31 }, (await t.storage.volumes.get(source)).revision)

  const wanted = { name: 'copy', description: '', snapshotId }
  await expect(t.storage.clones.clone(foreign, wanted, BY)).rejects.toThrow('"then" does not contain this volume')
  await expect(t.storage.clones.clone(source, { ...wanted, snapshotId: vmId }, BY)).rejects.toThrow('snapshot')
  const { task, volumeId } = await t.storage.clones.clone(source, wanted, BY)
  expect(task.targets.map(({ id }) => id)).toEqual([volumeId, source, vmId])
  expect((await t.core.tasks.wait(task.id)).error).toBeNull()
  expect([await readSimDisk(await pathOf(volumeId)), await readSimDisk(await pathOf(source))]).toEqual([1, 2])
  expect((await t.storage.volumes.get(volumeId)).config.sizeBytes).toBe(2 ** 30)

  const sized = (gib: number) =>
    t.storage.clones.clone(source, { ...wanted, name: 'sized', sizeBytes: gib * 2 ** 30 }, BY)
  await expect(sized(0.5)).rejects.toThrow('at least the 1')
  const between = await sized(1.5)
  expect((await t.core.tasks.wait(between.task.id)).error).toBeNull()
  expect((await t.storage.volumes.get(between.volumeId)).config.sizeBytes).toBe(1.5 * 2 ** 30)
})

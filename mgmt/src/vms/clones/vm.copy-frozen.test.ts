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

import { expect, test } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { BY, NETWORK_ID, testVms } from '../../testing/vms.ts'

const EMULATED = {
  disks: ['pvscsi', 'scsi'].map(bus => ({ sizeGiB: 1, bus })),
  nics: [{ networkId: NETWORK_ID, model: 'vmxnet3' }],
}

type Vms = Awaited<ReturnType<typeof testVms>>

/** As the guest has them, or will at its next start. */
async function devicesOf(t: Vms, id: string): Promise<string[]> {
  const observed = await t.driver.get(id)
  const { disks = [], nics = [] } = observed?.live ?? observed?.hardware ?? {}
  return [...disks.map(disk => disk.bus), ...nics.map(nic => nic.model)]
}

test('a running VM is restarted with VirtIO devices, and gets its former ones back without a revert', async () => {
  await using t = await testVms()
  const id = await t.make({ ...EMULATED, start: true })
  expect(await t.ended(t.service.switchToVirtio(id, BY))).toMatchObject({ status: 'succeeded' })
  expect(t.service.get(id).vm.state.power).toBe('running')
  expect(await devicesOf(t, id)).toEqual(['virtio', 'scsi', 'virtio'])
  await expect(t.service.switchToVirtio(id, BY)).rejects.toThrow(/already/)

  const { snapshots } = await t.service.snapshots.list(id)
  expect(snapshots).toMatchObject([{ config: { beforeVirtio: true } }])
  const back = { snapshotId: snapshots[0]?.id ?? '' }
  await expect(t.service.undoVirtio(id, back)).rejects.toThrow(/shut it down/)
  await t.ended(t.service.power(id, 'stop', BY))
  const files = async () => (await t.driver.get(id))?.hardware.disks.map(disk => disk.path)
  const before = await files()
  await t.service.undoVirtio(id, back)
  expect(await devicesOf(t, id)).toEqual(['pvscsi', 'scsi', 'vmxnet3'])
  expect(await files()).toEqual(before)
})

test('Windows needs a temporary VirtIO disk first, which the switch deletes', async () => {
  await using t = await testVms()
  const id = await t.make({ ...EMULATED, guestType: 'windows', start: true })
  await expect(t.service.switchToVirtio(id, BY)).rejects.toThrow(/Prepare the VM first/)
  for (const _ of ['once', 'again']) await t.ended(t.service.prepareVirtio(id, {}, BY))
  expect(await devicesOf(t, id)).toEqual(['pvscsi', 'scsi', 'virtio', 'vmxnet3'])
  const temporary = t.service.get(id).vm.config.disks.find(disk => disk.temporary)
  await t.storage.volumeForVm(temporary?.volumeId ?? '')
  await t.ended(t.service.switchToVirtio(id, BY))
  expect(await devicesOf(t, id)).toEqual(['virtio', 'scsi', 'virtio'])
  await expect(t.storage.volumeForVm(temporary?.volumeId ?? '')).rejects.toMatchObject({ code: 'not_found' })
})

test('without its snapshot nothing is switched, and the VM runs again', async () => {
  const saveFirmware = () => Promise.reject(new ApiError('no_space', 'The pool is full.'))
  await using t = await testVms({ wrapDriver: driver => ({ ...driver, saveFirmware }) })
  const id = await t.make({ ...EMULATED, start: true })
  expect(await t.ended(t.service.switchToVirtio(id, BY))).toMatchObject({ error: { code: 'no_space' } })
  expect(t.service.get(id).vm.state.power).toBe('running')
  expect(await devicesOf(t, id)).toEqual(['pvscsi', 'scsi', 'vmxnet3'])
})

test('a guest that does not shut down keeps running with its devices', async () => {
  await using t = await testVms({ shutdownMs: 50 })
  const id = await t.make({ ...EMULATED, name: 'it-ignores-shutdown', start: true })
  expect((await t.ended(t.service.switchToVirtio(id, BY))).error?.message).toMatch(/did not shut down/)
  expect(await devicesOf(t, id)).toEqual(['pvscsi', 'scsi', 'vmxnet3'])
  expect((await t.service.snapshots.list(id)).snapshots).toEqual([])
})

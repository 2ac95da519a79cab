import { expect, test } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { BY, testVms } from '../../testing/vms.ts'

/** A running VM whose guest does not release its disks, with one disk that was removed. */
async function pending(t: Awaited<ReturnType<typeof testVms>>, deleteVolume: boolean) {
  const id = await t.make({ start: true, name: 'web-keeps-disks', disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }] })
  const [first, second] = t.service.get(id).vm.config.disks
  if (first === undefined || second === undefined) throw new Error('no disks')
  const ended = await t.ended(t.service.removeDisk(id, second.id, deleteVolume, BY))
  expect(ended.status).toBe('succeeded')
  expect(ended.log.at(-1)?.message ?? '').not.toBe('')
  return { id, first, second, disks: () => t.service.get(id).vm.config.disks }
}

test('a disk that the guest keeps in use is shown as pending and keeps its volume until the guest restarts', async () => {
  await using t = await testVms({ withoutBin: true })
  const { id, first, second, disks } = await pending(t, true)
  expect(disks()).toEqual([first, { ...second, removal: 'delete-volume' }])
  expect(t.service.get(id).vm.state).toMatchObject({ restartRequired: true, problem: null })
  expect(t.service.usersOfVolume(second.volumeId)).toHaveLength(1)
  expect(await t.pool.listVolumeIds()).toHaveLength(2)
  await t.ended(t.service.power(id, 'reboot', BY))
  await expect.poll(disks).toEqual([first])
  await expect.poll(() => t.pool.listVolumeIds()).toEqual([first.volumeId])
  expect(t.service.get(id).vm.state).toMatchObject({ power: 'running', restartRequired: false })
})

test('switching it off releases the disk, and the volume is kept if requested', async () => {
  await using t = await testVms()
  const { id, first, disks } = await pending(t, false)
  await t.ended(t.service.power(id, 'stop', BY))
  await expect.poll(disks).toEqual([first])
  expect(await t.pool.listVolumeIds()).toHaveLength(2)
  await t.ended(t.service.power(id, 'start', BY))
  expect((await t.driver.get(id))?.live?.disks.map(disk => disk.id)).toEqual([first.id])
})

test('a disk that the guest releases while the service is down is noticed when it is back', async () => {
  await using t = await testVms({ withoutBin: true })
  const { id, first, disks } = await pending(t, true)
  await t.service.close()
  await t.driver.act(id, 'reset')
  expect(disks()).toHaveLength(2)
  const next = await t.again()
  await expect.poll(() => next.get(id).vm.config.disks).toEqual([first])
  await expect.poll(() => t.pool.listVolumeIds()).toEqual([first.volumeId])
})

test('it can be requested again, with another choice for the volume', async () => {
  await using t = await testVms()
  const { id, second, disks } = await pending(t, true)
  await t.ended(t.service.removeDisk(id, second.id, false, BY))
  expect(disks()[1]).toMatchObject({ removal: 'keep-volume' })
})

test('is refused while the VM is paused, and says what to do', async () => {
  await using t = await testVms()
  const id = await t.make({ start: true })
  const [disk] = t.service.get(id).vm.config.disks
  await t.ended(t.service.power(id, 'pause', BY))
  await expect(t.service.removeDisk(id, disk?.id ?? '', false, BY)).rejects.toThrow(/resume it first/)
})

test('a removal that the hypervisor refuses leaves the disk as it was', async () => {
  await using t = await testVms({
    wrapDriver: driver => ({
      ...driver,
      detachDisk: async () => {
        throw new Error('not hotpluggable')
      },
    }),
  })
  const id = await t.make({ start: true })
  const before = t.service.get(id).vm.config.disks
  expect((await t.ended(t.service.removeDisk(id, before[0]?.id ?? '', true, BY))).status).toBe('failed')
  expect(t.service.get(id).vm.config.disks).toEqual(before)
})

test('a disk in a pool that is offline can be removed, so that the VM can run without it', async () => {
  const lost = new Set<string>()
  const refuse = (volumeId: string) => {
    if (lost.has(volumeId)) throw new ApiError('unavailable', 'The disk is missing.')
  }
  await using t = await testVms({
    wrapStorage: storage => ({
      ...storage,
      async noteCurrentFile(volumeId, file) {
        refuse(volumeId)
        await storage.noteCurrentFile(volumeId, file)
      },
      async volumeForVm(volumeId) {
        refuse(volumeId)
        return await storage.volumeForVm(volumeId)
      },
    }),
  })
  const id = await t.make({ disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }] })
  const [first, second] = t.service.get(id).vm.config.disks
  lost.add(second?.volumeId ?? '')
  expect((await t.ended(t.service.removeDisk(id, second?.id ?? '', false, BY))).error).toBeNull()
  expect(t.service.get(id).vm.config.disks).toEqual([first])
  expect((await t.ended(t.service.power(id, 'start', BY))).error).toBeNull()
})

test('a volume keeps the limits of its disk until it is a disk again, also when its VM was deleted', async () => {
  await using t = await testVms()
  const [first, second] = [await t.make({ name: 'first' }), await t.make({ name: 'second', disks: [] })]
  const diskOf = (id: string) => t.service.get(id).vm.config.disks[0]
  const limits = { iops: 500, mibPerSecond: 20 }
  const { id = '', volumeId = '' } = diskOf(first) ?? {}
  await t.service.updateDisk(first, id, { limits })
  await t.ended(t.service.removeDisk(first, id, false, BY))
  const attach = (vmId: string) => t.ended(t.service.addDisk(vmId, { volumeId, bus: 'virtio' }, BY))
  await attach(second)
  expect(diskOf(second)?.limits).toEqual(limits)
  expect((await t.driver.get(second))?.hardware.disks[0]?.limits).toEqual(limits)

  await t.ended(t.service.remove(second, false, BY))
  await attach(first)
  expect(diskOf(first)?.limits).toEqual(limits)
  await t.service.updateDisk(first, diskOf(first)?.id ?? '', { limits: {} })
  await t.ended(t.service.removeDisk(first, diskOf(first)?.id ?? '', false, BY))
  await attach(first)
  expect(diskOf(first)?.limits).toEqual({})
})

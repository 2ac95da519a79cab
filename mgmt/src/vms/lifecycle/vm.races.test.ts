import { describe, expect, test } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { BY, testVms } from '../../testing/vms.ts'
import type { SimControls } from '../sim/vm.driver.sim.ts'

type TestVms = Awaited<ReturnType<typeof testVms>>

/** A VM with one disk, and that disk. */
async function vmWithDisk(t: TestVms, name: string) {
  const id = await t.make({ name })
  const disk = t.service.get(id).vm.config.disks[0]
  if (disk === undefined) throw new Error('no disk')
  return { id, disk }
}

describe('one volume', () => {
  test('goes to one of two VMs that request it at the same time', async () => {
    await using t = await testVms()
    const { id: owner, disk } = await vmWithDisk(t, 'owner')
    await t.ended(t.service.removeDisk(owner, disk.id, false, BY))
    const requests = [await t.make({ name: 'a', disks: [] }), await t.make({ name: 'b', disks: [] })]
    const wanted = { volumeId: disk.volumeId, bus: 'virtio' } as const
    const answers = await Promise.allSettled(requests.map(id => t.ended(t.service.addDisk(id, wanted, BY))))
    const won = answers.filter(response => response.status === 'fulfilled' && response.value.status === 'succeeded')
    expect(won).toHaveLength(1)
    expect(t.service.usersOfVolume(disk.volumeId)).toHaveLength(1)
  })

  test('is not given to another VM while it is being removed and deleted', async () => {
    const deletion = Promise.withResolvers<void>()
    const isDeleting = Promise.withResolvers<void>()
    await using t = await testVms({
      withoutBin: true,
      wrapStorage: storage => ({
        ...storage,
        async deleteVolume(id) {
          isDeleting.resolve()
          await deletion.promise
          await storage.deleteVolume(id)
        },
      }),
    })
    const { id: owner, disk } = await vmWithDisk(t, 'owner')
    const other = await t.make({ name: 'other', disks: [] })
    const removal = t.ended(t.service.removeDisk(owner, disk.id, true, BY))
    await isDeleting.promise
    const wanted = { volumeId: disk.volumeId, bus: 'virtio' } as const
    await expect(t.service.addDisk(other, wanted, BY)).rejects.toMatchObject({ code: 'in_use' })
    deletion.resolve()
    expect((await removal).status).toBe('succeeded')
    expect(t.service.get(other).vm.config.disks).toEqual([])
  })
})

describe('a volume that could not be added to a running VM', () => {
  const refuse = async () => {
    throw new ApiError('illegal_state', 'The guest does not release this disk.')
  }
  /** Adds an unused volume to a running VM, which fails. */
  async function failToAdd(t: TestVms) {
    const { id: owner, disk } = await vmWithDisk(t, 'owner')
    await t.ended(t.service.removeDisk(owner, disk.id, false, BY))
    const id = await t.make({ name: 'a-running', disks: [], start: true })
    const ended = await t.ended(t.service.addDisk(id, { volumeId: disk.volumeId, bus: 'virtio' }, BY))
    expect(ended.status).toBe('failed')
    return { id, users: t.service.usersOfVolume(disk.volumeId).map(user => user.id) }
  }

  test('is still used by it when the guest does not release it', async () => {
    await using t = await testVms({
      wrapDriver: driver => ({
        ...driver,
        define: async spec => (spec.name === 'a-running' && spec.disks.length > 0 ? refuse() : driver.define(spec)),
        detachDisk: refuse,
      }),
    })
    const { id, users } = await failToAdd(t)
    expect(users).toEqual([id])
  })

  test('is released when it was plugged in despite the failure', async () => {
    await using t = await testVms({
      wrapDriver: driver => ({ ...driver, attachDisk: (id, disk) => driver.attachDisk(id, disk).then(refuse) }),
    })
    const { id, users } = await failToAdd(t)
    expect(users).toEqual([])
    expect((await t.driver.get(id))?.restartRequired).toBe(false)
  })
})

test('a VM whose disk could not be deleted starts with it', async () => {
  await using t = await testVms({
    withoutBin: true,
    wrapStorage: storage => ({
      ...storage,
      async deleteVolume() {
        throw new ApiError('unavailable', 'The disk of this pool is not mounted.')
      },
    }),
  })
  const { id, disk } = await vmWithDisk(t, 'web')
  expect((await t.ended(t.service.removeDisk(id, disk.id, true, BY))).status).toBe('failed')
  expect(t.service.get(id).vm.config.disks).toEqual([disk])
  // Until the definition, which lacks the disk, was read.
  await expect.poll(() => t.service.get(id).vm.state.problem).toBeNull()
  expect((await t.ended(t.service.power(id, 'start', BY))).status).toBe('succeeded')
  expect((await t.driver.get(id))?.hardware.disks.map(each => each.id)).toEqual([disk.id])
})

test('a VM that was started by another tool and cannot be stopped keeps its definition and its disks', async () => {
  const outside: { simulate?: SimControls } = {}
  await using t = await testVms({
    withoutBin: true,
    wrapDriver: driver => ({
      ...driver,
      async act(id, action) {
        if (action !== 'stop') return await driver.act(id, action)
        outside.simulate?.power(id, 'running')
        throw new ApiError('unavailable', 'The hypervisor does not respond.')
      },
    }),
  })
  outside.simulate = t.driver.simulate
  const { id, disk } = await vmWithDisk(t, 'busy')
  expect(await t.ended(t.service.remove(id, true, BY))).toMatchObject({ status: 'failed' })
  expect((await t.driver.get(id))?.power).toBe('running')
  expect(await t.pool.listVolumeIds()).toEqual([disk.volumeId])
})

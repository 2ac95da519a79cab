import { randomUUID } from 'node:crypto'
import { expect, it } from 'vitest'
import { idBefore, newId } from '../../core/lib/id.ts'
import { testVmBackups } from '../../testing/vm-backups.ts'
import { BY } from '../../testing/vms.ts'
import { wasAttached } from './attached.rules.ts'

it('a disk without a mark is classified by the order of its ids, and kept in doubt', () => {
  const [first, second] = [newId(), newId()]
  expect(wasAttached({ id: first, volumeId: second })).toBe(false)
  expect(wasAttached({ id: idBefore(first), volumeId: first })).toBe(false)
  expect(wasAttached({ id: second, volumeId: first })).toBe(true)
  expect(wasAttached({ id: first, volumeId: second, attached: true })).toBe(true)
  expect(wasAttached({ id: first, volumeId: randomUUID() })).toBe(true)
})

it.each(['whole', 'disks'])('an attached volume outlives its VM after a restore in place: %s', async what => {
  await using t = await testVmBackups()
  const input = { name: 'archive', sizeBytes: 2 ** 30, description: '', imageId: null }
  const { task, volumeId } = await t.storage.volumes.create(input, BY)
  await t.core.tasks.wait(task.id)
  const id = await t.make({ disks: [{ sizeGiB: 1 }, { volumeId }] })
  const diskIds = t.configOf(id).disks.map(disk => disk.id)
  await t.restore(await t.backUp(id), { replaceVmId: id, ...(what === 'disks' && { diskIds }) })
  const restored = t.configOf(id).disks[1]?.volumeId
  expect(restored).not.toBe(volumeId)
  await t.ended(t.service.remove(id, true, BY))
  expect((await t.storage.volumes.list({})).map(volume => volume.id)).toEqual([restored])
})

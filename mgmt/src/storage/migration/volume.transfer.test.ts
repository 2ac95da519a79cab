import { Readable } from 'node:stream'
import { expect, it } from 'vitest'
import { testStorage } from '../../testing/storage.ts'

const MIB = 1024 * 1024
const who = { name: 'tester' }

it('accepts only volumes that are being moved to the pool, and only complete ones', async () => {
  await using t = await testStorage()
  const input = { name: 'data', sizeBytes: 8 * MIB, imageId: null, description: '' }
  const { task, volumeId } = await t.storage.volumes.create(input, who)
  await t.core.tasks.wait(task.id)
  const poolId = t.storage.pools.localId()
  const receive = (sentBytes: number) =>
    t.storage.transfers.receive(poolId, volumeId, MIB, Readable.from([Buffer.alloc(sentBytes)]))
  await expect(receive(MIB)).rejects.toThrow('This volume is not being moved to this pool.')

  const elsewhere = { poolId: volumeId, leftIn: { poolId, next: { path: '', format: 'qcow2' as const } } }
  await t.records.volumes.update(volumeId, ({ config }) => ({ config: { ...config, ...elsewhere } }))
  await t.pool.deleteVolume({ id: volumeId })
  await expect(receive(MIB - 1)).rejects.toThrow('The connection between the hosts was interrupted.')
  expect([await t.pool.listVolumeIds(), await t.pool.listUploadIds()]).toEqual([[], []])

  // Cancelled after the last byte was sent, and before it is a volume here.
  const copy = t.pool.copyToVolume
  t.pool.copyToVolume = async (...args) => {
    await expect(receive(MIB)).rejects.toThrow('An earlier copy')
    await t.records.volumes.update(volumeId, ({ config }) => ({ config: { ...config, leftIn: { poolId } } }))
    await copy.apply(t.pool, args)
  }
  await expect(receive(MIB)).rejects.toThrow('not being moved')
  expect([await t.pool.listVolumeIds(), await t.pool.listUploadIds()]).toEqual([[], []])

  t.pool.copyToVolume = copy
  await t.records.volumes.update(volumeId, ({ config }) => ({ config: { ...config, ...elsewhere } }))
  expect(await receive(MIB)).toMatchObject({ sizeBytes: 8 * MIB, file: { format: 'qcow2' } })
  const ending = new AbortController()
  const watching = t.storage.moves.watchSpace(poolId, ending.signal)
  ending.abort()
  await watching
  const { space } = t.pool
  t.pool.space = async () => ({ capacityBytes: 8 * MIB, availableBytes: 0 })
  await expect(t.storage.moves.watchSpace(poolId, new AbortController().signal)).rejects.toMatchObject({
    code: 'no_space',
  })
  t.pool.space = space
  expect([await t.pool.listVolumeIds(), await t.pool.listUploadIds()]).toEqual([[volumeId], []])
})

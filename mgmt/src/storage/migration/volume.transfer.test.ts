import { duplexPair } from 'node:stream'
import { expect, it } from 'vitest'
import { readLine } from '../../core/lib/read-line.ts'
import { testStorage } from '../../testing/storage.ts'
import { line, Reply, transferPath } from './transfer.rules.ts'

const MIB = 1024 * 1024
const who = { name: 'tester' }

it('accepts only volumes that are being moved to the pool, and only complete ones', async () => {
  await using t = await testStorage()
  const input = { name: 'data', sizeBytes: 8 * MIB, imageId: null, description: '' }
  const { task, volumeId } = await t.storage.volumes.create(input, who)
  await t.core.tasks.wait(task.id)
  const poolId = t.storage.pools.localId()
  /** The source host fails to fill a file that is not to stay empty. */
  const receive = async (isEmpty = true) => {
    const [source, target] = duplexPair()
    t.storage.transfers.serve(target, { hostId: t.core.hostId, path: transferPath(volumeId, poolId) })
    await readLine(source)
    source.write(line({ sizeBytes: 8 * MIB, dataBytes: MIB, isEmpty }))
    if (!isEmpty) source.end(await readLine(source).then(() => line({ isComplete: false })))
    const { error, stored } = Reply.parse(JSON.parse(await readLine(source)))
    if (error !== undefined) throw new Error(error.message)
    return stored
  }
  await expect(receive()).rejects.toThrow('This volume is not being moved to this pool.')

  const elsewhere = { poolId: volumeId, leftIn: { poolId, next: { path: '', format: 'qcow2' as const } } }
  await t.records.volumes.update(volumeId, ({ config }) => ({ config: { ...config, ...elsewhere } }))
  await t.pool.deleteVolume({ id: volumeId })
  await expect(receive(false)).rejects.toThrow('The connection between the hosts was interrupted.')
  expect([await t.pool.listVolumeIds(), await t.pool.listUploadIds()]).toEqual([[], []])

  // Cancelled while its file is being created here.
  const create = t.pool.createVolume
  t.pool.createVolume = async (...args) => {
    await expect(receive()).rejects.toThrow('An earlier copy')
    await t.records.volumes.update(volumeId, ({ config }) => ({ config: { ...config, leftIn: { poolId } } }))
    await create.apply(t.pool, args)
  }
  await expect(receive()).rejects.toThrow('not being moved')
  expect([await t.pool.listVolumeIds(), await t.pool.listUploadIds()]).toEqual([[], []])

  t.pool.createVolume = create
  await t.records.volumes.update(volumeId, ({ config }) => ({ config: { ...config, ...elsewhere } }))
  expect(await receive()).toMatchObject({ sizeBytes: 8 * MIB, file: { format: 'qcow2' } })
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

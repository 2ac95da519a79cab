import { once } from 'node:events'
import { buffer } from 'node:stream/consumers'
import { expect, it, vi } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { testStorage } from '../../testing/storage.ts'
import { noSpace } from '../storage.rules.ts'
import { parseRange } from './range.rules.ts'

const who = { name: 'tester' }

async function withVolume() {
  const t = await testStorage()
  const input = { name: 'data', sizeBytes: 4_194_304, imageId: null, description: '' }
  const { task, volumeId } = await t.storage.volumes.create(input, who)
  await t.core.tasks.wait(task.id)
  return { t, volumeId }
}

it('a volume is copied, downloaded in parts, and deleted when it is no longer used', async () => {
  const { t, volumeId } = await withVolume()
  await using _ = t
  const { exports } = t.storage
  const { task, exportId } = await exports.volume(volumeId, who)
  expect((await t.core.tasks.wait(task.id)).status).toBe('succeeded')
  const { fileName, sizeBytes } = exports.get(exportId)
  expect(fileName).toBe('data.qcow2')
  expect(await buffer(exports.read(exportId, { first: 10, last: 19 }))).toHaveLength(10)
  t.advance(23 * 3600 * 1000)
  await exports.expire()
  expect(await buffer(exports.read(exportId, { first: 0, last: sizeBytes - 1 }))).toHaveLength(sizeBytes)
  t.advance(3600 * 1000)
  await exports.expire()
  expect([...exports.list(), ...(await t.pool.listUploadIds())]).toEqual([])
})

it('is stored in the chosen pool, and names it when it is full', async () => {
  const { t, volumeId } = await withVolume()
  await using _ = t
  const { exports, pools } = t.storage
  await expect(exports.volume(volumeId, who, newId())).rejects.toMatchObject({ code: 'not_found' })
  const { id: poolId, name } = await pools.get(pools.localId())
  vi.spyOn(t.pool, 'packDisk').mockRejectedValue(noSpace(2, 1))
  const { error } = await t.core.tasks.wait((await exports.volume(volumeId, who, poolId)).task.id)
  expect(error).toMatchObject({ code: 'no_space', message: expect.stringContaining(`the pool "${name}"`) })
})

it('a file that could not be deleted is deleted later', async () => {
  const { t, volumeId } = await withVolume()
  await using _ = t
  const { exports } = t.storage
  const { task, exportId } = await exports.volume(volumeId, who)
  await t.core.tasks.wait(task.id)
  vi.spyOn(t.pool, 'deleteUpload').mockRejectedValueOnce(new Error('offline'))
  await exports.remove(exportId)
  expect(await t.pool.listUploadIds()).toHaveLength(1)
  await exports.expire()
  expect(await t.pool.listUploadIds()).toEqual([])
})

it('parts are joined, and every range matches the whole file', async () => {
  const { t, volumeId } = await withVolume()
  await using _ = t
  const { exports } = t.storage
  const { task, exportId } = await exports.volume(volumeId, who)
  await t.core.tasks.wait(task.id)
  const [fileId = ''] = await t.pool.listUploadIds()
  const disk = { poolId: t.storage.pools.localId(), fileId, sizeBytes: 5, virtualSizeBytes: 5 }
  exports.offer(exportId, { kind: 'volumes', id: volumeId, name: 'x' }, 'x', [
    Buffer.from('abc'),
    disk,
    Buffer.from('de'),
  ])
  const whole = Buffer.from('abc\0\0\0\0\0de')
  for (const [first, last] of [
    [0, 9],
    [1, 1],
    [2, 3],
    [3, 7],
    [7, 9],
    [9, 9],
  ] as const) {
    expect(await buffer(exports.read(exportId, { first, last }))).toEqual(whole.subarray(first, last + 1))
  }
})

it('a file is kept during a download, also long after its end was sent', async () => {
  await using t = await testStorage()
  const { exports } = t.storage
  const id = newId()
  exports.offer(id, { kind: 'vms', id, name: 'x' }, 'x', [Buffer.alloc(1_000_000), Buffer.alloc(1_000_000)])
  const slow = exports.read(id, { first: 0, last: 1_999_999 })
  await once(slow, 'readable')
  await buffer(exports.read(id, { first: 1_999_999, last: 1_999_999 }))
  t.advance(3600 * 1000)
  await exports.expire()
  expect(exports.list()).toHaveLength(1)
  slow.destroy()
  await once(slow, 'close')
  await exports.expire()
  expect(exports.list()).toEqual([])
})

it('a volume of a running VM is refused, and a restart leaves no file behind', async () => {
  const { t, volumeId } = await withVolume()
  await using _ = t
  t.open.add(volumeId)
  await expect(t.storage.exports.volume(volumeId, who)).rejects.toMatchObject({ code: 'illegal_state' })
  t.open.clear()
  const { task } = await t.storage.exports.volume(volumeId, who)
  await t.core.tasks.wait(task.id)
  expect(await t.pool.listUploadIds()).toHaveLength(1)
  const second = await t.restart()
  expect(await t.pool.listUploadIds()).toEqual([])
  await second.close()
})

it.each([
  [undefined, undefined],
  ['bytes=0-', { first: 0, last: 99 }],
  ['bytes=10-19', { first: 10, last: 19 }],
  ['bytes=90-500', { first: 90, last: 99 }],
  ['bytes=-5', { first: 95, last: 99 }],
  ['bytes=100-', 'outside'],
  ['bytes=5-2', undefined],
  ['bytes=0-1,5-6', undefined],
  ['lines=1-2', undefined],
])('the range %j of 100 bytes', (header, range) => expect(parseRange(header, 100)).toEqual(range))

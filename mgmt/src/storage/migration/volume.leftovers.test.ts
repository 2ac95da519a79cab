import { expect, it } from 'vitest'
import { deathAt } from '../../testing/death.ts'
import { twoHosts } from '../../testing/two-hosts.ts'
import { storageRecords } from '../storage.store.ts'

const MIB = 1024 * 1024
const who = { name: 'tester' }

it('files that another host has of a deleted volume are deleted there, and not recovered as a volume', async () => {
  const hosts = await twoHosts('old', deathAt(), { isItsPool: true })
  await using a = hosts.a
  await using b = hosts.b
  const input = { name: 'data', sizeBytes: MIB, imageId: null, description: '' }
  const { task, volumeId } = await b.storage.volumes.create(input, who)
  await b.core.tasks.wait(task.id)
  await a.pool.createVolume(volumeId, MIB, new AbortController().signal)
  const { volumes } = storageRecords(b.core)
  const leftIn = { poolId: a.storage.pools.localId(), file: a.pool.currentFile({ id: volumeId }) }
  await volumes.update(volumeId, ({ config }) => ({ config: { ...config, leftIn } }))

  await b.storage.deleteVolume(volumeId)
  expect([await a.pool.listVolumeIds(), await b.pool.listVolumeIds()]).toEqual([[volumeId], []])
  await a.again({ withStorage: true })
  expect(await volumes.list()).toEqual([])
  await a.lastStorage().collectGarbage()
  expect(await a.pool.listVolumeIds()).toEqual([])
})

import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { testCore } from '../../testing/core.ts'
import type { StorageContext } from '../storage.context.ts'
import { storageRecords } from '../storage.store.ts'
import { createLayerService } from './layer.service.ts'

const task = { signal: new AbortController().signal, progress: () => {} }
const file = { path: '/base', format: 'qcow2' } as const

it.each([
  ['without files, whose tools wait for each other, one after the other', {}, 1],
  ['of files together', { appendUpload: () => {} }, 3],
])('creates linked clones in a pool %s', async (_, kind, together) => {
  const core = testCore()
  const records = storageRecords(core)
  let [running, most] = [0, 0]
  const layers = {
    nextFile: async (id: string) => ({ path: `/${id}`, format: 'qcow2' }),
    lead: async () => {},
    async add() {
      running += 1
      most = Math.max(most, running)
      for (let turn = 0; turn < 20; turn++) await nextTurn()
      running -= 1
    },
  }
  const driver = { ...kind, layers, volumeInfo: async () => ({ files: [], virtualSizeBytes: 1 }) }
  const pools = { usable: async () => {}, driverOf: () => driver }
  // Only what cloning needs.
  const service = createLayerService({ core, records, pools } as unknown as StorageContext)
  const config = { poolId: core.hostId, sizeBytes: 1, description: '' }
  const { id: volumeId } = await records.volumes.create({ name: 'base', config, phase: 'ready', hostId: core.hostId })
  const owner = { kind: 'vms', id: core.hostId, name: 'vm' } as const
  const names = ['a', 'b', 'c']
  await Promise.all(names.map(name => service.clone({ volumeId, file }, { name, owner, linked: true }, task)))
  expect(most).toBe(together)
  expect((await records.volumes.list()).map(({ phase }) => phase)).toEqual(['ready', 'ready', 'ready', 'ready'])
  await core.close()
})

it.each([
  ['a full thin pool keeps the VM paused', { availableBytes: 0 }, false],
  ['a thin pool with space has the device checked', { availableBytes: 2 ** 30 }, true],
  ['a thick pool needs no free space of its own', { availableBytes: 0, isThick: true }, true],
])('after a pause for lack of space, %s', async (_, space, canWrite) => {
  const core = testCore()
  const records = storageRecords(core)
  const extended: unknown[] = []
  const layers = { extendIfFull: async (each: unknown) => void extended.push(each) }
  const driver = { layers, space: async () => space, currentFile: () => file }
  const pools = { usable: async () => {}, driverOf: () => driver }
  const service = createLayerService({
    core,
    records,
    pools,
    bin: { makeRoom: async () => false },
  } as unknown as StorageContext)
  const config = { poolId: core.hostId, sizeBytes: 1, description: '' }
  const { id } = await records.volumes.create({ name: 'data', config, phase: 'ready', hostId: core.hostId })
  expect([await service.ensureWritable(id), extended]).toEqual([canWrite, canWrite ? [file] : []])
  await core.close()
})

import { expect, test, vi } from 'vitest'
import { testVms } from '../../testing/vms.ts'
import { readingPoolsOnce } from './pool-readings.ts'

test('a batch reads a pool once for the linked clones of all its volumes', async () => {
  await using t = await testVms()
  const ids = [await t.make({ name: 'web' }), await t.make({ name: 'db' })]
  const volumeIds = ids.flatMap(id => t.service.get(id).vm.config.disks.map(({ volumeId }) => volumeId))
  const [web = '', db = ''] = volumeIds
  const list = vi.spyOn(t.storage.layers, 'list').mockResolvedValue([
    { volumeId: web, path: 'web', format: 'qcow2', base: undefined, allocatedBytes: 1 },
    { volumeId: db, path: 'db', format: 'qcow2', base: { path: 'web', format: 'qcow2' }, allocatedBytes: 1 },
  ])
  const batch = { planned: [] }
  const clones = await Promise.all([web, db].map(id => readingPoolsOnce(t.storage, batch).layers.clonesOf(id)))
  expect([clones, list.mock.calls.length]).toEqual([[[db], []], 1])
})

import { expect, test } from 'vitest'
import { openKind } from '../../core/kinds/kind-store.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { StoragePort } from '../../storage/storage.port.ts'
import { testCore } from '../../testing/core.ts'
import { BY, testVms, wanted } from '../../testing/vms.ts'

/** Two hosts with the same records, each with its own hypervisor and pool. */

const refused = { code: 'illegal_state', message: expect.stringContaining('belongs to another host') }

test('a host that boots starts its own VMs, not those of another host', async () => {
  await using a = await testVms()
  const id = await a.make({ autostart: true, start: true })
  let own = ''
  await using b = await testVms({
    core: testCore(a.core.store),
    async prepare({ core }) {
      const { cloudInit: _, customisation: __, ...config } = { ...a.service.get(id).vm.config, disks: [], nics: [] }
      const records = openKind(core, vmKind)
      own = (await records.create({ name: 'own', config, phase: 'ready', hostId: core.hostId })).id
    },
  })
  await expect.poll(() => b.service.get(own).vm.state).toMatchObject({ power: 'running', taskId: null })
  expect((await b.driver.list()).map(vm => vm.id)).toEqual([own])
  expect((await a.driver.get(id))?.power).toBe('running')
})

test('a host that starts leaves VMs alone that another host is creating or deleting', async () => {
  const [reached, proceed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  await using a = await testVms({
    wrapStorage: (storage): StoragePort => ({
      ...storage,
      async createVolume(input, task) {
        const volume = await storage.createVolume(input, task)
        reached.resolve()
        await proceed.promise
        return volume
      },
    }),
  })
  const { task, vmId } = await a.service.create(wanted(), BY)
  await reached.promise
  await using b = await testVms({ core: testCore(a.core.store) })
  expect(b.service.get(vmId).vm.state.phase).toBe('creating')
  expect(b.service.list()).toEqual([])
  proceed.resolve()
  expect((await a.core.tasks.wait(task.id)).status).toBe('succeeded')
  expect(a.service.list().map(vm => vm.state.phase)).toEqual(['ready'])
})

test('only the host of a VM changes it', async () => {
  await using a = await testVms()
  const id = await a.make()
  await using b = await testVms({ core: testCore(a.core.store) })
  const { revision } = b.service.get(id)
  for (const attempt of [
    () => b.service.power(id, 'start', BY),
    () => b.service.remove(id, true, BY),
    () => b.service.update(id, { name: 'mine' }, revision),
    () => b.service.addDisk(id, { sizeGiB: 1, imageId: null, bus: 'virtio' }, BY),
    () => b.service.snapshots.take(id, { name: 'now', description: '', memory: false, quiesce: false }, BY),
    () => b.service.clone(id, { name: 'copy', count: 1, linked: false, start: false }, BY),
  ]) {
    await expect(attempt()).rejects.toMatchObject(refused)
  }
  expect(await b.driver.list()).toEqual([])
  await a.ended(a.service.power(id, 'start', BY))
  expect((await a.driver.get(id))?.power).toBe('running')
})

test('each host has a pool of its own, under a name of its own', async () => {
  await using a = await testVms()
  await using b = await testVms({ core: testCore(a.core.store) })
  const names = async (t: typeof a) => (await t.storage.pools.list()).map(pool => pool.name)
  expect([await names(a), await names(b)]).toEqual([['local'], [`local-${b.core.hostId.slice(-6)}`]])
})

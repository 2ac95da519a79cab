import { rm, writeFile } from 'node:fs/promises'
import { expect, test } from 'vitest'
import { storageRecords } from '../../storage/storage.store.ts'
import { BY, testVms } from '../../testing/vms.ts'

/** A VM whose disk another tool switched to a new file, as `virsh snapshot-create-as --disk-only` does. */
async function withSnapshot() {
  const t = await testVms()
  const id = await t.make()
  const [disk] = t.service.get(id).vm.config.disks
  if (disk === undefined) throw new Error('it was made with a disk')
  const snapshot = async (name: string) => {
    const path = t.pool.volumePath(disk.volumeId).replace('.qcow2', `.${name}`)
    await writeFile(path, Buffer.alloc(1024))
    t.driver.simulate.snapshot(id, disk.id, path)
    return path
  }
  const defined = async (vmId = id) => (await t.driver.get(vmId))?.hardware.disks.map(each => each.path)
  return { t, id, disk, snapshot, defined, [Symbol.asyncDispose]: () => t[Symbol.asyncDispose]() }
}

test('the volume follows a snapshot from outside, which is no difference to correct', async () => {
  await using s = await withSnapshot()
  const path = await s.snapshot('nightly')
  await expect.poll(async () => (await s.t.storage.volumeForVm(s.disk.volumeId)).path).toBe(path)
  await expect.poll(() => s.t.service.get(s.id).vm.state.problem).toBeNull()
  const volume = await s.t.storage.volumes.view(await s.t.storage.volumes.get(s.disk.volumeId))
  expect(volume.state).toMatchObject({ files: [path], problem: null })
  expect(volume.config).not.toHaveProperty('file')
})

test('no start and no edit returns to an older file, however soon it comes', async () => {
  await using s = await withSnapshot()
  const first = await s.snapshot('one')
  const { revision } = s.t.service.get(s.id)
  await s.t.service.update(s.id, { memoryMiB: 512 }, revision)
  expect(await s.defined()).toEqual([first])
  const second = await s.snapshot('two')
  expect((await s.t.ended(s.t.service.power(s.id, 'start', BY))).status).toBe('succeeded')
  expect(await s.defined()).toEqual([second])
})

test('a lost definition is created again with the file that it named last', async () => {
  await using s = await withSnapshot()
  const path = await s.snapshot('nightly')
  await expect.poll(async () => (await s.t.storage.volumeForVm(s.disk.volumeId)).path).toBe(path)
  s.t.driver.simulate.vanish(s.id)
  await s.t.ended(s.t.service.power(s.id, 'start', BY))
  expect(await s.defined()).toEqual([path])
})

test('a volume keeps its file when its VM is deleted, or another VM gets it', async () => {
  await using s = await withSnapshot()
  const path = await s.snapshot('nightly')
  await s.t.ended(s.t.service.remove(s.id, false, BY))
  const next = await s.t.make({ name: 'web-2', disks: [] })
  await s.t.ended(s.t.service.addDisk(next, { volumeId: s.disk.volumeId, bus: 'virtio' }, BY))
  expect(await s.defined(next)).toEqual([path])
})

test("a disk that was given another volume's file gets its own back", async () => {
  await using s = await withSnapshot()
  const other = await s.t.make({ name: 'web-2' })
  const [theirs = ''] = (await s.defined(other)) ?? []
  const own = await s.defined()
  s.t.driver.simulate.snapshot(s.id, s.disk.id, theirs)
  await s.t.ended(s.t.service.power(s.id, 'start', BY))
  expect(await s.defined()).toEqual(own)
})

test('a VM whose definition was not updated after a move of its volume starts with the new file', async () => {
  await using s = await withSnapshot()
  const { volumes } = storageRecords(s.t.core)
  const { config } = await volumes.require(s.disk.volumeId)
  const path = s.t.pool.volumePath(s.disk.volumeId).replace('.qcow2', '.7.qcow2')
  await writeFile(path, Buffer.alloc(1024))
  const leftIn = { poolId: config.poolId, file: config.file }
  await volumes.update(s.disk.volumeId, { config: { ...config, file: { path, format: 'qcow2' }, leftIn } })
  expect((await s.t.ended(s.t.service.power(s.id, 'start', BY))).status).toBe('succeeded')
  expect(await s.defined()).toEqual([path])
})

test('a VM does not start with an older state when its last file is missing', async () => {
  await using s = await withSnapshot()
  const start = async () => (await s.t.ended(s.t.service.power(s.id, 'start', BY))).error?.message
  const path = await s.snapshot('nightly')
  await expect.poll(async () => (await s.t.storage.volumeForVm(s.disk.volumeId)).path).toBe(path)
  await rm(path)
  expect(await start()).toMatch(`${path} of the volume "web-1-disk-1" is missing`)

  // Taken and lost before the service read it.
  await using other = await withSnapshot()
  const lost = other.t.pool.volumePath(other.disk.volumeId).replace('.qcow2', '.lost')
  other.t.driver.simulate.snapshot(other.id, other.disk.id, lost)
  const { error } = await other.t.ended(other.t.service.power(other.id, 'start', BY))
  expect(error?.message).toMatch(
    'It contains the most recent writes of the VM. Restore it from a backup, or remove the disk from the VM and add it again to continue from an older state',
  )
})

test('a VM does not write to the files of a snapshot', async () => {
  await using s = await withSnapshot()
  const wanted = { name: 'monday', description: '', memory: false, quiesce: false }
  const before = await s.t.storage.volumeForVm(s.disk.volumeId)
  await s.t.ended(s.t.service.snapshots.take(s.id, wanted, BY))
  await s.t.storage.layers.use(s.disk.volumeId, { path: before.path, format: before.format })
  const [disk] = (await s.t.driver.get(s.id))?.hardware.disks ?? []
  s.t.driver.simulate.snapshot(s.id, disk?.id ?? '', before.path)
  expect((await s.t.ended(s.t.service.power(s.id, 'start', BY))).error?.message).toMatch('since the snapshot "monday"')
})

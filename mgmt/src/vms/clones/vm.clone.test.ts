import { readdir } from 'node:fs/promises'
import { dirname } from 'node:path'
import { expect, test, vi } from 'vitest'
import { NewDisk } from '../../model/vms/device-config.schema.ts'
import { VmClone, VmUpdate } from '../../model/vms/vm.schema.ts'
import { readSimDisk, writeSimDisk } from '../../storage/driver/layer.sim.ts'
import { PoolFull } from '../../storage/pools/pool.full.ts'
import { BY, testVms } from '../../testing/vms.ts'
import { SnapshotCreate } from '../snapshots/snapshot.schema.ts'

async function original() {
  const t = await testVms()
  const id = await t.make({ name: 'original', disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }] })
  const disks = async (vmId: string) => (await t.driver.get(vmId))?.hardware.disks.map(disk => disk.path) ?? []
  const write = async (vmId: string, value: number) => {
    for (const path of await disks(vmId)) await writeSimDisk(path, value)
  }
  const read = async (vmId: string) => await Promise.all((await disks(vmId)).map(readSimDisk))
  const clone = async (wanted: Record<string, unknown>) => {
    const { task } = await t.service.clone(id, VmClone.parse(wanted), BY)
    return await t.core.tasks.wait(task.id)
  }
  const byName = (name: string) => t.service.list().find(vm => vm.name === name)?.id ?? ''
  const files = async () => await readdir(dirname(t.pool.volumePath(id)))
  await write(id, 1)
  return { t, id, write, read, clone, byName, files, [Symbol.asyncDispose]: () => t[Symbol.asyncDispose]() }
}

test('a snapshot that is in use for new clones does not count as left by a killed service', async () => {
  const begun = Promise.withResolvers<void>()
  const proceed = Promise.withResolvers<void>()
  await using t = await testVms({
    wrapStorage: storage => ({
      ...storage,
      layers: {
        ...storage.layers,
        async clone(...of) {
          begun.resolve()
          await proceed.promise
          return await storage.layers.clone(...of)
        },
      },
    }),
  })
  const id = await t.make({ name: 'original' })
  const { task } = await t.service.clone(id, VmClone.parse({ name: 'copy', linked: true }), BY)
  await begun.promise
  await t.service.snapshots.finishMerges(id)
  proceed.resolve()
  expect((await t.core.tasks.wait(task.id)).error).toBeNull()
  expect((await t.service.snapshots.list(id)).snapshots.map(({ state }) => state.phase)).toEqual(['ready'])
})

test('a clone creates SSH host keys of its own, also when the original keeps its', async () => {
  const keeps = new Map<string, boolean | undefined>()
  await using t = await testVms({
    wrapDriver: driver => ({
      ...driver,
      define(spec) {
        keeps.set(spec.name, spec.config.cloudInit?.keepHostKeys)
        return driver.define(spec)
      },
    }),
  })
  const id = await t.make({ name: 'original', cloudInit: { user: 'ada' } })
  await t.service.update(id, VmUpdate.parse({ cloudInit: { user: 'eve' } }), t.service.get(id).revision)
  await t.ended(t.service.clone(id, VmClone.parse({ name: 'copy' }), BY).then(({ task }) => task))
  expect(Object.fromEntries(keeps)).toEqual({ original: true, copy: false })
})

test('a clone with UEFI firmware gets the boot entries that its system needs, and no TPM of another VM', async () => {
  const copied: unknown[] = []
  await using t = await testVms({
    wrapDriver: driver => ({
      ...driver,
      async restoreFirmware(id, from) {
        copied.push([id, from, (await driver.get(id))?.power])
      },
    }),
  })
  const id = await t.make({ firmware: 'uefi' })
  await t.ended(t.service.clone(id, VmClone.parse({ name: 'copy', start: true }), BY).then(({ task }) => task))
  const copy = t.service.list().find(vm => vm.name === 'copy')
  expect(copied).toEqual([[copy?.id, { variables: expect.stringMatching(/\/snapshots\/.*\.firmware$/) }, 'off']])
})

test('a fixed IP address is not copied: clones need their own', async () => {
  await using t = await testVms()
  const network = { addresses: ['192.0.2.10/24'], gateways: ['192.0.2.1'] }
  const id = await t.make({ name: 'original', cloudInit: { network } })
  const clone = (more = {}) => t.service.clone(id, VmClone.parse({ name: 'copy', ...more }), BY)
  await expect(clone()).rejects.toMatchObject({ code: 'invalid_request', details: { addresses: expect.any(String) } })
  await t.ended(clone({ addresses: ['192.0.2.11/24'] }).then(({ task }) => task))
  const copy = t.service.list().find(vm => vm.name === 'copy')
  expect(copy?.config.cloudInit?.network).toMatchObject({ addresses: ['192.0.2.11/24'], gateways: ['192.0.2.1'] })
})

test('clones can have other users than the original, where cloud-init creates them', async () => {
  await using t = await testVms()
  const key = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKPAl1vEuSqz5uVPAJZBLZFBY1Xb6NxjgLBNjxvI8d0T'
  const id = await t.make({ name: 'original', cloudInit: { user: 'ada', password: 'secret' } })
  const access = { user: 'eve', password: null, sshKeys: [key] }
  await t.ended(t.service.clone(id, VmClone.parse({ name: 'copy', access }), BY).then(({ task }) => task))
  const copy = t.service.list().find(vm => vm.name === 'copy')
  expect(copy?.config.cloudInit).toMatchObject({ user: 'eve', hasPassword: false, sshKeys: [key], hostName: 'copy' })
  expect(t.service.get(id).vm.config.cloudInit).toMatchObject({ user: 'ada', hasPassword: true })
})

test.each([true, false])(
  'a clone (linked: %s) has the disks of the original, and addresses of its own',
  async linked => {
    await using s = await original()
    await s.t.ended(s.t.service.power(s.id, 'start', BY))
    const limits = { iops: 500 }
    await s.t.service.updateDisk(s.id, s.t.service.get(s.id).vm.config.disks[0]?.id ?? '', { limits })
    // Once the agent of the original has reported, a clone gets a new identity by default, and restarts for it.
    expect((await s.clone({ name: 'copy', linked, start: true, customise: false })).error).toBeNull()
    const copy = s.byName('copy')
    expect(await s.read(copy)).toEqual([1, 1])
    await s.write(copy, 2)
    await s.write(s.id, 3)
    expect([await s.read(copy), await s.read(s.id)]).toEqual([
      [2, 2],
      [3, 3],
    ])
    const [mine, theirs] = [s.id, copy].map(id => s.t.service.get(id).vm)
    expect(theirs?.state).toMatchObject({ power: 'running', problem: null })
    expect(theirs?.config.disks[0]?.limits).toEqual(limits)
    expect(theirs?.config.nics[0]?.mac).not.toBe(mine?.config.nics[0]?.mac)
    expect((await s.t.service.snapshots.list(s.id)).snapshots).toHaveLength(linked ? 1 : 0)
  },
)

test('a full clone of a thick volume is thick, a linked one allocates space as it is written to', async () => {
  await using t = await testVms()
  const id = await t.make({ name: 'original', disks: [{ sizeGiB: 1, provisioning: 'thick' }] })
  for (const [name, linked, provisioning] of [
    ['full', false, 'thick'],
    ['linked', true, 'thin'],
  ] as const) {
    await t.ended(t.service.clone(id, VmClone.parse({ name, linked }), BY).then(({ task }) => task))
    const [disk] = t.service.list().find(vm => vm.name === name)?.config.disks ?? []
    const copy = await t.storage.volumes.view(await t.storage.volumes.get(disk?.volumeId ?? ''))
    expect([copy.config.provisioning, copy.state.allocatedBytes === copy.config.sizeBytes]).toEqual([
      provisioning,
      !linked,
    ])
  }
})

test('many clones are one request, and their original cannot be deleted', async () => {
  await using s = await original()
  const { revision } = s.t.service.get(s.id)
  await s.t.service.update(s.id, { template: true }, revision)
  await expect(s.t.service.power(s.id, 'start', BY)).rejects.toMatchObject({ code: 'illegal_state' })
  expect((await s.clone({ name: 'web', count: 5, linked: true })).error).toBeNull()
  expect((await s.clone({ name: 'more', linked: true })).error).toBeNull()
  expect(s.t.service.list().map(vm => vm.name)).toEqual([
    'original',
    'web-1',
    'web-2',
    'web-3',
    'web-4',
    'web-5',
    'more',
  ])
  await expect(s.t.service.remove(s.id, true, BY)).rejects.toThrow(/web-3/)
  const { snapshots } = await s.t.service.snapshots.list(s.id)
  // A template does not change: all clones are based on the same files.
  expect(snapshots).toHaveLength(1)
  await expect(s.t.service.snapshots.remove(s.id, snapshots[0]?.id ?? '', BY)).rejects.toThrow(/web-3/)
})

test('a name that is taken refuses all clones, and a failure leaves no file', async () => {
  await using s = await original()
  const before = await s.files()
  await s.t.make({ name: 'web-3', disks: [] })
  await expect(s.clone({ name: 'web', count: 4 })).rejects.toMatchObject({ code: 'name_taken' })
  expect(s.t.service.list().map(vm => vm.name)).toEqual(['original', 'web-3'])
  expect((await s.clone({ name: 'copy-error-503' })).status).toBe('failed')
  expect(s.t.service.list().map(vm => vm.name)).toEqual(['original', 'web-3'])
  expect(await s.files()).toEqual(before)
})

test('a VM that became a template is cloned in its current state, not from its last snapshot', async () => {
  await using s = await original()
  await s.t.ended(s.t.service.snapshots.take(s.id, SnapshotCreate.parse({ name: 'old' }), BY))
  await s.write(s.id, 2)
  await s.t.service.update(s.id, { template: true }, s.t.service.get(s.id).revision)
  expect((await s.clone({ name: 'copy', linked: true })).error).toBeNull()
  expect(await s.read(s.byName('copy'))).toEqual([2, 2])
})

test('a kept volume that linked clones are based on is not deleted with another VM', async () => {
  await using s = await original()
  expect((await s.clone({ name: 'copy', linked: true })).error).toBeNull()
  const volumeId = s.t.service.get(s.id).vm.config.disks[0]?.volumeId ?? ''
  await s.t.ended(s.t.service.remove(s.id, false, BY))
  const other = await s.t.make({ name: 'other', disks: [] })
  await s.t.ended(s.t.service.addDisk(other, NewDisk.parse({ volumeId }), BY))
  const diskId = s.t.service.get(other).vm.config.disks[0]?.id ?? ''
  await expect(s.t.service.removeDisk(other, diskId, true, BY)).rejects.toThrow(/copy/)
  await expect(s.t.storage.deleteVolume(volumeId)).rejects.toMatchObject({ code: 'in_use' })
  expect(await s.read(s.byName('copy'))).toEqual([1, 1])
})

test('a VM that was a template stays a VM when it is reverted to that time', async () => {
  await using s = await original()
  const convert = async (template: boolean) =>
    await s.t.service.update(s.id, { template }, s.t.service.get(s.id).revision)
  await convert(true)
  expect((await s.clone({ name: 'copy', linked: true })).error).toBeNull()
  const [snapshot] = (await s.t.service.snapshots.list(s.id)).snapshots
  await expect(
    s.t.service.snapshots.revert(s.id, snapshot?.id ?? '', { discardCurrentState: true }, BY),
  ).rejects.toThrow(/template/)
  await convert(false)
  expect(
    (await s.t.ended(s.t.service.snapshots.revert(s.id, snapshot?.id ?? '', { discardCurrentState: true }, BY))).error,
  ).toBeNull()
  expect(s.t.service.get(s.id).vm.config.template).toBe(false)
})

test("a clone of a snapshot goes into its source's current folder, even when the earlier one was deleted", async () => {
  await using s = await original()
  const { service } = s.t
  const moveTo = (folderId: string) => service.update(s.id, { folderId }, service.get(s.id).revision)
  const earlier = await service.folders.create({ name: 'earlier', parentId: null })
  const current = await service.folders.create({ name: 'current', parentId: null })
  await moveTo(earlier.id)
  await s.t.ended(service.snapshots.take(s.id, SnapshotCreate.parse({ name: 'old' }), BY))
  await moveTo(current.id)
  await service.folders.store.delete(earlier.id)
  const [snapshot] = (await service.snapshots.list(s.id)).snapshots
  expect((await s.clone({ name: 'copy', snapshotId: snapshot?.id })).error).toBeNull()
  expect(service.get(s.byName('copy')).vm.config.folderId).toBe(current.id)
})

test('a clone is refused in a full pool, and a pool that fills up later is named', async () => {
  await using o = await original()
  const { t, id } = o
  const space = vi.spyOn(t.pool, 'space').mockResolvedValue({ capacityBytes: 2 ** 30, availableBytes: 0 })
  const full = { code: 'no_space', message: expect.stringContaining('The pool "local" is full') }
  await expect(t.service.clone(id, VmClone.parse({ name: 'copy' }), BY)).rejects.toMatchObject(full)
  space.mockRestore()
  vi.spyOn(t.pool, 'copyToVolume').mockRejectedValue(new PoolFull())
  expect((await o.clone({ name: 'copy' })).error).toMatchObject(full)
  expect(t.service.list().map(({ name }) => name)).toEqual(['original'])
})

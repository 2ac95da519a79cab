import { readdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { NewDisk } from '../../model/vms/device-config.schema.ts'
import { createDirPool } from '../../storage/driver/pool.driver.dir.ts'
import { storageRecords } from '../../storage/storage.store.ts'
import { createOverlay } from '../../system/disks/qemu-img.layers.ts'
import { readQcow2 } from '../../system/disks/qemu-img.ts'
import { exec } from '../../system/exec.ts'
import { disableBin } from '../../testing/bin.ts'
import { BY, type TestVmsOptions, testVms } from '../../testing/vms.ts'
import { vmRecords } from '../vm.store.ts'
import { snapshotKind } from './snapshot.kind.ts'
import { SnapshotCreate } from './snapshot.schema.ts'

const wanted = (name: string, more = {}) => SnapshotCreate.parse({ name, ...more })

/** A VM with disks in real qcow2 files; `write` and `read` act as its guest. */
async function withDisks(disks = 2, options: TestVmsOptions = {}) {
  const t = await testVms({ makePool: root => createDirPool({ root, requireMount: false }), ...options })
  const id = await t.make({ disks: Array(disks).fill({ sizeGiB: 1 }) })
  const paths = async () => (await t.driver.get(id))?.hardware.disks.map(disk => disk.path) ?? []
  const valueIn = async (path: string) => (await readQcow2(path, 0, 1, new AbortController().signal))[0]
  return {
    t,
    id,
    paths,
    valueIn,
    snapshots: t.service.snapshots,
    directory: dirname(t.pool.volumePath(id)),
    async write(value: number) {
      const command = `write -P ${value} 0 64k`
      for (const path of await paths()) await exec('qemu-io', ['-f', 'qcow2', '-c', command, path])
    },
    /** The value that each disk contains. */
    read: async () => await Promise.all((await paths()).map(valueIn)),
    async take(name: string, more = {}) {
      const task = await t.ended(t.service.snapshots.take(id, wanted(name, more), BY))
      expect(task.error).toBeNull()
      const { currentId } = await t.service.snapshots.list(id)
      if (currentId === null) throw new Error('the VM is based on no snapshot')
      return currentId
    },
    async succeeds(starting: Promise<{ id: string }>) {
      expect((await t.ended(starting)).error).toBeNull()
    },
    [Symbol.asyncDispose]: () => t[Symbol.asyncDispose](),
  }
}

test('a revert restores the content of the disks, and other branches are kept', { timeout: 60_000 }, async () => {
  await using s = await withDisks()
  await s.write(1)
  const one = await s.take('one')
  await s.write(2)
  const two = await s.take('two')
  await s.write(3)
  expect(await s.read()).toEqual([3, 3])
  await s.succeeds(s.snapshots.revert(s.id, one, { discardCurrentState: true }, BY))
  expect(await s.read()).toEqual([1, 1])
  await s.write(4)
  await s.succeeds(s.snapshots.revert(s.id, two, { saveAs: 'the other way' }, BY))
  expect(await s.read()).toEqual([2, 2])
  const { snapshots, currentId } = await s.snapshots.list(s.id)
  expect(currentId).toBe(two)
  expect(snapshots.map(({ name, config }) => [name, config.parentId])).toEqual([
    ['one', null],
    ['two', one],
    ['the other way', one],
  ])
  await s.succeeds(s.snapshots.revert(s.id, snapshots[2]?.id ?? '', { discardCurrentState: true }, BY))
  expect(await s.read()).toEqual([4, 4])
})

test.each([
  ['first', [0, 1, 2]],
  ['middle', [1, 2, 0]],
])(
  'deleting snapshots, the %s one first, changes neither the VM nor the others',
  { timeout: 60_000 },
  async (_, order) => {
    await using s = await withDisks(1)
    const ids = []
    for (const value of [1, 2, 3]) {
      await s.write(value)
      ids.push(await s.take(`state ${value}`))
    }
    // Another branch, which starts from the second.
    await s.succeeds(s.snapshots.revert(s.id, ids[1] ?? '', { discardCurrentState: true }, BY))
    await s.write(4)
    for (const [index, which] of order.entries()) {
      await s.succeeds(s.snapshots.remove(s.id, ids[which] ?? '', BY))
      expect(await s.read()).toEqual([4])
      const left = order[index + 1]
      if (left === undefined) break
      await s.succeeds(s.snapshots.revert(s.id, ids[left] ?? '', { saveAs: 'now' }, BY))
      expect(await s.read()).toEqual([left + 1])
      const now = (await s.snapshots.list(s.id)).snapshots.find(({ name }) => name === 'now')?.id ?? ''
      await s.succeeds(s.snapshots.revert(s.id, now, { discardCurrentState: true }, BY))
      await s.succeeds(s.snapshots.remove(s.id, now, BY))
      expect(await s.read()).toEqual([4])
    }
    // A link and a file.
    expect(await readdir(s.directory)).toHaveLength(2)
    expect(await s.snapshots.list(s.id)).toEqual({ snapshots: [], currentId: null })
  },
)

test('a version that does not know snapshots opens the current files, and its writes are there afterwards', async () => {
  await using s = await withDisks()
  await s.write(1)
  const one = await s.take('one')
  await s.write(2)
  const { vm } = s.t.service.get(s.id)
  const made = vm.config.disks.map(disk => s.t.pool.volumePath(disk.volumeId))
  expect(await Promise.all(made.map(s.valueIn))).toEqual([2, 2])
  // It defines the VM with the only names that it knows, and the guest writes there.
  for (const [index, path] of made.entries()) s.t.driver.simulate.snapshot(s.id, vm.config.disks[index]?.id ?? '', path)
  await s.write(5)
  const next = await s.t.again()
  for (const [action, power] of [
    ['start', 'running'],
    ['stop', 'off'],
  ] as const) {
    await next.power(s.id, action, BY)
    await expect.poll(() => next.get(s.id).vm.state).toMatchObject({ power, taskId: null })
  }
  expect(await s.read()).toEqual([5, 5])
  expect((await s.paths()).every(path => !made.includes(path))).toBe(true)
  await next.snapshots.revert(s.id, one, { discardCurrentState: true }, BY)
  await expect.poll(s.read).toEqual([1, 1])
})

test('deleting the VM leaves nothing of its snapshots', async () => {
  await using s = await withDisks()
  await disableBin(s.t.storage)
  await s.take('one')
  await s.take('two')
  await s.succeeds(s.t.service.remove(s.id, true, BY))
  expect(await readdir(s.directory)).toEqual([])
  expect(await readdir(`${s.directory}/../snapshots`)).toEqual([])
})

test.each(['add', 'useAll', 'restoreFirmware'])(
  'a failed revert (%s) is not repeated by the next start, after which the guest has written',
  async step => {
    let fails = false
    const failing = <T extends object>(target: T): T => {
      const run = Reflect.get(target, step)
      if (typeof run !== 'function') return target
      let calls = 0
      const broken = async (...parameters: unknown[]) => {
        // The second disk is the one that fails.
        if (fails && ++calls === (step === 'add' ? 2 : 1)) throw new Error('out of order')
        return await run.apply(target, parameters)
      }
      return { ...target, [step]: broken }
    }
    await using s = await withDisks(2, {
      wrapDriver: failing,
      wrapStorage: storage => ({ ...storage, layers: failing(storage.layers) }),
    })
    await s.write(1)
    const one = await s.take('one')
    await s.write(2)
    const before = await readdir(s.directory)
    await s.succeeds(s.t.service.power(s.id, 'start', BY))
    fails = true
    expect((await s.t.ended(s.snapshots.revert(s.id, one, { discardCurrentState: true }, BY))).status).toBe('failed')
    await expect.poll(() => s.t.service.get(s.id).vm.state.power).toBe('running')
    await s.succeeds(s.t.service.power(s.id, 'stop', BY))
    expect(await s.read()).toEqual([2, 2])
    expect(await readdir(s.directory)).toEqual(before)
    await s.write(3)
    await s.t.again()
    expect(await s.read()).toEqual([3, 3])
  },
)

test('snapshots of a VM that an earlier version deleted are removed, and its volumes are free', async () => {
  await using s = await withDisks(1)
  await s.write(1)
  await s.take('one')
  await s.write(2)
  const volumeId = s.t.service.get(s.id).vm.config.disks[0]?.volumeId ?? ''
  const { path } = await s.t.storage.volumeForVm(volumeId)
  await s.t.driver.undefine(s.id)
  await vmRecords(s.t.core).delete(s.id)
  await s.t.again()
  expect(await readKind(s.t.core.store, snapshotKind).list()).toEqual([])
  expect(await s.valueIn(path)).toBe(2)
})

test('a volume whose record an earlier version changed stays in its current file', async () => {
  await using s = await withDisks(1)
  await s.take('one')
  const [path] = await s.paths()
  const { volumes } = storageRecords(s.t.core)
  const volumeId = s.t.service.get(s.id).vm.config.disks[0]?.volumeId ?? ''
  await volumes.update(volumeId, ({ config: { file: _, ...config } }) => ({ config }))
  expect(await s.t.storage.volumeForVm(volumeId)).toMatchObject({ path })
})

test('a volume does not follow a definition to a missing file', async () => {
  await using s = await withDisks(1)
  const [path = ''] = await s.paths()
  const volumeId = s.t.service.get(s.id).vm.config.disks[0]?.volumeId ?? ''
  await s.t.storage.noteCurrentFile(volumeId, { path: `${path}.gone`, format: 'qcow2' })
  expect(await s.t.storage.volumeForVm(volumeId)).toMatchObject({ path })
})

test('backing files of one that virsh named are kept', async () => {
  await using s = await withDisks(1)
  await s.write(1)
  const one = await s.take('one')
  await s.write(2)
  const [disk] = s.t.service.get(s.id).vm.config.disks
  const [path = ''] = await s.paths()
  const named = join(s.directory, 'before-update.qcow2')
  await createOverlay(named, { path, format: 'qcow2' }, 2 ** 30)
  s.t.driver.simulate.snapshot(s.id, disk?.id ?? '', named)
  const two = await s.take('two')
  await s.succeeds(s.snapshots.revert(s.id, one, { discardCurrentState: true }, BY))
  await s.succeeds(s.snapshots.revert(s.id, two, { discardCurrentState: true }, BY))
  expect(await s.read()).toEqual([2])
})

test('memory is loaded into a VM that was renamed, unless another one has its former name', async () => {
  await using s = await withDisks(1)
  await s.succeeds(s.t.service.power(s.id, 'start', BY))
  const one = await s.take('one', { memory: true })
  await s.succeeds(s.t.service.power(s.id, 'stop', BY))
  await s.t.service.update(s.id, { name: 'renamed' }, s.t.service.get(s.id).revision)
  const other = await s.t.make({ name: 'web-1', disks: [] })
  await expect(s.snapshots.revert(s.id, one, { discardCurrentState: true }, BY)).rejects.toThrow(/"web-1"/)
  await s.t.service.update(other, { name: 'web-2' }, s.t.service.get(other).revision)
  await s.succeeds(s.snapshots.revert(s.id, one, { discardCurrentState: true }, BY))
})

test('a snapshot with memory needs no guest agent to flush data', async () => {
  await using s = await withDisks(1)
  await s.succeeds(s.t.service.power(s.id, 'start', BY))
  await s.take('one', { memory: true, quiesce: true })
})

test('a snapshot is not deleted when the merge could fill the pool', async () => {
  const pool = { availableBytes: 2 ** 40 }
  await using s = await withDisks(1, {
    makePool: root => ({
      ...createDirPool({ root, requireMount: false }),
      space: async () => ({ capacityBytes: 2 ** 40, ...pool }),
    }),
  })
  const one = await s.take('one')
  await s.write(1)
  pool.availableBytes = 1000
  await expect(s.snapshots.remove(s.id, one, BY)).rejects.toMatchObject({ code: 'no_space' })
  pool.availableBytes = 2 ** 30
  await s.succeeds(s.snapshots.remove(s.id, one, BY))
  expect(await s.read()).toEqual([1])
})

test('no memory is requested from a VM that cannot provide it, from its next start on', async () => {
  await using s = await withDisks(1)
  await s.succeeds(s.t.service.power(s.id, 'start', BY))
  await s.t.service.update(s.id, { clipboard: true }, s.t.service.get(s.id).revision)
  const one = await s.take('one', { memory: true })
  await s.succeeds(s.t.service.power(s.id, 'stop', BY))
  await s.succeeds(s.t.service.power(s.id, 'start', BY))
  const taking = s.snapshots.take(s.id, wanted('two', { memory: true }), BY)
  await expect(taking).rejects.toThrow('because it shares its clipboard')
  await s.take('two')
  await s.succeeds(s.snapshots.revert(s.id, one, { saveAs: 'three' }, BY))
})

test('a disk that was added after a snapshot keeps its limits with its volume when the VM is reverted', async () => {
  await using t = await testVms()
  const id = await t.make()
  await t.ended(t.service.snapshots.take(id, wanted('before'), BY))
  await t.ended(t.service.addDisk(id, NewDisk.parse({ sizeGiB: 1 }), BY))
  const added = t.service.get(id).vm.config.disks[1]
  const limits = { iops: 500 }
  await t.service.updateDisk(id, added?.id ?? '', { limits })
  const [snapshot] = (await t.service.snapshots.list(id)).snapshots
  await t.ended(t.service.snapshots.revert(id, snapshot?.id ?? '', { discardCurrentState: true }, BY))
  expect(t.service.get(id).vm.config.disks).toHaveLength(1)
  expect((await t.storage.volumeForVm(added?.volumeId ?? '')).limits).toMatchObject(limits)
})

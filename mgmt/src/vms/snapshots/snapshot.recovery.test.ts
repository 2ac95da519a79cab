import { readdir, readlink } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { readSimDisk, writeSimDisk } from '../../storage/driver/layer.sim.ts'
import { createSimPool } from '../../storage/driver/pool.driver.sim.ts'
import { deathAt, READS_OF_VMS } from '../../testing/death.ts'
import { BY, type TestVmsOptions, testVms } from '../../testing/vms.ts'
import type { VmService } from '../vm.service.ts'
import { SnapshotCreate } from './snapshot.schema.ts'
import { snapshotRecords } from './snapshot.store.ts'

type Test = Awaited<ReturnType<typeof testVms>>

/** Only every n-th moment is tried; all of them take minutes. */
const STRIDE = process.env.EVERY_MOMENT === undefined ? 7 : 1

/** The service is killed during operations on VMs and their disks. */
function killableService() {
  const death = deathAt()
  const options: TestVmsOptions = {
    wrapDriver: driver => death.killable(driver, READS_OF_VMS),
    wrapStorage: storage => ({
      ...storage,
      layers: death.killable(storage.layers, /^(list|sizeOf|space|nextFile|statePath|hasState|listStates)$/),
    }),
  }
  return { ...death, options }
}

const take = (name: string, more = {}) => SnapshotCreate.parse({ name, ...more })

/** Two disks with the snapshots "one" (1), "two" (2) and "three" (3); the guest wrote 4 since. */
async function history(t: Test, isOn: boolean) {
  const id = await t.make({ disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }] })
  if (isOn) await t.ended(t.service.power(id, 'start', BY))
  const disks = async () => (await t.driver.get(id))?.hardware.disks.map(disk => disk.path) ?? []
  const write = async (value: number) => {
    for (const path of await disks()) await writeSimDisk(path, value)
  }
  for (const [index, name] of ['one', 'two', 'three'].entries()) {
    await write(index + 1)
    await t.ended(t.service.snapshots.take(id, take(name), BY))
  }
  await write(4)
  const { snapshots } = await t.service.snapshots.list(id)
  return { id, disks, ids: snapshots.map(snapshot => snapshot.id) }
}

type Operation = (service: VmService, id: string, ids: string[]) => Promise<unknown>
const ALL = ['one', 'two', 'three']
interface Allowed {
  /** Values that the disks may contain afterwards. */
  now: number[]
  /** Snapshots that may exist. */
  left: string[][]
}
/** With the power of the VM. */
const OPERATIONS: [string, 'on' | 'off', Operation, Allowed][] = [
  [
    'taking one with memory',
    'on',
    (service, id) => service.snapshots.take(id, take('four', { memory: true }), BY),
    { now: [4], left: [ALL, [...ALL, 'four']] },
  ],
  [
    'going back to the first',
    'on',
    (service, id, ids) => service.snapshots.revert(id, ids[0] ?? '', { discardCurrentState: true }, BY),
    { now: [4, 1], left: [ALL] },
  ],
  [
    'deleting the second',
    'off',
    (service, id, ids) => service.snapshots.remove(id, ids[1] ?? '', BY),
    { now: [4], left: [ALL, ['one', 'three']] },
  ],
  [
    'deleting the last',
    'on',
    (service, id, ids) => service.snapshots.remove(id, ids[2] ?? '', BY),
    { now: [4], left: [ALL, ['one', 'two']] },
  ],
]

/** Invariants after any interruption: nothing incomplete, no surplus file, and each state readable. */
async function expectWhole(t: Test, service: VmService, id: string, power: 'on' | 'off', allowed: Allowed) {
  const phases = async () => (await service.snapshots.list(id)).snapshots.map(({ state }) => state.phase)
  await expect.poll(phases).not.toContain('deleting')
  await expect.poll(() => service.get(id).vm.state.power).toBe(power === 'on' ? 'running' : 'off')
  await expect.poll(() => service.get(id).vm.state.taskId).toBeNull()
  const { snapshots } = await service.snapshots.list(id)
  expect(allowed.left).toContainEqual(snapshots.map(({ name }) => name))
  expect(snapshots.map(({ state }) => state.phase)).toEqual(snapshots.map(() => 'ready'))
  expect(service.get(id).vm.state).toMatchObject({ taskId: null, problem: null })
  const defined = (await t.driver.get(id))?.hardware.disks.map(disk => disk.path) ?? []
  const values = await Promise.all(defined.map(readSimDisk))
  expect(allowed.now).toContain(values[0])
  expect(values[1]).toBe(values[0])
  // Other versions of the service would continue in the same file.
  const links = service.get(id).vm.config.disks.map(disk => t.pool.volumePath(disk.volumeId))
  const directory = dirname(links[0] ?? '')
  expect(await Promise.all(links.map(async link => join(directory, await readlink(link))))).toEqual(defined)
  // A link and the current file for each disk, and a file for each snapshot of it.
  const files = 2 * (2 + snapshots.length)
  expect(await readdir(directory)).toHaveLength(files)
  for (const { id: snapshotId, name } of snapshots) {
    const task = await service.snapshots.revert(id, snapshotId, { discardCurrentState: true }, BY)
    await expect.poll(() => service.get(id).vm.state.taskId).not.toBe(task.id)
    const paths = (await t.driver.get(id))?.hardware.disks.map(disk => disk.path) ?? []
    const value = ['', 'one', 'two', 'three', 'four'].indexOf(name)
    expect(await Promise.all(paths.map(readSimDisk)), name).toEqual([value, value])
  }
  expect(await readdir(directory)).toHaveLength(files)
}

test.each(OPERATIONS)(
  '%s of a VM that is %s: killed at every moment, a restart completes or undoes it',
  { timeout: 600_000 },
  async (what, power, operate, allowed) => {
    let moments = 0
    // A revert has few steps, and switches the VM off between two of them.
    const stride = what.startsWith('going back') ? 1 : STRIDE
    for (let moment = 1; ; moment += stride) {
      const death = killableService()
      await using t = await testVms(death.options)
      const { id, ids } = await history(t, power === 'on')
      death.killAt(moment)
      // The first steps are the checks of the request, which then never returns.
      const ended = operate(t.service, id, ids).then(async () => {
        await expect.poll(() => t.service.get(id).vm.state.taskId).toBeNull()
      })
      const isDead = await Promise.race([death.died.then(() => true), ended.then(() => false)])
      ended.catch(() => {})
      death.state.dies = 0
      await expectWhole(t, await t.again(), id, power, allowed)
      death.releaseCalls()
      if (!isDead) break
      moments += 1
    }
    expect(moments).toBeGreaterThan(1)
  },
)

test('a merge that takes hours delays neither the service nor the start of the VM', async () => {
  const slow = Promise.withResolvers<void>()
  await using t = await testVms({
    makePool(root) {
      const pool = createSimPool({ root })
      const merge: typeof pool.layers.merge = async (...how) => {
        await slow.promise
        await pool.layers.merge(...how)
      }
      return { ...pool, layers: { ...pool.layers, merge } }
    },
  })
  const { id, ids } = await history(t, false)
  await snapshotRecords(t.core).update(ids[1] ?? '', { phase: 'deleting' })
  const next = await t.again()
  await expect.poll(() => next.get(id).vm.state.taskId).not.toBeNull()
  slow.resolve()
  const left = async () => (await next.snapshots.list(id)).snapshots.map(({ name }) => name)
  await expect.poll(left).toEqual(['one', 'three'])
})

test('a snapshot that libvirt completes for a service that was killed exists', async () => {
  const asked = Promise.withResolvers<ReadonlyMap<string, string>>()
  const { promise: never, reject: releaseCalls } = Promise.withResolvers<never>()
  await using t = await testVms({
    wrapDriver: driver => ({
      ...driver,
      async switchDisks(_, paths) {
        asked.resolve(paths)
        await never
      },
    }),
  })
  const id = await t.make()
  await t.ended(t.service.power(id, 'start', BY))
  await t.service.snapshots.take(id, take('one'), BY)
  const paths = await asked.promise
  const endSnapshot = () => t.driver.switchDisks(id, paths, { signal: new AbortController().signal })
  Object.assign(t.driver, { endSnapshot })
  const next = await t.again()
  const volumeId = next.get(id).vm.config.disks[0]?.volumeId ?? ''
  const [path] = paths.values()
  await expect.poll(async () => (await t.storage.volumeForVm(volumeId)).path).toBe(path)
  expect((await next.snapshots.list(id)).snapshots).toMatchObject([{ name: 'one', state: { phase: 'ready' } }])
  releaseCalls(new Error('the test is over'))
})

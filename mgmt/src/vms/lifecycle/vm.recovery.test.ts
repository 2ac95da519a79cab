import { describe, expect, test } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { newId } from '../../core/lib/id.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { VmConfig } from '../../model/vms/vm.schema.ts'
import type { StoragePort } from '../../storage/storage.port.ts'
import { BY, testVms, wanted } from '../../testing/vms.ts'
import { waitingVms } from '../power/vm.waiting.ts'
import type { VmDriver } from '../vm.driver.ts'

/** Calls that hang as if the process had been killed in them, until the test is over. */
const hanging: ((reason: Error) => void)[] = []
const never = () => new Promise<never>((_, reject) => void hanging.push(reject))
const releaseCalls = () => {
  for (const reject of hanging.splice(0)) reject(new Error('the test is over'))
}
const fail = async () => {
  throw new Error('injected')
}

/** The n-th call of `method` does `what` instead; all others are passed on. */
function onCall<T extends object>(target: T, method: keyof T, n: number, what: () => Promise<never>): T {
  let calls = 0
  const original = target[method]
  if (typeof original !== 'function') throw new TypeError(`${String(method)} is no method`)
  const replaced = (...parameters: unknown[]) => (++calls === n ? what() : original.apply(target, parameters))
  return { ...target, [method]: replaced }
}

/** Like `onCall`, but the call completes before it fails, as when the response is lost. */
function afterCall<T extends object>(target: T, method: keyof T, n: number, what: () => Promise<never>): T {
  let calls = 0
  const original = target[method]
  if (typeof original !== 'function') throw new TypeError(`${String(method)} is no method`)
  const replaced = async (...parameters: unknown[]) => {
    const result: unknown = await original.apply(target, parameters)
    return ++calls === n ? await what() : result
  }
  return { ...target, [method]: replaced }
}

const twoDisks = wanted({ disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }] })
type Faults = [
  string,
  { wrapDriver?: (driver: VmDriver) => VmDriver; wrapStorage?: (storage: StoragePort) => StoragePort },
]

const creationFaults = (what: () => Promise<never>): Faults[] => [
  ['the first volume', { wrapStorage: storage => onCall(storage, 'createVolume', 1, what) }],
  ['the second volume', { wrapStorage: storage => onCall(storage, 'createVolume', 2, what) }],
  ['the second volume, after it was made', { wrapStorage: storage => afterCall(storage, 'createVolume', 2, what) }],
  ['the definition', { wrapDriver: driver => onCall(driver, 'define', 1, what) }],
  ['the definition, after it was made', { wrapDriver: driver => afterCall(driver, 'define', 1, what) }],
]

describe('a creation that fails leaves nothing behind', () => {
  test.each(creationFaults(fail))('at %s', async (_, options) => {
    await using t = await testVms(options)
    const { task } = await t.service.create(twoDisks, BY)
    expect((await t.core.tasks.wait(task.id)).status).toBe('failed')
    expect(t.service.list()).toEqual([])
    expect(await t.driver.list()).toEqual([])
    expect(await t.pool.listVolumeIds()).toEqual([])
    // The name can be used again.
    await t.make()
  })
})

describe('a cancelled creation leaves nothing behind', () => {
  test('while a volume is being created', async () => {
    const started = Promise.withResolvers<void>()
    await using t = await testVms({
      wrapStorage: storage => ({
        ...storage,
        async createVolume(input, task) {
          started.resolve()
          await new Promise((_, reject) => task.signal.addEventListener('abort', () => reject(task.signal.reason)))
          return await storage.createVolume(input, task)
        },
      }),
    })
    const { task } = await t.service.create(twoDisks, BY)
    await started.promise
    t.core.tasks.cancel(task.id)
    expect((await t.core.tasks.wait(task.id)).status).toBe('cancelled')
    expect(t.service.list()).toEqual([])
    expect(await t.pool.listVolumeIds()).toEqual([])
  })
})

describe('a service that is killed while it creates', () => {
  test.each(creationFaults(never))('at %s: the next one takes everything back', async (_, options) => {
    await using t = await testVms(options)
    await t.service.create(twoDisks, BY)
    await expect.poll(() => hanging.length).toBe(1)
    const next = await t.again()
    expect(next.list()).toEqual([])
    expect(await t.driver.list()).toEqual([])
    expect(await t.pool.listVolumeIds()).toEqual([])
    releaseCalls()
  })
})

describe('a service that is killed while it deletes', () => {
  const faults: Faults[] = [
    ['the definition', { wrapDriver: driver => onCall(driver, 'undefine', 1, never) }],
    ['the volume', { wrapStorage: storage => onCall(storage, 'deleteVolume', 1, never) }],
    ['the volume, after it is gone', { wrapStorage: storage => afterCall(storage, 'deleteVolume', 1, never) }],
  ]
  test.each(faults)('at %s: the next one completes it', async (_, options) => {
    await using t = await testVms({ ...options, withoutBin: true })
    const id = await t.make()
    await t.service.remove(id, true, BY)
    await expect.poll(() => hanging.length).toBe(1)
    const next = await t.again()
    expect(next.list()).toEqual([])
    expect(await t.driver.list()).toEqual([])
    expect(await t.pool.listVolumeIds()).toEqual([])
    releaseCalls()
  })

  test('volumes that were to be kept are kept', async () => {
    await using t = await testVms({ wrapDriver: driver => onCall(driver, 'undefine', 1, never) })
    const id = await t.make()
    await t.service.remove(id, false, BY)
    await expect.poll(() => hanging.length).toBe(1)
    const next = await t.again()
    expect(next.list()).toEqual([])
    expect(await t.pool.listVolumeIds()).toHaveLength(1)
    releaseCalls()
  })
})

describe('autostart', () => {
  test('VMs with autostart are started once after a boot, others not', async () => {
    const config = { ...VmConfig.parse(bare), autostart: true }
    await using t = await testVms({
      async prepare({ core }) {
        const records = openKind(core, vmKind)
        await records.create({ name: 'with-host', config, phase: 'ready', hostId: core.hostId })
        await records.create({
          name: 'by-hand',
          config: { ...config, autostart: false },
          phase: 'ready',
          hostId: core.hostId,
        })
      },
    })
    const power = () => Object.fromEntries(t.service.list().map(vm => [vm.name, vm.state.power]))
    await expect.poll(power).toEqual({ 'with-host': 'running', 'by-hand': 'off' })
    const id = t.service.list().find(vm => vm.name === 'with-host')?.id ?? ''
    await expect.poll(() => t.service.get(id).vm.state.taskId).toBeNull()
    await t.ended(t.service.power(id, 'stop', BY))
    const next = await t.again()
    expect(next.get(id).vm.state.power).toBe('off')
  })

  test('follows the positions, and starts VMs without one last', async () => {
    const started: string[] = []
    const positions = { late: 7, any: undefined, first: 1, second: 1, other: undefined }
    await using t = await testVms({
      async prepare({ core }) {
        const records = openKind(core, vmKind)
        for (const [name, position] of Object.entries(positions)) {
          const startOrder = position === undefined ? null : { position, delaySeconds: 0 }
          const config = { ...VmConfig.parse(bare), autostart: true, startOrder }
          await records.create({ name, config, phase: 'ready', hostId: core.hostId })
        }
      },
      wrapDriver: driver => ({
        ...driver,
        async act(id, action) {
          started.push((await driver.get(id))?.name ?? id)
          await driver.act(id, action)
        },
      }),
    })
    await expect.poll(() => started).toEqual(['first', 'second', 'late', 'any', 'other'])
    await t.core.tasks.close(5_000)
  })

  test('starts a VM when the pool with its disk is online, whose server may boot more slowly', async () => {
    let isAway = true
    let refusals = 0
    await using t = await testVms({
      async prepare({ core }) {
        const disks = [{ id: newId(), volumeId: newId(), bus: 'virtio' }]
        const config = VmConfig.parse({ ...bare, autostart: true, disks })
        await openKind(core, vmKind).create({ name: 'nas', config, phase: 'ready', hostId: core.hostId })
      },
      wrapStorage: storage => ({
        ...storage,
        layers: { ...storage.layers, ensurePermanentName: async () => false },
        refuseIncomplete: async () => {},
        async volumeForVm() {
          if (isAway) {
            refusals += 1
            throw new ApiError('unavailable', 'The server does not respond.')
          }
          return { name: 'data', path: '/pool/data.qcow2', format: 'qcow2' }
        },
      }),
    })
    const power = () => t.service.list().map(vm => vm.state.power)
    // Once in its turn, and once more when it is postponed.
    await expect.poll(() => refusals).toBeGreaterThan(1)
    expect(power()).toEqual(['off'])
    isAway = false
    t.core.events.resource('pools', newId(), 'updated')
    await expect.poll(power).toEqual(['running'])
  })

  test('keeps the order when a pool is late, and does not delay VMs without a position', async () => {
    let isAway = true
    const started: string[] = []
    await using t = await testVms({
      async prepare({ core }) {
        const records = openKind(core, vmKind)
        const make = async (name: string, position?: number, disks: object[] = []) => {
          const startOrder = position === undefined ? null : { position, delaySeconds: 0 }
          const config = VmConfig.parse({ ...bare, autostart: true, startOrder, disks })
          await records.create({ name, config, phase: 'ready', hostId: core.hostId })
        }
        await make('database', 2, [{ id: newId(), volumeId: newId(), bus: 'virtio' }])
        await make('web', 3)
        await make('names', 1)
        await make('time', 2)
        await make('other')
      },
      wrapStorage: storage => ({
        ...storage,
        layers: { ...storage.layers, ensurePermanentName: async () => false },
        refuseIncomplete: async () => {},
        async volumeForVm() {
          if (isAway) throw new ApiError('unavailable', 'The server does not respond.')
          return { name: 'data', path: '/pool/data.qcow2', format: 'qcow2' }
        },
      }),
      wrapDriver: driver => ({
        ...driver,
        async act(id, action) {
          started.push((await driver.get(id))?.name ?? id)
          await driver.act(id, action)
        },
      }),
    })
    await expect.poll(() => started).toEqual(['names', 'time', 'other'])
    await expect.poll(() => t.driver.isAutostartDue()).toBe(false)
    expect(started).toHaveLength(3)
    isAway = false
    t.core.events.resource('pools', newId(), 'updated')
    await expect.poll(() => started.slice(3)).toEqual(['database', 'web'])
    await t.core.tasks.close(5_000)
  })

  test('lets the next service wait for pools that are not online yet', async () => {
    await using t = await testVms({
      async prepare({ core, ports }) {
        const records = openKind(core, vmKind)
        const make = { kind: 'test', title: 'Make a VM', targets: [], requestor: 'system' }
        const { id } = await core.tasks.start(make, async task => {
          const owner = { kind: 'vms', id: newId(), name: 'nas' } as const
          const volume = await ports.storage.createVolume(
            { name: 'data', sizeBytes: 2 ** 30, imageId: null, owner },
            task,
          )
          const disks = [{ id: newId(), volumeId: volume.id, bus: 'virtio' }]
          const config = VmConfig.parse({ ...bare, autostart: true, disks })
          await records.create({ name: 'nas', config, phase: 'ready', hostId: core.hostId })
        })
        expect((await core.tasks.wait(id)).error).toBeNull()
      },
      wrapStorage: storage => ({
        ...storage,
        volumeForVm: () => Promise.reject(new ApiError('unavailable', 'The server does not respond.')),
      }),
    })
    await expect.poll(() => t.driver.isAutostartDue()).toBe(false)
    expect(t.service.list().map(vm => vm.state.power)).toEqual(['off'])
    const next = await t.again()
    await expect.poll(() => next.list().map(vm => vm.state.power)).toEqual(['running'])
  })

  test('keeps VMs waiting for their pool while the host is in maintenance', async () => {
    let isAway = true
    await using t = await testVms({
      async prepare({ core }) {
        const disks = [{ id: newId(), volumeId: newId(), bus: 'virtio' }]
        const config = VmConfig.parse({ ...bare, autostart: true, disks })
        await openKind(core, vmKind).create({ name: 'nas', config, phase: 'ready', hostId: core.hostId })
      },
      wrapStorage: storage => ({
        ...storage,
        layers: { ...storage.layers, ensurePermanentName: async () => false },
        refuseIncomplete: async () => {},
        async volumeForVm() {
          if (isAway) throw new ApiError('unavailable', 'The server does not respond.')
          return { name: 'data', path: '/pool/data.qcow2', format: 'qcow2' }
        },
      }),
    })
    await expect.poll(() => t.driver.isAutostartDue()).toBe(false)
    const noted = () => waitingVms(t.core).ids()
    const ids = t.service.list().map(vm => vm.id)
    await expect.poll(noted).toEqual(ids)

    let asked = 0
    const get = () => {
      asked += 1
      return 'alpha is in maintenance mode'
    }
    Object.defineProperty(t.platform, 'whyNoVms', { configurable: true, get })
    isAway = false
    t.core.events.resource('pools', newId(), 'updated')
    await expect.poll(() => asked).toBeGreaterThan(0)
    expect([await noted(), t.service.list().map(vm => vm.state.power)]).toEqual([ids, ['off']])

    Reflect.deleteProperty(t.platform, 'whyNoVms')
    t.core.events.resource('hosts', t.core.hostId, 'updated')
    await expect.poll(() => t.service.get(ids[0] ?? '').vm.state.power).toBe('running')
    await expect.poll(noted).toEqual([])
  })

  test('continues after a reboot with VMs that waited before, also without autostart', async () => {
    await using t = await testVms({
      async prepare({ core }) {
        const records = openKind(core, vmKind)
        const config = VmConfig.parse(bare)
        const { id } = await records.create({ name: 'waited', config, phase: 'ready', hostId: core.hostId })
        await waitingVms(core).add([id, newId()])
        await waitingVms(core).add([newId()])
      },
    })
    await expect.poll(() => t.service.list().map(vm => vm.state.power)).toEqual(['running'])
  })

  test('starts VMs again whose shutdown could no longer be cancelled', async () => {
    await using t = await testVms()
    const id = await t.make({ start: true })
    const { startedAt } = t.service.get(id).vm.state
    await t.service.act(id, 'shutdown')
    await t.service.startAgain([id], new AbortController().signal)
    const { state } = t.service.get(id).vm
    expect([state.power, state.startedAt === startedAt]).toEqual(['running', false])
  })

  test('continues in the next service when one ends in the meantime', async () => {
    const [begun, proceed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    await using t = await testVms({
      async prepare({ core }) {
        const records = openKind(core, vmKind)
        const config = { ...VmConfig.parse(bare), autostart: true }
        for (const name of ['one', 'two']) {
          await records.create({ name, config, phase: 'ready', hostId: core.hostId })
        }
      },
      wrapDriver: driver => ({
        ...driver,
        async act(id, action) {
          begun.resolve()
          await proceed.promise
          await driver.act(id, action)
        },
      }),
    })
    await begun.promise
    const ended = t.core.tasks.close(5_000)
    proceed.resolve()
    await ended
    const next = await t.again()
    await expect.poll(() => next.list().map(vm => vm.state.power)).toEqual(['running', 'running'])
  })
})

const bare = {
  description: '',
  cpus: 1,
  memoryMiB: 64,
  firmware: 'bios',
  hardwareVirtualisation: true,
  autostart: false,
  bootOrder: ['disk'],
  cdromImageId: null,
  disks: [],
  nics: [],
  tags: [],
}

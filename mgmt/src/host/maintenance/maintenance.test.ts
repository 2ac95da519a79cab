import { once } from 'node:events'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { type TestCore, testCore } from '../../testing/core.ts'
import type { VmReturnPort } from '../../vms/migration/migration.port.ts'
import type { GuestShutdownPort } from '../guest-shutdown/guest-shutdown.port.ts'
import { createMaintenanceService, type MaintenanceService } from './maintenance.service.ts'

const BY = { name: 'admin' }
const VMS = ['web', 'db']
let core: TestCore
let running: string[]
/** Has the guests shut down. */
let shutDown: () => void
/** Has that fail. */
let fail: (error: Error) => void
/** The VMs that other hosts were requested to start. */
let moved: string[]
let service: MaintenanceService
/** The present service is shutting down the guests. */
let isAsked: boolean
let migrateBack: VmReturnPort['migrateBack']
/** The evacuated VMs stay where they are. */
let isForgotten: boolean

function create(): MaintenanceService {
  isAsked = false
  const guestShutdown: Pick<GuestShutdownPort, 'end'> = {
    async end(_hostId, { signal }) {
      await new Promise<void>((resolve, reject) => {
        isAsked = true
        shutDown = resolve
        fail = reject
        signal.addEventListener('abort', () => reject(signal.reason))
      })
      running = []
    },
  }
  return createMaintenanceService(core, {
    hosts: { hostIds: () => [core.hostId], hostName: () => 'alpha' },
    guests: {
      running: async () => running.map(name => ({ id: name, name, isPaused: false })),
      awaitArrivals: async () => {},
      act: async () => {},
      moveRunning: async () => {},
      preview: async (_hostId, { vmIds = running } = {}) =>
        vmIds.map(id => ({
          id,
          name: id,
          outcome: 'stays',
          hostName: null,
          reason: 'It has to.',
          localDiskBytes: null,
          poolName: null,
        })),
      async moveAway(_hostId, { start }) {
        moved = [...start]
      },
      startAgain: async ids => void running.push(...ids.filter(id => !running.includes(id))),
    },
    guestShutdown,
    vmMoves: {
      returns: {
        evacuated: async () => [],
        migrateBack: (...of) => migrateBack(...of),
        async forget() {
          isForgotten = true
        },
      },
    },
  })
}
const isWaiting = () => expect.poll(() => [isAsked, service.stateOf(core.hostId)]).toEqual([true, 'entering'])
const ended = async (task: Promise<{ id: string }>) => (await core.tasks.wait((await task).id)).status

beforeEach(async () => {
  core = testCore()
  running = [...VMS]
  moved = []
  service = create()
  await service.start()
})
afterEach(() => core.close())

test('a host in maintenance has no running VMs, and starts the same ones afterwards', async () => {
  expect(service.whyNoVms(core.hostId)).toBeUndefined()
  const entering = service.enter(core.hostId, BY)
  await isWaiting()
  expect(service.whyNoVms(core.hostId)).toBe('alpha is in maintenance mode')
  shutDown()
  expect([await ended(entering), running, service.stateOf(core.hostId)]).toEqual(['succeeded', [], 'on'])
  await expect(service.enter(core.hostId, BY)).rejects.toThrow('alpha is already in maintenance mode.')

  // The service, or the host, was restarted.
  service = create()
  await service.start()
  expect(service.stateOf(core.hostId)).toBe('on')
  expect(await service.preview(core.hostId)).toMatchObject({ phase: 'on', vms: [{ name: 'web' }, { name: 'db' }] })
  expect([await ended(service.exit(core.hostId, BY)), running]).toEqual(['succeeded', VMS])
  expect(service.stateOf(core.hostId)).toBe('off')
  await expect(service.exit(core.hostId, BY)).rejects.toThrow('alpha is not in maintenance mode.')
  await expect(service.enter('another', BY)).rejects.toThrow('another')
})

test('other hosts take over its VMs on request, also after a restart of the service', async () => {
  const task = await service.enter(core.hostId, BY, { moveVms: true })
  await isWaiting()
  await core.tasks.close(1_000)
  expect(task.id).toBeDefined()
  const { store, hostStore } = core
  core = { ...testCore(store), hostStore, hostId: core.hostId }
  service = create()
  await service.start()
  await isWaiting()
  shutDown()
  await expect.poll(() => service.stateOf(core.hostId)).toBe('on')
  expect(moved).toEqual(VMS)
})

test('cancelling it ends the maintenance, and starts the VMs that were already off', async () => {
  const task = await service.enter(core.hostId, BY)
  await isWaiting()
  running = ['db']
  core.tasks.cancel(task.id)
  await expect.poll(() => service.stateOf(core.hostId)).toBe('off')
  await expect.poll(() => running.toSorted()).toEqual(VMS.toSorted())
})

test('a failure does the same', async () => {
  await service.enter(core.hostId, BY)
  await isWaiting()
  fail(new Error('the settings cannot be read'))
  await expect.poll(() => service.stateOf(core.hostId)).toBe('off')
})

test('an interrupted one is continued by the next service', async () => {
  await service.enter(core.hostId, BY)
  await isWaiting()
  await core.tasks.close(1_000)
  const { store, hostStore } = core
  core = { ...testCore(store), hostStore, hostId: core.hostId }
  service = create()
  await service.start()
  await isWaiting()
  shutDown()
  await expect.poll(() => service.stateOf(core.hostId)).toBe('on')
})

test('the next service continues to migrate VMs back, and cancelling ends only that', async () => {
  const entering = service.enter(core.hostId, BY, { moveVms: true })
  await isWaiting()
  shutDown()
  await ended(entering)
  const calls: boolean[] = []
  isForgotten = false
  migrateBack = async (_hostId, { signal }, isResumed) => {
    calls.push(isResumed)
    await once(signal, 'abort')
    signal.throwIfAborted()
  }
  await service.exit(core.hostId, BY, { returnVms: true })
  await expect.poll(() => calls).toEqual([false])
  expect([running, service.whyNoVms(core.hostId)]).toEqual([VMS, undefined])
  running = ['db']
  await core.tasks.close(60_000)
  const { store, hostStore } = core
  core = { ...testCore(store), hostStore, hostId: core.hostId }
  service = create()
  await service.start()
  await expect.poll(() => calls).toEqual([false, true])
  // A VM that a user has stopped in the meantime is not started again.
  expect([running, isForgotten]).toEqual([['db'], false])
  const task = core.tasks.cancel(core.tasks.holder(core.hostId)?.id ?? '')
  expect([(await core.tasks.wait(task.id)).status, isForgotten]).toEqual(['cancelled', true])
  await expect(service.exit(core.hostId, BY)).rejects.toThrow('alpha is not in maintenance mode.')
})

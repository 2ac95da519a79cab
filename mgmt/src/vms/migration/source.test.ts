import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { keyOf } from '../../core/kinds/keys.ts'
import { newId } from '../../core/lib/id.ts'
import { OutcomeUnknownError, type Store } from '../../core/store/store.ts'
import { migrationRecord } from '../../model/vms/migration.kind.ts'
import { type TestCore, testCore } from '../../testing/core.ts'
import { testSpec } from '../../testing/domain-spec.ts'
import { recordKey } from '../../testing/keys.ts'
import type { VmContext } from '../vm.context.ts'
import type { FirmwareFiles } from '../vm.driver.ts'
import { vmRecords } from '../vm.store.ts'
import { hostStateOf } from './migration.plan.ts'
import { migrationStore } from './migration.store.ts'
import { createMigrationQueue } from './queue/queue.ts'
import { createRecovery } from './recovery.ts'
import { createSource } from './source.ts'
import { createTarget } from './target.ts'

const OTHER = newId()
const BY = { name: 'admin' }
const packed = (text: string) => gzipSync(text).toString('base64')
const disks = [{ id: newId(), volumeId: newId(), bus: 'virtio' as const }]
const volumeKey = recordKey('volumes', disks[0]?.volumeId ?? '')
const closing = new AbortController()

const noteVolume = async (config: object) =>
  await core.store.commit([{ op: 'put', key: volumeKey, value: { hostId: core.hostId, config } }])

let root: string
let core: TestCore
let vmId: string
/** The UEFI variables of the VMs that this host has defined. */
let defined: Map<string, string>
let power: 'off' | 'running'
let snapshots: object[]
/** Whether a disk is being moved to another pool. */
let isMoving: boolean
/** What happens while another host is selected. */
let meanwhile: () => unknown

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'lqx-source-'))
  core = testCore()
  await noteVolume({})
  defined = new Map()
  power = 'off'
  snapshots = []
  isMoving = false
  meanwhile = () => {}
})
afterEach(async () => {
  await core.close()
  await rm(root, { recursive: true })
})

/** The migration of VMs, on a hypervisor that only has firmware files. `store` may lose responses. */
async function host(store: Store = core.store) {
  const here = { ...core, store }
  const records = vmRecords(here)
  await records.load(closing.signal)
  const driver = {
    define: async ({ id }: { id: string }) => void defined.set(id, defined.get(id) ?? 'new'),
    undefine: async (id: string) => void defined.delete(id),
    saveFirmware: async (id: string, { variables }: FirmwareFiles) => {
      const text = defined.get(id)
      if (text !== undefined) await writeFile(variables, text)
    },
    restoreFirmware: async (id: string, { variables }: FirmwareFiles) =>
      void defined.set(id, await readFile(variables, 'utf8')),
  }
  const context = {
    core: here,
    records,
    driver,
    assertCan() {},
    forget() {},
    learn: async () => {},
    observer: { refresh: async () => ({ power }) },
    powerOf: () => power,
    tools: {
      noteFiles: async () => {},
      layouts: { save: async () => {} },
      specOf: async (vm: { id: string }) => vm,
      storage: {
        layers: { statePath: (id: string, part: string) => join(root, `${id}.${part}`), removeState() {} },
      },
    },
    task: async (kind: string, title: string, _: unknown, { name }: typeof BY, run: () => Promise<void>) =>
      await core.tasks.start({ kind, title, targets: [], requestor: name }, run),
  } as unknown as VmContext
  const schedules = {
    handover: async () => ({}),
    adopt: async () => {},
    forget: async () => {},
  }
  const states = { pack: async () => {}, unpack: async () => {}, removeOthers: async () => {}, cleanUp: async () => {} }
  const recovery = createRecovery(context, {
    requestRepair: async () => {},
    target: createTarget(context, {
      schedules,
      states,
      startAfterFailure: () => expect.fail('no host fails'),
      live: { resume: async () => {}, adopted: async () => {} },
    }),
    liveSource: { resolve: () => expect.fail('it is off') },
    liveTarget: { start: async () => {}, review() {} },
    schedules,
    states,
  })
  const noCopy = () => expect.fail('its disk is in a shared pool')
  const source = createSource(context, {
    queue: createMigrationQueue(here, { hostStatuses: async () => [] }),
    recovery,
    schedules,
    states,
    live: {
      prepareTracking: async () => ({ begin: async () => {}, finish: async () => {} }),
      send: () => expect.fail('it is off'),
      sendImages: () => expect.fail('its drive is empty'),
      tryRequest: async () => {},
    },
    disks: {
      moveWithin: noCopy,
      transfer: noCopy,
      abortTransfer: noCopy,
      async release() {
        if (isMoving) throw new ApiError('illegal_state', '"data" is still being moved to another pool.')
      },
    },
    snapshotsOf: () => snapshots as never[],
    hostName: () => 'alpha',
    placement: {
      async otherHost() {
        await meanwhile()
        return { id: OTHER, name: 'bravo', because: 'It is the only one.', copied: [], isItsPool: false }
      },
    },
  })
  const vm = await records.create({
    name: 'web',
    config: testSpec({ disks }).config,
    phase: 'ready',
    hostId: core.hostId,
  })
  vmId = vm.id
  return { records, move: async () => (await source.migrate(vm, { start: false }, BY)).task }
}
const migrationNow = async () => await migrationStore(core).get(vmId)
const ownerNow = async () => await core.store.get(recordKey('vms', vmId))

test('a VM that moves again before the previous move has finished keeps its firmware', async () => {
  const { move } = await host()
  // The state that a service leaves when it ends after the VM was undefined.
  const hostState = { variables: packed('boot entries') }
  const own = { hostId: core.hostId, sourceName: 'alpha', hostState, start: false, afterFailure: false }
  await migrationStore(core).put(vmId, { phase: 'defining', ...own })
  const task = await move()
  await expect.poll(async () => (await migrationNow())?.hostId).toBe(OTHER)
  const { variables = '' } = hostStateOf(await migrationNow()) ?? {}
  expect(gunzipSync(Buffer.from(variables, 'base64')).toString()).toBe('boot entries')
  await migrationStore(core).delete(vmId)
  expect((await core.tasks.wait(task.id)).error).toBeNull()
})

test('a VM that is started or changed while another host is selected stays where it is', async () => {
  const { move, records } = await host()
  defined.set(vmId, 'boot entries')
  const refused = async (change: () => unknown) => {
    meanwhile = change
    expect((await core.tasks.wait((await move()).id)).error?.message).toContain('started or changed in the meantime')
    expect([defined.has(vmId), (await ownerNow())?.value]).toMatchObject([true, { hostId: core.hostId }])
    power = 'off'
  }
  await refused(() => {
    power = 'running'
  })
  await refused(() => {
    snapshots = [{ id: newId(), phase: 'ready', config: { title: 'new', vm: {}, disks: [] } }]
  })
  snapshots = []
  await refused(async () => await records.update(vmId, { name: 'db' }))
})

test('a VM stays while one of its disks is moved to another pool', async () => {
  const { move } = await host()
  defined.set(vmId, 'boot entries')
  isMoving = true
  expect((await core.tasks.wait((await move()).id)).error?.message).toContain('still being moved to another pool')
  expect([defined.has(vmId), (await ownerNow())?.value]).toMatchObject([true, { hostId: core.hostId }])
})

/** A store whose commits to the other host have no response. */
function silent(handOver: (commit: () => ReturnType<Store['commit']>) => Promise<unknown>): Store {
  const commit: Store['commit'] = async (operations, conditions) => {
    const isHandOver = operations.some(
      each => each.key === recordKey('vms', vmId) && JSON.stringify(each).includes(OTHER),
    )
    if (!isHandOver) return await core.store.commit(operations, conditions)
    await handOver(() => core.store.commit(operations, conditions))
    throw new OutcomeUnknownError()
  }
  return { ...core.store, commit }
}

test('a commit that arrives after the VM was defined again does not hand it to another host', async () => {
  let late: (() => ReturnType<Store['commit']>) | undefined
  const store = silent(async commit => {
    late = commit
  })
  const { move } = await host(store)
  defined.set(vmId, 'boot entries')
  expect((await core.tasks.wait((await move()).id)).error?.code).toBe('unavailable')
  expect(defined.get(vmId)).toBe('boot entries')
  expect(await late?.()).toMatchObject({ ok: false })
  expect((await ownerNow())?.value).toMatchObject({ hostId: core.hostId })
})

test('a VM that another host received is not defined here, although this host learns of that late', async () => {
  let before: Awaited<ReturnType<Store['get']>>
  const store = silent(async commit => {
    before = await core.store.get(keyOf(migrationRecord, vmId))
    await commit()
  })
  const { move } = await host({
    ...store,
    get: async key => (key === before?.key ? before : await core.store.get(key)),
  })
  defined.set(vmId, 'boot entries')
  expect((await core.tasks.wait((await move()).id)).error?.code).toBe('unavailable')
  expect(defined.has(vmId)).toBe(false)
  expect(await migrationNow()).toMatchObject({ hostId: OTHER, hostState: { variables: packed('boot entries') } })
})

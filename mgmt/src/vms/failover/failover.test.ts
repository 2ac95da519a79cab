import { readFile, writeFile } from 'node:fs/promises'
import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import type { Condition } from '../../core/store/store.ts'
import type { PowerState } from '../../model/vms/vm.schema.ts'
import { StorageNotReady } from '../../storage/not-ready.rules.ts'
import { deathAt } from '../../testing/death.ts'
import { recordKey } from '../../testing/keys.ts'
import { protectedHosts, SOON } from '../../testing/protected-hosts.ts'
import { type TwoHosts, twoHosts } from '../../testing/two-hosts.ts'
import { BY } from '../../testing/vms.ts'
import { migrationStore } from '../migration/migration.store.ts'
import type { VmDriver } from '../vm.driver.ts'

type Hosts = Awaited<ReturnType<typeof protectedHosts>>

const STARTED_AT = Date.UTC(2026, 0, 1)
const NO_DEVICES = { disks: [], nics: [], cdromPath: null }
const LEASE = recordKey('settings', 'test-lease')

/** A VM that runs on the first host, which then fails: its service does nothing more. */
async function failed({ a, store, poolId }: TwoHosts) {
  const id = await a.make({ start: true, disks: [{ sizeGiB: 1, poolId }] })
  await store.commit([{ op: 'put', key: LEASE, value: {} }])
  const fence: Condition = { key: LEASE, revision: (await store.get(LEASE))?.revision ?? 0 }
  return { id, fence, host: { id: a.core.hostId, name: 'alpha' } }
}

test('one host gets a VM, however many try, and none when the failed host is back', async () => {
  const hosts = await twoHosts('old', deathAt())
  await using a = hosts.a
  await using b = hosts.b
  const { id, fence, host } = await failed(hosts)
  const { failover } = a.service
  expect(failover.stillOn(host.id, [id])).toEqual([{ id, name: 'web-1' }])
  await hosts.store.commit([{ op: 'put', key: LEASE, value: { isBack: true } }])
  await expect(failover.takeOver(id, host, fence)).rejects.toMatchObject({ code: 'illegal_state' })
  const now = { key: LEASE, revision: (await hosts.store.get(LEASE))?.revision ?? 0 }
  const attempts = await Promise.allSettled([1, 2, 3].map(() => failover.takeOver(id, host, now)))
  expect(attempts.filter(each => each.status === 'fulfilled' && each.value === 'bravo')).toHaveLength(1)
  await expect.poll(async () => (await b.driver.get(id))?.power).toBe('running')
  expect(await failover.takeOver(id, host, now)).toBeUndefined()
  // The first host still runs it, as if it had only been cut off.
  expect((await a.driver.get(id))?.power).toBe('running')
  await failover.resume([id])
  expect(await a.driver.get(id)).toBeUndefined()
  expect((await b.driver.get(id))?.power).toBe('running')
})

/** The record of a live migration from the first host, with a copy of the VM on the second. */
async function sending(hosts: Hosts, copy: PowerState | undefined) {
  const { a, b } = hosts
  const id = await hosts.make('web')
  hosts.isolate()
  const own = { hostId: a.core.hostId, sourceName: 'alpha', hostState: {} }
  await migrationStore(hosts).put(id, { phase: 'sending', ...own, targetId: b.core.hostId, copies: {} })
  if (copy === undefined) return id
  await b.driver.define({ id, name: 'web', config: a.service.records()[0]?.config ?? expect.fail(), ...NO_DEVICES })
  b.driver.simulate.power(id, copy, STARTED_AT)
  return id
}

test.each([
  [undefined, 'restarts'],
  ['paused', 'restarts'],
  ['running', 'continues'],
] as const)('the source fails during a live migration, and the copy is %s: the VM %s', async (copy, outcome) => {
  await using hosts = await protectedHosts()
  const id = await sending(hosts, copy)
  expect(await hosts.takeOver(id)).toBe('bravo')
  await expect.poll(() => migrationStore(hosts).get(id), SOON).toBeUndefined()
  const { power, startedAt } = (await hosts.b.driver.get(id)) ?? {}
  expect([power, startedAt === STARTED_AT ? 'continues' : 'restarts']).toEqual(['running', outcome])
})

test('a VM is not restarted while the target of its migration cannot be asked', async () => {
  await using hosts = await protectedHosts()
  const id = await hosts.make('web')
  hosts.isolate()
  const own = { hostId: hosts.a.core.hostId, sourceName: 'alpha', hostState: {} }
  await migrationStore(hosts).put(id, { phase: 'sending', ...own, targetId: newId(), copies: {} })
  await expect(hosts.takeOver(id)).rejects.toThrow('It may be running there')
})

test('a VM stays protected while a snapshot is merged, and its next host completes the merge', async () => {
  const stuck = (driver: VmDriver): VmDriver => ({
    ...driver,
    mergeDisk: () => Promise.reject(new ApiError('unavailable', 'The host is failing.')),
  })
  await using hosts = await protectedHosts({ a: stuck })
  const { a, b } = hosts
  const id = await hosts.make('web')
  await a.ended(a.service.snapshots.take(id, { name: 'old', description: '', memory: false, quiesce: false }, BY))
  const [snapshot] = (await a.service.snapshots.list(id)).snapshots
  expect(await a.ended(a.service.snapshots.remove(id, snapshot?.id ?? '', BY))).toMatchObject({ status: 'failed' })
  expect(await a.service.failover.ownVms()[0]?.whyUnprotected()).toBeNull()
  hosts.isolate()
  await hosts.takeOver(id)
  await expect.poll(async () => (await b.service.snapshots.list(id)).snapshots, SOON).toEqual([])
  expect((await b.driver.get(id))?.power).toBe('running')
})

test('VMs start in their order and with their delays, even when the first has to wait for its disks', async () => {
  const starts: { name: string; at: number }[] = []
  let isLocked = true
  const recording = (driver: VmDriver): VmDriver => ({
    ...driver,
    async act(id, action) {
      const { name = '' } = (await driver.get(id)) ?? {}
      if (name === 'database' && isLocked) throw new StorageNotReady('in_use', 'One of its disks is in use.')
      await driver.act(id, action)
      starts.push({ name, at: performance.now() })
    },
  })
  await using hosts = await protectedHosts({ b: recording })
  const ids = [
    await hosts.make('database', { startOrder: { position: 1, delaySeconds: 1 } }),
    await hosts.make('application', { startOrder: { position: 5 } }),
    await hosts.make('other'),
  ]
  hosts.isolate()
  await Promise.all(ids.map(hosts.takeOver))
  await expect.poll(async () => (await hosts.b.driver.list()).length, SOON).toBe(3)
  isLocked = false
  await expect.poll(() => starts.map(({ name }) => name), SOON).toEqual(['database', 'application', 'other'])
  expect((starts[1]?.at ?? 0) - (starts[0]?.at ?? 0)).toBeGreaterThan(990)
})

test('a change of the TPM state is replicated while the VM runs, and the next host gets it', async () => {
  let state = 'first'
  const restored: string[] = []
  await using hosts = await protectedHosts({
    a: driver => ({
      ...driver,
      firmwareVersion: async () => state,
      saveFirmware: (_, { tpm = '' }) => writeFile(tpm, state),
    }),
    b: driver => ({
      ...driver,
      restoreFirmware: async (_, { tpm = '' }) => void restored.push(await readFile(tpm, 'utf8')),
    }),
  })
  const id = await hosts.make('web', { tpm: true })
  const kept = async () => (await hosts.store.get(recordKey('settings', `failover-state-${id}`)))?.value
  for (state of ['first', 'second']) await expect.poll(kept, SOON).toEqual({ tpm: gzipSync(state).toString('base64') })
  hosts.isolate()
  await hosts.takeOver(id)
  await expect.poll(() => restored, SOON).toEqual(['second'])
})

import { expect, test } from 'vitest'
import { disputedRecord } from '../../cluster/failover/vm-failover.kind.ts'
import { markDisputedVms } from '../../cluster/records/disputed-vms.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { protectedHosts, SOON } from '../../testing/protected-hosts.ts'
import { BY } from '../../testing/vms.ts'
import type { VmRecovery } from './recovery.schema.ts'

type Hosts = Awaited<ReturnType<typeof protectedHosts>>

const VOUCHING = { ...BY, vouch: {} }
const NEEDS_CONFIRMATION = { code: 'illegal_state', details: { confirmNotRunning: true } }

const preview = async ({ a, b }: Hosts) => await b.service.failover.recovery.preview(a.core.hostId, { start: false })
const recover = ({ a, b }: Hosts, wanted: Partial<VmRecovery> = {}) =>
  b.ended(b.service.failover.recovery.recover(a.core.hostId, { start: false, ...wanted }, BY))

test('an isolated host cannot start a VM that others may recover, and discards it when it returns', async () => {
  await using hosts = await protectedHosts()
  const { a, b, cluster } = hosts
  const id = await hosts.make('spare', { start: false })
  await expect(recover(hosts)).rejects.toThrow('alpha is online')
  hosts.isolate()
  const { error } = await a.ended(a.service.power(id, 'start', BY))
  expect(error?.message).toContain('without quorum')
  expect((await a.ended(a.service.power(id, 'start', VOUCHING))).error?.message).toContain('without quorum')
  await a.service.startAgain([id], new AbortController().signal)
  expect((await a.driver.get(id))?.power).toBe('off')

  expect(await preview(hosts)).toMatchObject({ problem: null, vms: [{ mayBeRunning: false, targetName: 'bravo' }] })
  expect(await recover(hosts)).toMatchObject({ status: 'succeeded' })
  await expect.poll(async () => (await b.driver.get(id))?.power, SOON).toBe('off')
  cluster.hasQuorum = true
  await expect.poll(() => a.driver.get(id), SOON).toBeUndefined()
})

test('a VM that its host starts after the preview is not recovered', async () => {
  await using hosts = await protectedHosts()
  const { a, b, store, cluster } = hosts
  const id = await hosts.make('spare', { start: false })
  // The host still has quorum, although its API does not respond.
  cluster.isReached = false
  const { commit } = store
  store.commit = async (operations, conditions) => {
    if (operations.some(({ key }) => key.includes('leftover'))) {
      store.commit = commit
      expect(await a.ended(a.service.power(id, 'start', BY))).toMatchObject({ status: 'succeeded' })
    }
    return await commit(operations, conditions)
  }
  expect(await recover(hosts)).toMatchObject({ status: 'failed' })
  expect([(await a.driver.get(id))?.power, await b.driver.get(id)]).toEqual(['running', undefined])
})

test('a VM that may be running needs the confirmation', async () => {
  await using hosts = await protectedHosts()
  const { a, b, cluster } = hosts
  const [running, off] = [await hosts.make('running'), await hosts.make('off', { start: false })]
  hosts.isolate()
  await expect(recover(hosts, { vmIds: [running] })).rejects.toThrow('confirm that alpha is powered off')
  await expect(recover(hosts, { confirmName: 'bravo' })).rejects.toMatchObject({ code: 'invalid_request' })
  await recover(hosts, { start: true })
  await expect.poll(async () => (await b.driver.get(off))?.power, SOON).toBe('off')
  expect(b.service.get(running).vm.state.hostId).toBe(a.core.hostId)

  await recover(hosts, { confirmName: ' Alpha', start: true })
  await expect.poll(async () => (await b.driver.get(running))?.power, SOON).toBe('running')
  // The confirmation was wrong.
  cluster.hasQuorum = true
  await expect.poll(() => a.driver.get(running), SOON).toBeUndefined()
  expect((await b.driver.get(off))?.power).toBe('off')
})

test('without high availability or quorum, only a confirmation starts a VM on shared storage', async () => {
  await using hosts = await protectedHosts()
  const { a, cluster } = hosts
  const id = await hosts.make('plain', { start: false })
  cluster.generation = undefined
  await expect.poll(() => hosts.powerOf(id), SOON).toBeUndefined()
  hosts.isolate()
  await a.service.startAgain([id], new AbortController().signal)
  expect((await a.driver.get(id))?.power).toBe('off')
  await expect(a.service.power(id, 'start', BY)).rejects.toMatchObject(NEEDS_CONFIRMATION)
  await expect(a.service.previewStart(id)).rejects.toMatchObject(NEEDS_CONFIRMATION)
  expect(await a.ended(a.service.power(id, 'start', VOUCHING))).toMatchObject({ status: 'succeeded' })
  // The guest can be reset, but a confirmation holds for one start only.
  expect(await a.ended(a.service.bootOnce(id, 'menu', BY))).toMatchObject({ status: 'succeeded' })
  await a.ended(a.service.power(id, 'stop', BY))
  await expect(a.service.power(id, 'start', BY)).rejects.toMatchObject(NEEDS_CONFIRMATION)
  expect((await a.ended(a.service.bootOnce(id, 'menu', BY))).error?.message).toContain('without quorum')
})

test.each([
  ['without high availability', undefined],
  ['after a forced quorum', 1],
])('%s, a VM is recovered only with the confirmation', async (_, generation) => {
  await using hosts = await protectedHosts()
  const id = await hosts.make('spare', { start: false })
  hosts.isolate()
  hosts.cluster.generation = generation
  await expect(recover(hosts)).rejects.toThrow('confirm that alpha is powered off')
  expect(await recover(hosts, { confirmName: 'alpha', start: true })).toMatchObject({ status: 'succeeded' })
  await expect.poll(async () => (await hosts.b.driver.get(id))?.power, SOON).toBe('off')
})

test('a host that was removed in its absence leaves the start of its VMs to an administrator', async () => {
  await using hosts = await protectedHosts()
  const { a, store } = hosts
  const id = await hosts.make('spare', { start: false })
  // Its own store has the VM, as the shared one does here.
  await markDisputedVms({ hostStore: store, hostId: a.core.hostId })
  for (const each of await openRecords(store, disputedRecord).ids())
    await openRecords(a.core.hostStore, disputedRecord).put(each, {})
  hosts.cluster.generation = undefined
  await a.service.startAgain([id], new AbortController().signal)
  expect((await a.driver.get(id))?.power).toBe('off')
  expect(await a.service.failover.atRisk()).toEqual([{ id, name: 'spare', risk: 'disputed' }])
  await expect(a.service.remove(id, true, BY)).rejects.toThrow('keep its disks')
  await expect(a.service.power(id, 'start', BY)).rejects.toMatchObject(NEEDS_CONFIRMATION)
  expect(await a.ended(a.service.power(id, 'start', VOUCHING))).toMatchObject({ status: 'succeeded' })
  expect(await a.service.failover.atRisk()).toEqual([])
})

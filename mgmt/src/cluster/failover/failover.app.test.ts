import { mkdir, mkdtemp, rm, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { FailoverState } from '../../model/members/failover.schema.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import type { Pool } from '../../storage/storage.schema.ts'
import { accessTo, type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'
import type { HostFailoverPreview } from '../../vms/obstacles/obstacle.schema.ts'
import { rebootNote } from '../../vms/power/vm.reboot.ts'
import { failoverStore } from './failover.store.ts'

/** Whole services with etcd. The end of one is the end of its simulated VMs. */

const PATH = '/cluster/high-availability'
const SOON = { timeout: 60_000, interval: 200 }
let directory: string
let alpha: SimulatedHost
let bravo: SimulatedHost
let poolId: string
/** Their NFS server is a directory of both. */
const start = async (name: string, port?: number) => {
  const own = join(directory, name)
  await mkdir(join(own, 'pool'), { recursive: true })
  await symlink(join(directory, 'server'), join(own, 'pool', 'pools')).catch(() => {})
  return await simulatedHost(name, { directory: own, ...(port && { port }) })
}
const get = async <T>(path: string, host = alpha) => (await host.api('GET', path)).body as T
const vms = async (host = alpha) => (await get<{ items: Vm[] }>('/vms', host)).items
const find = async (name: string, host = alpha) =>
  (await vms(host)).find(vm => vm.name === name) ?? expect.fail(`${name} is missing`)
/** The names of the VMs that run on a host, whoever they belong to. */
const runningOn = async ({ deps, id }: SimulatedHost) =>
  (await deps.features.vms.service.running(id)).map(({ name }) => name).sort()

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-failover-'))
  await mkdir(join(directory, 'server'))
  alpha = await start('alpha')
  bravo = await start('bravo')
  expect(await alpha.run('POST', '/cluster/members', accessTo(bravo))).toMatchObject({ error: null })
  const source = { type: 'nfs', server: 'nas.example', path: '/srv/vms' }
  expect(await alpha.run('POST', '/pools', { name: 'nas', source })).toMatchObject({ error: null })
  const { items } = await get<{ items: { id: string; name: string }[] }>('/pools')
  poolId = items.find(({ name }) => name === 'nas')?.id ?? ''
}, 300_000)
afterAll(async () => {
  await bravo.close()
  await alpha.close()
  await rm(directory, { recursive: true })
}, 60_000)

test('each VM says whether others start it when its host fails', async () => {
  const pool = async () => (await get<{ items: Pool[] }>('/pools')).items.find(({ id }) => id === poolId)
  await expect
    .poll(async () => (await pool())?.state.hosts?.map(({ status }) => status), SOON)
    .toEqual(['online', 'online'])
  for (const [name, pool] of [
    ['shared', { poolId }],
    ['local', {}],
    ['stays', { poolId }],
  ] as const) {
    const disks = [{ sizeGiB: 1, ...pool }]
    const vm = { name, hostId: bravo.id, memoryMiB: 512, disks, nics: [], start: true }
    expect(await bravo.run('POST', '/vms', vm)).toMatchObject({ error: null })
    await expect.poll(async () => (await find(name)).state.power, SOON).toBe('running')
  }
  expect((await find('shared')).state.highAvailability).toBeUndefined()
  expect(await alpha.api('PATCH', PATH, { enabled: true })).toMatchObject({ status: 200, body: { enabled: true } })
  // The host has no lease yet.
  expect(await alpha.deps.features.failover.service.whyNotHere(newId())).toBeUndefined()
  const { id } = await find('stays')
  const current = (await alpha.api('GET', `/vms/${id}`)).body as Vm
  expect(current.config.restartElsewhere).toBe(true)
  const { features } = bravo.deps
  const { revision } = features.vms.service.get(id)
  await features.vms.service.update(id, { restartElsewhere: false }, revision)
  const state = async (name: string) => (await find(name)).state.highAvailability
  await expect.poll(() => state('shared'), SOON).toEqual({ protected: true, reason: null })
  await expect.poll(() => state('stays'), SOON).toMatchObject({ protected: false })
  await expect
    .poll(() => state('local'), SOON)
    .toEqual({
      protected: false,
      reason: expect.stringContaining('is only available on its current host'),
    })
  const hosts = async () => (await get<FailoverState>(PATH)).hosts.map(({ name, vms, problem }) => [name, vms, problem])
  await expect.poll(hosts, SOON).toEqual(
    expect.arrayContaining([
      ['alpha', 0, null],
      ['bravo', 1, null],
    ]),
  )
}, 120_000)

test('summary, lease and preview follow a change that is not in the record of the VM', async () => {
  const { id, config } = await find('shared')
  const { items } = await get<{ items: Pool[] }>('/pools')
  const local = items.find(pool => !pool.config.shared && pool.config.hostId === bravo.id)
  const verdicts = async () => [
    (await find('shared', bravo)).state.highAvailability?.protected,
    (await leaseOf(bravo))?.vmIds.includes(id),
    (await get<HostFailoverPreview>(`/hosts/${bravo.id}/failover-preview`)).vms.some(
      vm => vm.id === id && vm.obstacles.length === 0,
    ),
  ]
  for (const to of [local?.id, poolId]) {
    const move = `/volumes/${config.disks[0]?.volumeId}/actions/move?acceptLoss=failover`
    const moved = await bravo.run('POST', move, { poolId: to })
    expect(moved).toMatchObject({ error: null })
    await expect.poll(verdicts, { ...SOON, timeout: 25_000 }).toEqual(Array(3).fill(to === poolId))
  }
}, 120_000)

test('a VM is not shown as protected while a rule or the quorum would keep it from restarting', async () => {
  const state = async (name: string) => (await find(name)).state.highAvailability
  const pinned = {
    name: 'pinned',
    type: 'hosts',
    strength: 'must',
    vmIds: [(await find('shared')).id],
    hostIds: [bravo.id],
  }
  const { id } = (await alpha.api('POST', '/cluster/placement-rules', pinned)).body as { id: string }
  const blocked = (reason: string) => ({ protected: false, eligible: true, reason: expect.stringContaining(reason) })
  await expect.poll(() => state('shared'), SOON).toEqual(blocked('not allowed by the rule "pinned"'))
  expect(await alpha.api('DELETE', `/cluster/placement-rules/${id}`)).toMatchObject({
    status: 204,
  })
  await expect.poll(() => state('shared'), SOON).toEqual({ protected: true, reason: null })

  const vm = { name: 'on-voter', hostId: alpha.id, memoryMiB: 512, disks: [{ sizeGiB: 1, poolId }], nics: [] }
  expect(await alpha.run('POST', '/vms', vm)).toMatchObject({ error: null })
  await expect.poll(() => state('on-voter'), SOON).toEqual(blocked('loses quorum'))
}, 120_000)

test('both hosts suspend failover before a change of the network that could cost them their quorum', async () => {
  const yields = async () => (await leaseOf(bravo))?.yields
  const resume = await alpha.deps.features.failover.service.suspendFailover('a test')
  expect(await yields()).toBe(false)
  resume()
  await expect.poll(yields, SOON).toBe(true)
}, 120_000)

test('a VM that is only off for a reboot stays in the lease', async () => {
  const { id } = await find('shared')
  const leased = async () => (await leaseOf(bravo))?.vmIds
  const note = rebootNote(bravo.deps, id)
  expect(await bravo.run('POST', `/vms/${id}/actions/stop`)).toMatchObject({ error: null })
  await expect.poll(leased, SOON).toEqual([])
  await note.write()
  await expect.poll(leased, SOON).toEqual([id])
  expect(await bravo.run('POST', `/vms/${id}/actions/start`)).toMatchObject({ error: null })
  await note.remove()
}, 120_000)

test('the VM of a failed host starts on another one, and not again on the first when that is back', async () => {
  const { port } = bravo.deps.config.listen
  // It ends without renewing its lease, as in a power failure.
  const { store } = bravo.deps.core
  store.commit = () => Promise.reject(new Error('the power is off'))
  await bravo.close()
  await expect
    .poll(async () => (await find('shared')).state, SOON)
    .toMatchObject({ power: 'running', hostId: alpha.id })
  const tasks = (await get<{ items: Task[] }>('/tasks')).items.map(({ title }) => title)
  expect(tasks).toContain('Restart the VMs of bravo on other hosts')
  expect(tasks).toContain('Restart shared after the failure of bravo')
  expect((await find('local')).state.hostId).toBe(bravo.id)
  expect((await find('stays')).state.hostId).toBe(bravo.id)
  const reported = async () => (await get<FailoverState>(PATH)).hosts.toSorted((a, b) => a.name.localeCompare(b.name))
  await expect.poll(reported, SOON).toMatchObject([
    { vms: 1, problem: null },
    { responds: false, vms: 0, awaitingRestart: 0, problem: expect.stringContaining('Other hosts have taken over') },
  ])
  // What no host had capacity for could be recovered manually now.
  expect(await alpha.deps.features.cluster.service.peers.awaitingFailover(bravo.id)).toEqual([])

  // The simulated host has its VMs as they were.
  bravo = await start('bravo', port)
  await expect.poll(async () => (await reported())[1], SOON).toMatchObject({ responds: true, vms: 0 })
  await expect.poll(() => runningOn(bravo), SOON).toEqual(['local', 'stays'])
  expect(await runningOn(alpha)).toEqual(['shared'])
}, 240_000)

test('a host that shuts down in order loses no VM', async () => {
  const { service } = bravo.deps.features.vms
  const id = service.list().find(({ name }) => name === 'stays')?.id ?? expect.fail('it is missing')
  await service.update(id, { restartElsewhere: true }, service.get(id).revision)
  const protectedOn = async () => (await get<FailoverState>(PATH)).hosts.find(({ name }) => name === 'bravo')?.vms
  await expect.poll(protectedOn, SOON).toBe(1)
  expect(await bravo.run('POST', `/vms/${id}/actions/stop`)).toMatchObject({ error: null })
  await bravo.close()
  await alpha.caughtUp()
  const { hosts } = await get<FailoverState>(PATH)
  expect(hosts.find(({ name }) => name === 'bravo')).toMatchObject({ vms: 0, awaitingRestart: 0 })
  bravo = await start('bravo', bravo.deps.config.listen.port)
}, 120_000)

const leaseOf = async ({ id }: SimulatedHost) => await failoverStore(bravo.deps.core.store).lease(id)

test('the voting host of two shuts down, and the other suspends self-fencing until it is back', async () => {
  const { id } = await find('stays', bravo)
  // A simulated host starts with its VMs running.
  await expect.poll(() => leaseOf(bravo), SOON).toMatchObject({ yields: true, vmIds: [id] })
  // Alpha has not noticed yet that bravo is back, and bravo is slower than a shutdown.
  const { store } = bravo.deps.core
  const commit = store.commit.bind(store)
  store.commit = (...args) => delay(2_000).then(() => commit(...args))
  await alpha.close()
  store.commit = commit
  await expect.poll(async () => (await bravo.cluster()).readOnlyReason, SOON).not.toBeNull()
  expect(await runningOn(bravo)).toContain('stays')
  const problem = expect.stringContaining('planned downtime of alpha')
  expect(await leaseOf(bravo)).toMatchObject({ yields: false, problem })
  alpha = await start('alpha', alpha.deps.config.listen.port)
  await expect.poll(() => leaseOf(bravo), SOON).toMatchObject({ yields: true, vmIds: [id], problem: null })
}, 120_000)

import { existsSync } from 'node:fs'
import { mkdir, rm, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { readSimDisk, writeSimDisk } from '../../storage/driver/layer.sim.ts'
import type { Pool } from '../../storage/storage.schema.ts'
import { type TestHost, testCluster } from '../../testing/cluster.ts'

const SOON = { timeout: 30_000 }
let cluster: Awaited<ReturnType<typeof testCluster>>
let [alpha, bravo]: TestHost[] = []
let headers: { authorization: string }
let poolId: string

const need = (host: TestHost | undefined) => host ?? expect.fail('there is no such host')
const send = async (method: 'GET' | 'POST', path: string, body?: object) =>
  await need(alpha).send(method, `/api/v1${path}`, headers, body)
/** Sends the request, and returns its finished task. */
const done = async (path: string, body?: object) => {
  const response = await send('POST', path, body)
  expect([response.statusCode, response.json().message]).toEqual([202, undefined])
  const { taskId, resourceId } = response.json()
  const isOver = async () => expect((await send('GET', `/tasks/${taskId}`)).json().status).toMatch(/succeeded|failed/)
  await vi.waitFor(isOver, SOON)
  const task = (await send('GET', `/tasks/${taskId}`)).json()
  expect(task.error).toBeNull()
  // After a live migration, the target host may still hold the VM for a task of its own.
  const busy = () => cluster.hosts.flatMap(({ deps }) => deps.features.vms.service.list()).filter(vm => vm.state.taskId)
  await vi.waitFor(() => expect(busy()).toEqual([]), SOON)
  return { resourceId, log: task.log.map(({ message }: { message: string }) => message) }
}
const create = async (name: string, more: object = {}) =>
  (await done('/vms', { name, hostId: need(alpha).id, disks: [{ sizeGiB: 1, poolId }], ...more })).resourceId
const stateOf = async (id: string) => (await send('GET', `/vms/${id}`)).json().state
const definedOn = async (host: TestHost | undefined, id: string) =>
  need(host)
    .deps.features.vms.service.list()
    .some(vm => vm.id === id)
const poolsOf = (host: TestHost | undefined) => join(need(host).deps.config.poolDir, 'pools')

beforeAll(async () => {
  cluster = await testCluster(['alpha', 'bravo'])
  ;[alpha, bravo] = cluster.hosts
  headers = await need(alpha).token('administrator')
  // Both hosts see the same files.
  await mkdir(poolsOf(alpha), { recursive: true })
  await rm(poolsOf(bravo), { recursive: true, force: true })
  await symlink(poolsOf(alpha), poolsOf(bravo))
  poolId = (await done('/pools', { name: 'nas', source: { type: 'nfs', server: 'nas.example', path: '/srv/vms' } }))
    .resourceId
  const isThere = async () =>
    expect((await need(bravo).send('GET', `/api/v1/pools/${poolId}`, headers)).json().state?.status).toBe('online')
  await vi.waitFor(isThere, SOON)
}, 60_000)
afterAll(() => cluster.close())

test('a VM that is off moves to another host with its disks, and back', async () => {
  const id = await create('web', { firmware: 'uefi' })
  await done(`/vms/${id}/actions/migrate`, {})
  expect(await stateOf(id)).toMatchObject({ hostName: 'bravo', power: 'off', problem: null })
  expect([await definedOn(alpha, id), await definedOn(bravo, id)]).toEqual([false, true])
  const { volumeId } = (await send('GET', `/vms/${id}`)).json().config.disks[0]
  expect((await send('GET', `/volumes/${volumeId}`)).json().state).toMatchObject({ attachedTo: { id }, problem: null })

  await done(`/vms/${id}/actions/migrate`, { hostId: need(alpha).id, start: true })
  expect(await stateOf(id)).toMatchObject({ hostName: 'alpha', power: 'running' })
  expect((await send('POST', `/vms/${id}/actions/migrate`, { live: false })).json().message).toBe(
    'Not possible: it is on; shut it down first',
  )
  await done(`/vms/${id}/actions/stop`)
})

test('a running VM with a disk that only its host has is shut down, copied, and started on the other host', async () => {
  const id = await create('app', { disks: [{ sizeGiB: 1 }], start: true })
  const options = (await send('GET', `/vms/${id}/move-options`)).json()
  expect(options).toMatchObject({
    problem: null,
    bestHostId: need(bravo).id,
    pools: expect.arrayContaining([expect.objectContaining({ id: poolId, shared: true })]),
    hosts: [{ name: 'bravo', problem: null, poolIds: expect.arrayContaining([poolId]) }],
    copies: [{ name: 'app-disk-1', sizeBytes: 1024 ** 3 }],
  })
  const refused = async (body: object) => (await send('POST', `/vms/${id}/actions/migrate`, body)).json().message
  expect(await refused({ poolId, live: false })).toBe('Not possible: it is on; shut it down first')
  expect(await refused({ shutDown: true })).toContain('To copy it, choose a pool when you move this VM.')
  const { log } = await done(`/vms/${id}/actions/migrate`, { shutDown: true, poolId })
  expect(log).toEqual(expect.arrayContaining(['Asking the guest to shut down', 'Copying "app-disk-1"']))
  expect(await stateOf(id)).toMatchObject({ hostName: 'bravo', power: 'running', problem: null })
  const { volumeId } = (await send('GET', `/vms/${id}`)).json().config.disks[0]
  expect((await send('GET', `/volumes/${volumeId}`)).json().config.poolId).toBe(poolId)
  await done(`/vms/${id}/actions/stop`)
})

test('a running VM with a disk that only its host has keeps running: its disk is copied to a shared pool first', async () => {
  const id = await create('busy', { disks: [{ sizeGiB: 1 }], start: true })
  const { startedAt } = await stateOf(id)
  const { log } = await done(`/vms/${id}/actions/migrate`, { live: true, poolId })
  expect(log).toEqual(expect.arrayContaining(['Copying "busy-disk-1"', 'Live migrating its memory']))
  expect(await stateOf(id)).toMatchObject({ hostName: 'bravo', power: 'running', startedAt, problem: null })
  expect([await definedOn(alpha, id), await definedOn(bravo, id)]).toEqual([false, true])
  await done(`/vms/${id}/actions/stop`)
})

test('a VM that cannot move while it runs is only shut down if that is allowed', async () => {
  const id = await create('tied', { disks: [{ sizeGiB: 1, poolId, bus: 'nvme' }], start: true })
  expect((await send('GET', `/vms/${id}/move-options`)).json()).toMatchObject({
    problem: null,
    liveProblem: 'The state of its NVMe disks cannot be saved.',
    hosts: [{ name: 'bravo', problem: null, liveProblem: null }],
  })
  const why = '"tied" cannot be live migrated: the state of its NVMe disks cannot be saved.'
  expect((await send('POST', `/vms/${id}/actions/migrate`, { live: true })).json().message).toBe(why)
  const { log } = await done(`/vms/${id}/actions/migrate`, { live: true, shutDown: true })
  expect(log).toEqual(expect.arrayContaining([why, 'Asking the guest to shut down']))
  expect(await stateOf(id)).toMatchObject({ hostName: 'bravo', power: 'running' })
  await done(`/vms/${id}/actions/stop`)
})

test.each([
  { name: 'lonely', start: false, power: 'off', logged: 'Sending "lonely-disk-1"' },
  { name: 'lively', start: true, power: 'running', logged: 'Live migrating its memory and disks' },
])('without a shared pool, the disk of a VM that is $power is sent to the other host', async vm => {
  const { name, start, power, logged } = vm
  const id = await create(name, { disks: [{ sizeGiB: 1 }], start })
  const { startedAt } = await stateOf(id)
  const { volumeId } = (await send('GET', `/vms/${id}`)).json().config.disks[0]
  const volume = async () => (await send('GET', `/volumes/${volumeId}`)).json()
  const [old = ''] = (await volume()).state.files
  await writeSimDisk(old, 7)
  const isItsPool = ({ config }: Pool) => config.hostId === need(bravo).id && !config.shared
  const { id: itsPoolId } = (await send('GET', '/pools')).json().items.find(isItsPool)
  const { log } = await done(`/vms/${id}/actions/migrate`, { poolId: itsPoolId, live: start })
  expect(log).toContain(logged)
  expect(await stateOf(id)).toMatchObject({ hostName: 'bravo', power, startedAt, problem: null })
  const { config, state } = await volume()
  expect([config.poolId, state.problem, state.attachedTo.id]).toEqual([itsPoolId, null, id])
  expect([await readSimDisk(state.files[0]), existsSync(old)]).toEqual([7, false])
  if (start) await done(`/vms/${id}/actions/stop`)
})

test('maintenance moves the VMs that can leave, and says why the others stay', async () => {
  const [runs, stays] = [await create('runs', { start: true }), await create('stays', { disks: [{ sizeGiB: 1 }] })]
  const { log } = await done(`/hosts/${need(alpha).id}/actions/enter-maintenance?moveVms=true`)
  expect(log).toContain('"runs" is now running on bravo')
  expect(log).toContainEqual(expect.stringMatching(/^"stays" cannot be migrated: only its host has the volume "stays/))
  expect(await stateOf(runs)).toMatchObject({ hostName: 'bravo', power: 'running' })
  expect(await stateOf(stays)).toMatchObject({ hostName: 'alpha', power: 'off' })
  await done(`/hosts/${need(alpha).id}/actions/exit-maintenance?returnVms=false`)
  expect(await stateOf(runs)).toMatchObject({ hostName: 'bravo' })
})

import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import type { Task } from '../../core/tasks/task.schema.ts'
import { type TestApp, testApp } from '../../testing/app.ts'
import type { StandbyVm } from './standby.schema.ts'

const SOON = { timeout: 20_000 }
const PATH = '/standby-vms/web'
let t: TestApp
let sourceVmId: string

const send = async (method: 'GET' | 'POST' | 'PATCH' | 'DELETE', path: string, body?: object) => {
  const headers = { ...(await t.token('administrator')), 'if-match': '*' }
  const response = await t.send(method, `/api/v1${path}`, headers, body)
  return response.body && response.json()
}
const run = async (path: string, body?: object): Promise<Task> => {
  const response = await send('POST', path, body)
  expect(response.message).toBeUndefined()
  return await t.deps.core.tasks.wait(response.taskId)
}
const done = async (path: string, body?: object) => expect((await run(path, body)).error).toBeNull()
const state = async (): Promise<StandbyVm['state']> => (await send('GET', PATH)).state
async function problems() {
  const { standbys, recoveryPlans } = t.deps.features
  return [...(await standbys.service.problems()), ...(await recoveryPlans.service.problems())].map(({ title }) => title)
}
const volumeIds = async (): Promise<string[]> => (await send('GET', '/volumes')).items.map(({ id }: Task) => id)
const newestTime = async () => (await send('GET', `/backups?vmId=${sourceVmId}`)).items[0].time
const whenCurrent = async () => {
  const backupTime = await newestTime()
  await vi.waitFor(async () => expect(await state()).toMatchObject({ backupTime, taskId: null }), SOON)
}
const tickAt = async (time: string) => {
  vi.setSystemTime(`2040-03-${time}:00Z`)
  await t.deps.features.backups.service.tick()
  await t.deps.features.standbys.service.tick()
}

beforeAll(async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2040-03-01T13:00:00Z'), shouldAdvanceTime: true })
  t = await testApp({ host: 'alpha' })
  await t.logIn()
  await send('POST', '/networks', { name: 'dmz', config: { type: 'bridged', vlan: 20 } })
  await done('/vms', { name: 'web', memoryMiB: 256, disks: [{ sizeGiB: 1 }], nics: [{ networkId: 'dmz' }] })
  sourceVmId = (await send('GET', '/vms/web')).id
  const location = { type: 's3', endpoint: 's3.example', bucket: 'vault', accessKeyId: 'id', secretAccessKey: 'key' }
  await done('/backup-targets', { name: 'vault', location, passphrase: 'a passphrase for the tests' })
}, 60_000)
afterAll(async () => {
  vi.useRealTimers()
  await t.close()
})

it('follows the backups of its source, unless it is paused', async () => {
  const wanted = { name: 'web', backupTargetId: 'vault', sourceVmId, maxLagHours: 2 }
  const backUp = () => done('/vms/web/actions/back-up', { backupTargetId: 'vault' })
  expect((await send('POST', '/standby-vms', wanted)).message).toContain('has no backup of the source VM')
  await backUp()
  await send('POST', '/standby-vms', wanted)
  await whenCurrent()
  await send('PATCH', PATH, { enabled: false })
  const before = await state()
  await backUp()
  await tickAt('01T13:10')
  expect(await state()).toMatchObject({ status: 'paused', backupTime: before.backupTime, taskId: null })
  await send('PATCH', PATH, { enabled: true })
  await whenCurrent()
  await backUp()
  await tickAt('01T13:20')
  await whenCurrent()
  expect(await state()).toMatchObject({ status: 'ready', disks: before.disks })
}, 60_000)

it('keeps its volumes and its target from other uses', async () => {
  const volume = `/volumes/${(await state()).disks[0]?.volumeId}`
  expect((await send('GET', volume)).state.attachedTo).toMatchObject({ kind: 'standby-vms', name: 'web' })
  expect((await send('DELETE', volume)).code).toBe('in_use')
  expect((await send('POST', `${volume}/actions/clone`, { name: 'copy' })).code).toBe('in_use')
  expect((await send('DELETE', '/backup-targets/vault')).code).toBe('in_use')
  expect((await t.send('POST', `/api/v1${PATH}/actions/fail-over`, await t.token('operator'), {})).statusCode).toBe(403)
})

it('copies a disk again that was changed by a user or mapped to another pool', async () => {
  const count = (await volumeIds()).length
  const volumeNow = async () => await send('GET', `/volumes/${(await state()).disks[0]?.volumeId}`)
  await send('PATCH', `/volumes/${(await volumeNow()).id}`, { sizeBytes: 2 * 1024 ** 3 })
  await done(`${PATH}/actions/refresh`)
  expect((await volumeNow()).config.sizeBytes).toBe(1024 ** 3)
  await done('/pools', { name: 'nas', source: { type: 'nfs', server: 'nas.example', path: '/vms' } })
  const { config } = await send('PATCH', PATH, { diskMappings: [{ id: (await state()).disks[0]?.id, poolId: 'nas' }] })
  await done(`${PATH}/actions/refresh`)
  expect((await volumeNow()).config.poolId).toBe(config.diskMappings[0].poolId)
  expect(await volumeIds()).toHaveLength(count)
}, 60_000)

it('is deleted with its disks, also during a test', async () => {
  const before = await volumeIds()
  await send('POST', '/standby-vms', { name: 'second', backupTargetId: 'vault', sourceVmId, enabled: false })
  expect((await send('POST', '/standby-vms/second/actions/test', {})).message).toContain('no complete state yet')
  await done('/standby-vms/second/actions/refresh')
  const { resourceId } = await send('POST', '/standby-vms/second/actions/test', {})
  await vi.waitFor(async () => expect((await send('GET', `/vms/${resourceId}`)).state.power).toBe('running'), SOON)
  await send('DELETE', '/standby-vms/second')
  expect(await volumeIds()).toEqual(before)
  expect((await send('GET', '/standby-vms')).total).toBe(1)
}, 60_000)

it('keeps the state of a paused standby in a failover', async () => {
  await send('POST', '/standby-vms', { name: 'frozen', backupTargetId: 'vault', sourceVmId, enabled: false })
  await done('/standby-vms/frozen/actions/refresh')
  const { backupTime } = (await send('GET', '/standby-vms/frozen')).state
  await done('/vms/web/actions/back-up', { backupTargetId: 'vault' })
  await t.deps.features.standbys.service.tick()
  await whenCurrent()
  const { log } = await run('/standby-vms/frozen/actions/fail-over', { start: false })
  expect(log.map(({ message }) => message)).toContain(`Creating frozen from the state of ${backupTime}`)
  await t.deps.core.tasks.wait((await send('DELETE', '/vms/frozen?deleteVolumes=true')).taskId)
}, 60_000)

it('raises alerts when it lags and lacks a network, and fails over without its backups', async () => {
  const { taskId } = await send('DELETE', '/vms/web?deleteVolumes=true')
  await t.deps.core.tasks.wait(taskId)
  await send('DELETE', '/networks/dmz')
  const backupIds = (await send('GET', '/backups')).items.map(({ id }: Task) => id)
  await done('/backup-targets/vault/actions/delete-backups', { backupIds })
  await tickAt('01T13:30')
  expect(await problems()).toEqual(['Standby VM web could not be updated', 'Standby VM web cannot fail over'])
  expect((await send('POST', `${PATH}/actions/fail-over`, {})).message).toContain('no network "dmz"')
  await send('PATCH', PATH, { networkMappings: [{ from: 'DMZ', networkId: 'uplink' }] })
  await tickAt('01T16:00')
  expect(await problems()).toEqual(['Standby VM web is lagging'])

  expect((await run(`${PATH}/actions/fail-over`, {})).error?.message).toContain('fail over without the update')
  await done(`${PATH}/actions/fail-over`, { update: false })
  expect(await send('GET', '/vms/web')).toMatchObject({ id: sourceVmId, state: { power: 'running' } })
  expect(await problems()).toEqual([])
}, 60_000)

import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { type ApiClient, apiClient } from '../../testing/api-client.ts'
import { type TestApp, testApp } from '../../testing/app.ts'
import { claimFiles } from './claim-files.ts'
import type { ClaimDriver } from './pool-claims.port.ts'

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 })

const SOON = { timeout: 60_000 }
const HELD = { code: 'illegal_state', details: { takeFrom: 'bravo' } }

let host: TestApp
let api: ApiClient
let poolId: string
let pool: ClaimDriver

beforeAll(async () => {
  host = await testApp({ host: 'alpha' })
  await host.logIn()
  api = apiClient(host, await host.token('administrator'))
  const source = { type: 'nfs', server: 'nas.example', path: '/srv/vms' }
  poolId = await api.completed(api.send('POST', '/pools', { name: 'nas', source }))
})
afterAll(() => host.close())

const claimsOn = async (id: string) => (await pool.list()).filter(({ volumeId }) => volumeId === id)
const start = ({ id }: Vm, query = '', client = api) => client.send('POST', `/vms/${id}/actions/start${query}`)

async function createVm(name: string) {
  const vm = await api.createVm({ name, disks: [{ sizeGiB: 1, poolId }] })
  const volumeId = vm.config.disks[0]?.volumeId ?? ''
  const [file = '']: string[] = (await api.get(`/volumes/${volumeId}`)).state.files
  pool = claimFiles(dirname(dirname(file)))
  await expect.poll(() => claimsOn(volumeId), SOON).toMatchObject([{ hostName: 'alpha' }])
  return { vm, volumeId, file }
}

/** A VM whose disk a host of another cluster has taken. */
async function takenVm(name: string) {
  const made = await createVm(name)
  const { volumeId } = made
  const to = { volumeId, hostId: newId(), hostName: 'bravo', clusterId: newId(), generation: 0 }
  await pool.replace([{ volumeId, from: await claimsOn(volumeId), to }])
  expect((await start(made.vm, '?dryRun=true')).json()).toMatchObject(HELD)
  return made
}

it('a claim is deleted with its volume', async () => {
  const { vm, volumeId } = await createVm('plain')
  await api.completed(api.send('DELETE', `/vms/${vm.id}`))
  await api.completed(api.send('DELETE', '/deleted-items/plain'))
  expect(await claimsOn(volumeId)).toEqual([])
})

it('a disk that another host holds is neither used, changed nor deleted', async () => {
  const { vm, volumeId, file } = await takenVm('crm')
  for (const query of ['', '?confirmNotRunning=true', '?takeFrom=charlie'])
    expect((await start(vm, query)).json()).toMatchObject(HELD)
  for (const [path, body] of [
    ['snapshots', { name: 'no' }],
    ['actions/boot-once', { from: 'menu' }],
  ] as const) {
    const { taskId } = (await api.send('POST', `/vms/${vm.id}/${path}`, body)).json()
    expect((await api.get(`/tasks/${taskId}?wait=60`)).error?.message).toContain('bravo holds')
  }
  expect((await api.send('PATCH', `/volumes/${volumeId}`, { sizeBytes: 2 ** 31 })).json()).toMatchObject(HELD)
  expect((await api.send('DELETE', `/vms/${vm.id}`)).json()).toMatchObject(HELD)
  const titles = async () => (await api.get('/alerts?present=true')).items.map(({ title }: { title: string }) => title)
  await expect.poll(titles, SOON).toContain('Another host holds a disk of crm')

  await api.completed(api.send('DELETE', `/vms/${vm.id}/disks/${vm.config.disks[0]?.id}?deleteVolume=true`))
  expect([existsSync(file), await claimsOn(volumeId)]).toMatchObject([true, [{ hostName: 'bravo' }]])
})

it('only an administrator takes it, and the audit log says so', async () => {
  const { vm, volumeId } = await takenVm('erp')
  const operator = apiClient(host, await host.token('operator'))
  for (const query of ['?takeFrom=bravo', '?confirmNotRunning=true'])
    expect((await start(vm, query, operator)).statusCode).toBe(403)
  expect((await start(vm, '?takeFrom=bravo&dryRun=true')).statusCode).toBe(200)
  expect(await claimsOn(volumeId)).toMatchObject([{ hostName: 'bravo' }])
  await api.completed(start(vm, '?takeFrom=bravo'))
  expect(await claimsOn(volumeId)).toMatchObject([{ hostName: 'alpha' }])
  const { items } = await api.get(`/timeline?object=${vm.id}`)
  const changes = [expect.objectContaining({ field: 'takeFrom', to: 'bravo' })]
  expect(items).toContainEqual(expect.objectContaining({ kind: 'audit', status: 'succeeded', changes }))
})

it('recovering the volumes of a pool takes them from hosts that no longer exist', async () => {
  const { vm } = await takenVm('heir')
  await api.completed(api.send('POST', `/pools/${poolId}/actions/recover`))
  await api.completed(start(vm))
})

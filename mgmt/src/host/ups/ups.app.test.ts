import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { upsProblems } from '../../monitoring/alerts/ups.rules.ts'
import { type ApiClient, apiClient } from '../../testing/api-client.ts'
import { type TestApp, testApp } from '../../testing/app.ts'
import { NUT_LOGIN, type NutServer, startNutServer } from '../../testing/nut-server.ts'

vi.setConfig({ testTimeout: 180_000, hookTimeout: 400_000 })
const SOON = { timeout: 60_000, interval: 200 }

let host: TestApp
let api: ApiClient
let nut: NutServer
let path: string
let devices: string[]

beforeAll(async () => {
  nut = await startNutServer()
  host = await testApp({ host: 'alpha' })
  await host.logIn()
  api = apiClient(host, await host.token('administrator'))
  path = `/hosts/${host.deps.core.hostId}/ups`
  devices = [`rack@127.0.0.1:${nut.port}`]
})
afterAll(async () => {
  await host.close()
  await nut.stop()
})

const save = async (settings: object) => (await api.send('PUT', path, settings)).json()
const state = async () => (await api.get(path)).state
const running = async () => (await api.get('/vms?power=running')).items.map(({ name }: Vm) => name)
const problems = async () => upsProblems({ id: '1', name: 'alpha' }, await api.get(path)).map(({ title }) => title)

it('says why it cannot read a UPS, and reads one despite a wrong password', async () => {
  const { state } = await save({
    devices: [`other@127.0.0.1:${nut.port}`, ...devices],
    ...NUT_LOGIN,
    password: 'wrong',
  })
  expect(state.devices).toMatchObject([
    { status: 'not-responding', problem: expect.stringContaining('no UPS with this name') },
    { status: 'online', chargePercent: 100, problem: expect.stringContaining('ACCESS-DENIED') },
  ])
  expect(await problems()).toEqual(['The UPS of alpha is not responding', 'The UPS of alpha needs attention'])
})

it('logs in, and keeps the password only for the same UPS', async () => {
  expect((await save({ devices, ...NUT_LOGIN })).config).not.toHaveProperty('password')
  const { user } = NUT_LOGIN
  expect((await save({ devices, user })).state.devices).toMatchObject([{ problem: null }])
  await expect.poll(nut.logins, SOON).toBe(1)
  expect(await save({ devices: [`new@127.0.0.1:${nut.port}`], user })).toMatchObject({ code: 'invalid_request' })
})

it('shuts the VMs down on battery, and starts the same ones when the battery has recharged', async () => {
  await api.createVm({ name: 'web', start: true })
  await api.createVm({ name: 'spare', autostart: true })
  await nut.report('OB', 40)
  await expect.poll(state, SOON).toMatchObject({ phase: 'waiting' })
  expect(await running()).toEqual([])
  expect(await problems()).toEqual([
    'The UPS of alpha is on battery',
    'The VMs of alpha are shut down for a power outage',
  ])

  await nut.report('OL CHRG', 45)
  await expect.poll(state, SOON).toMatchObject({ devices: [{ status: 'online' }] })
  expect((await api.send('POST', '/vms/web/actions/start')).json().message).toContain('waiting for mains power')
  await nut.report('OL CHRG', 50)
  await expect.poll(running, SOON).toEqual(['web'])
  expect(await problems()).toEqual([])
})

it('powers off when the server announces that it will cut the power', async () => {
  await nut.forceShutdown()
  await expect.poll(state, SOON).toMatchObject({ phase: 'powering-off', devices: [{ status: 'forced-shutdown' }] })
  expect(await running()).toEqual([])
})

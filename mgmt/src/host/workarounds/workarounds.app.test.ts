import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { type TestApp, testApp } from '../../testing/app.ts'
import type { Change } from '../changes/change.schema.ts'

const SOON = { timeout: 60_000 }
let server: TestApp
let admin: object
beforeAll(async () => {
  server = await testApp({ host: 'alpha', rebootMs: 1 })
  admin = await server.logIn()
})
afterAll(() => server.close())

const get = async (path: string) => (await server.send('GET', `/api/v1/hosts/alpha${path}`, admin)).json()
const put = (path: string, config: object) =>
  server.send('PUT', `/api/v1/hosts/alpha${path}`, { ...admin, 'if-match': '*' }, { config })
const changes = () => server.deps.features.changes.service
const changeIs = (status: Change['status']) =>
  vi.waitUntil(async () => {
    await server.deps.features.hosts.service.tick()
    return changes()
      .list()
      .find(change => change.status === status)
  }, SOON)
const confirm = async () => await changes().confirm((await changeIs('waiting')).id, performance.now())

describe('interface tuning', () => {
  const tune = (values: object) => put('/interface-tuning', { interfaces: [{ name: 'enp65s0f0', ...values }] })
  const current = async () => (await get('/interface-tuning')).state.interfaces[0].current

  it.each([
    [{ name: 'eth9' }, 'There is no network interface eth9.'],
    [{ eee: false }, 'The driver of enp65s0f0 cannot change EEE.'],
    [{ rxRing: 9000 }, 'The RX ring of enp65s0f0 has at most 8160 entries.'],
  ])('refuses %j', async (values, message) => {
    expect((await tune(values)).json()).toMatchObject({ code: 'invalid_request', message })
  })

  it('keeps a confirmed change, and reverts all of one that the driver does not take as it is', async () => {
    await tune({ tso: false })
    await confirm()
    await tune({ gro: false, rxRing: 1000 })
    expect((await changeIs('reverted')).reason).toContain('has set RX ring to 1024 instead of 1000')
    expect(await current()).toMatchObject({ tso: false, gro: true, rxRing: 2048 })
  })
})

describe('kernel settings', () => {
  const config = { arguments: ['pcie_aspm=off'], moduleOptions: ['vfio_pci.ids=10de:2684'], blockedModules: ['mei_me'] }
  const reboot = () => server.send('POST', '/api/v1/hosts/alpha/actions/reboot', admin, { confirmName: 'alpha' })

  it.each([
    [{ arguments: ['pcie_aspm=of'] }, 'is not available'],
    [{ moduleOptions: ['kvm.ignore_msr=1'] }, 'It has ignore_msrs'],
    [{ moduleOptions: ['kvm.ignore_msrs=1\nblacklist ice'] }, 'module.parameter=value'],
    [{ blockedModules: ['nouveau'] }, 'no loadable module nouveau'],
    [{ blockedModules: ['nvme'] }, 'before these settings can be read'],
  ])('refuses %j', async (wrong, message) => {
    expect(await put('/kernel', wrong)).toMatchObject({ statusCode: 400, body: expect.stringContaining(message) })
  })

  it('discards a trial when it gets the confirmed settings', async () => {
    expect((await put('/kernel', config)).json().state.nextBoot).toEqual(config)
    expect((await put('/kernel', {})).json().state.nextBoot).toBeNull()
  })

  it('are pending after the next boot, until they are confirmed', async () => {
    await put('/kernel', { ...config, blockedModules: ['mei-me', ' mei_me'] })
    await reboot()
    await changeIs('waiting')
    expect(await get('/kernel')).toMatchObject({ config: { arguments: [] }, state: { pending: config } })
    expect((await put('/kernel', {})).statusCode).toBe(409)
    await confirm()
    expect(await get('/kernel')).toMatchObject({ config, state: { pending: null, problems: [] } })
  })
})

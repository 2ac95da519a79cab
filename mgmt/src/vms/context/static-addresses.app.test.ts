import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { type ApiClient, apiClient } from '../../testing/api-client.ts'
import { type TestApp, testApp } from '../../testing/app.ts'
import { slowCommits } from '../../testing/slow-commits.ts'
import { created } from '../../testing/tenants.ts'

let t: TestApp
let api: ApiClient
const at = (address: string, gateways: string[] = []) => ({ network: { addresses: [address], gateways } })
const vm = (name: string, networkId: string, cloudInit: object, nic = {}) => ({
  name,
  memoryMiB: 256,
  disks: [{ sizeGiB: 1 }],
  nics: [{ name: 'front', networkId, ...nic }],
  cloudInit,
})
const refusal = async (method: 'POST' | 'PATCH', path: string, body: object) =>
  (await api.send(method, path, body)).json().message
const clone = async (source: string, body: { name: string; [key: string]: unknown }): Promise<Vm> => {
  await api.completed(api.send('POST', `/vms/${source}/actions/clone`, body))
  return await api.get(`/vms/${body.name}`)
}

beforeAll(async () => {
  t = await testApp({ host: 'alpha' })
  api = apiClient(t, await t.logIn())
  await created(api, '/networks', { name: 'lan', config: { type: 'overlay', subnet: '10.88.0.0/24' } })
  await created(api, '/networks', { name: 'same-wire', config: { type: 'bridged', vlan: null } })
  await api.createVm(vm('db', 'uplink', at('198.51.100.20/24', ['198.51.100.1'])))
})
afterAll(() => t.close())

it.each([
  ['nat', at('10.9.9.9/24'), /Enter a host address in 10\./],
  ['lan', at('10.88.0.1/24'), /Enter a host address in 10.88.0.0\/24/],
  ['lan', { network: { addresses: ['10.88.0.60/24', '10.88.0.61/24'] } }, /would not deliver 10.88.0.61/],
  ['uplink', at('198.51.100.255/24'), /not the address of a host/],
  ['uplink', at('198.51.100.1/24', ['198.51.100.1']), /also the gateway/],
  ['uplink', at('198.51.100.20/24'), /belongs to "db"/],
  ['same-wire', at('198.51.100.20/24'), /belongs to "db"/],
])('in %s, %j is refused for a new VM and in an edit', async (network, cloudInit, message) => {
  expect(await refusal('POST', '/vms', vm('new', network, cloudInit))).toMatch(message)
  const { id } = await api.createVm(vm('edited', network, {}))
  expect(await refusal('PATCH', `/vms/${id}`, { cloudInit })).toMatch(message)
  await api.completed(api.send('DELETE', `/vms/${id}`))
})

it('an overlay network assigns the static address, and it comes first in the list', async () => {
  const nics = [{ networkId: 'uplink' }, { networkId: 'lan' }]
  const cloudInit = { ...at('198.51.100.30/24'), otherNetworks: [at('10.88.0.50/24').network] }
  const { id, config } = await api.createVm({ name: 'two', memoryMiB: 256, nics, cloudInit })
  const { mac = '' } = config.nics[1] ?? {}
  await expect.poll(() => t.deps.features.networks.service.addressesOf(mac)).toEqual(['10.88.0.50'])
  expect((await api.get(`/vms/${id}`)).state.addresses).toEqual(['198.51.100.30', '10.88.0.50'])
})

it('of simultaneous requests for one address, only one gets it', async () => {
  const address = '198.51.100.77/24'
  for (const name of ['first', 'second', 'model']) await api.createVm(vm(name, 'uplink', {}))
  const responses = await Promise.all([
    ...['third', 'fourth'].map(name => api.send('POST', '/vms', vm(name, 'same-wire', at(address)))),
    ...['first', 'second'].map(name => api.send('PATCH', `/vms/${name}`, { cloudInit: at(address) })),
    api.send('POST', '/vms/model/actions/clone', { name: 'fifth', addresses: [address], gateways: [] }),
  ])
  const refused = responses.filter(({ statusCode }) => statusCode >= 300)
  expect(refused.map(each => each.json().code)).toEqual(Array(4).fill('in_use'))
  for (const each of responses) if (each.statusCode === 202) await api.completed(Promise.resolve(each))
})

it('a disconnected adapter may have the address of another VM, and cannot be connected with it', async () => {
  await api.createVm(vm('spare', 'uplink', at('198.51.100.20/24'), { connected: false }))
  expect(await refusal('PATCH', '/vms/spare/nics/front', { connected: true })).toMatch(/belongs to "db"/)
  expect((await api.send('PATCH', '/vms/db', { description: 'still mine' })).statusCode).toBe(200)
})

it('a VM whose address has been taken comes back from the recycle bin with DHCP', async () => {
  const { id } = await api.createVm(vm('old', 'uplink', at('198.51.100.40/24')))
  await api.completed(api.send('DELETE', `/vms/${id}`))
  await api.createVm(vm('heir', 'uplink', at('198.51.100.40/24')))
  expect(await refusal('POST', '/deleted-items/old/actions/restore', {})).toMatch(/belongs to "heir"/)
  await api.completed(api.send('POST', '/deleted-items/old/actions/restore', { newAddresses: true }))
  expect((await api.get(`/vms/${id}`)).config.cloudInit.network).toBeNull()
})

it('of two deleted VMs with one address that are restored simultaneously, only one comes back', async () => {
  const names = ['earlier', 'later']
  for (const name of names) {
    await api.createVm(vm(name, 'uplink', at('198.51.100.41/24')))
    await api.completed(api.send('DELETE', `/vms/${name}`))
  }
  using _ = slowCommits(t.deps.core.store)
  const errors = names.map(async name => {
    const { taskId } = (await api.send('POST', `/deleted-items/${name}/actions/restore`, {})).json()
    return (await t.deps.core.tasks.wait(taskId)).error?.message ?? []
  })
  expect((await Promise.all(errors)).flat()).toEqual([expect.stringContaining('198.51.100.41')])
})

it('clones get static addresses with a gateway that they can reach', async () => {
  const path = '/vms/db/actions/clone'
  expect(await refusal('POST', path, { name: 'c', addresses: ['198.51.100.20/24'] })).toMatch(/belongs to "db"/)
  const twice = { name: 'c', count: 2, addresses: ['198.51.100.7/24', '198.51.100.7/24'] }
  expect(await refusal('POST', path, twice)).toMatch(/used twice/)
  expect(await refusal('POST', path, { name: 'c', addresses: ['203.0.113.5/24'] })).toMatch(/gateway 198.51.100.1/)

  await api.createVm({ ...vm('gold', 'lan', {}), template: true })
  expect((await clone('gold', { name: 'fixed', addresses: ['10.88.0.70/24'] })).config.cloudInit?.network).toEqual({
    addresses: ['10.88.0.70/24'],
    gateways: ['10.88.0.1'],
    nameServers: ['10.88.0.1'],
  })
  await api.createVm(vm('bridged', 'uplink', {}))
  const wanted = { name: 'routed', addresses: ['203.0.113.5/24'] }
  expect(await refusal('POST', '/vms/bridged/actions/clone', wanted)).toMatch(/Specify the gateway/)
  const { config } = await clone('bridged', { ...wanted, gateways: ['203.0.113.1'] })
  expect(config.cloudInit?.network?.gateways).toEqual(['203.0.113.1'])
})

it('a new adapter is pending until a reboot, which starts the VM anew', async () => {
  const { id, state } = await api.createVm({ ...vm('no-agent', 'uplink', {}), start: true })
  expect(state.pending).toEqual([])
  await expect.poll(Date.now).toBeGreaterThan(Date.parse(state.startedAt ?? ''))
  const added = (await api.send('POST', `/vms/${id}/nics`, { networkId: 'nat' })).json()
  expect(added.state).toMatchObject({ restartRequired: true, pending: [{ name: 'cloud-init' }] })
  await api.completed(api.send('POST', `/vms/${id}/actions/reboot`))
  expect((await api.get(`/vms/${id}`)).state).toMatchObject({ restartRequired: false, pending: [] })
})

it('a system disk that is attached again keeps its serial number, and can be put first', async () => {
  const disks = ['root', 'data'].map(name => ({ name, sizeGiB: 1 }))
  const { id, config } = await api.createVm({ name: 'repaired', memoryMiB: 256, disks })
  await api.completed(api.send('DELETE', `/vms/${id}/disks/root`))
  await api.completed(api.send('POST', `/vms/${id}/disks`, { name: 'root', volumeId: config.disks[0]?.volumeId }))
  const ordered: Vm = (await api.send('PATCH', `/vms/${id}`, { disks: disks.map(({ name }) => ({ name })) })).json()
  expect(ordered.config.disks.map(({ serial }) => serial)).toEqual(config.disks.map(({ serial }) => serial))
})

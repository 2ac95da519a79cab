import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import type { Host } from '../../host/overview/host.schema.ts'
import type { Alert } from '../../model/alerts/alert.schema.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import type { Network } from '../../network/network.schema.ts'
import type { Pool } from '../../storage/storage.schema.ts'
import { accessTo, type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'
import type { VmMoveOptions } from '../../vms/migration/migration.schema.ts'
import type { JoinPlan } from '../cluster.schema.ts'

const SOON = { timeout: 120_000, interval: 100 }
const LONG = 300_000
let alpha: SimulatedHost
let bravo: SimulatedHost
let witness: SimulatedHost
beforeAll(async () => {
  alpha = await simulatedHost('alpha')
  bravo = await simulatedHost('bravo')
  witness = await simulatedHost('witness')
  await done(alpha, '/cluster/members', accessTo(bravo))
  await done(alpha, '/pools', { name: 'nas', source: { type: 'nfs', server: 'nas.example', path: '/srv/vms' } })
}, LONG)
afterAll(async () => {
  await Promise.all([alpha, bravo, witness].map(host => host.close()))
}, LONG)

async function done(host: SimulatedHost, path: string, body?: object, method: 'POST' | 'DELETE' = 'POST') {
  const { status, body: accepted } = await host.api(method, path, body)
  expect([status, accepted]).toEqual([202, expect.anything()])
  const task = async () => (await host.api('GET', `/tasks/${(accepted as { taskId: string }).taskId}`)).body
  await vi.waitFor(async () => expect(await task()).toMatchObject({ status: 'succeeded' }), SOON)
}
const list = async <T>(host: SimulatedHost, kind: string) =>
  ((await host.api('GET', `/${kind}`)).body as { items: T[] }).items
const named = <T extends { name: string }>(host: SimulatedHost, kind: string, name: string): Promise<T> =>
  vi.waitFor(async () => (await list<T>(host, kind)).find(each => each.name === name) ?? expect.fail(name), SOON)
const refusal = (text: string, status = 409) => ({ status, body: { message: expect.stringContaining(text) } })
const setRole = (host: SimulatedHost, role: string) => alpha.api('PATCH', `/cluster/members/${host.id}`, { role })
const localPools = async () => (await list<Pool>(alpha, 'pools')).filter(({ config }) => !config.shared)
const natHosts = async () => (await list<Network>(alpha, 'networks')).flatMap(({ state }) => state.hostId ?? [])
const small = { memoryMiB: 256, disks: [], nics: [] }

test('a host that is not empty cannot join as a witness', { timeout: LONG }, async () => {
  await done(witness, '/volumes', { name: 'data', sizeBytes: 2 ** 30 })
  const { error } = await alpha.run('POST', '/cluster/members', { ...accessTo(witness), role: 'witness' })
  expect(error?.message).toContain('A witness must be empty, and witness has the volume "data"')
  expect((await witness.cluster()).id).toBeNull()
  const { id } = await named<{ id: string; name: string }>(witness, 'volumes', 'data')
  const headers = { ...(await witness.token('administrator')), 'if-match': '*' }
  expect((await witness.send('DELETE', `/api/v1/volumes/${id}`, headers)).statusCode).toBeLessThan(300)
  await expect.poll(() => list(witness, 'volumes'), SOON).toEqual([])
})

test('a VM of the cluster is warned against as its witness, in either direction', { timeout: LONG }, async () => {
  const plan = async (host: SimulatedHost, body: object) =>
    (await host.api('POST', '/cluster/plans', { ...body, role: 'witness' })).body as JoinPlan
  expect(await plan(alpha, accessTo(witness))).toMatchObject({ obstacles: [], warnings: [] })
  const [nic] = (await named<Host>(witness, 'hosts', 'witness')).state.nics
  const { id: networkId } = await named<Network>(alpha, 'networks', 'uplink')
  await done(alpha, '/vms', { ...small, name: 'nested', hostId: alpha.id, nics: [{ networkId, mac: nic?.mac }] })
  const warned = { obstacles: [], warnings: [expect.stringContaining('witness is the VM "nested" of this cluster')] }
  expect(await plan(alpha, accessTo(witness))).toMatchObject(warned)
  expect(await plan(witness, { ...accessTo(alpha), joins: true })).toMatchObject(warned)
})

test('a witness votes, and has neither pools nor networks', { timeout: LONG }, async () => {
  await done(alpha, '/cluster/members', { ...accessTo(witness), role: 'witness' })
  const members = async () => (await alpha.cluster()).members.map(({ name, role, voter }) => [name, role, voter]).sort()
  await expect.poll(members, SOON).toEqual([
    ['alpha', 'compute', true],
    ['bravo', 'compute', true],
    ['witness', 'witness', true],
  ])
  const shown = async () => (await named<Host>(alpha, 'hosts', 'witness')).state
  await expect.poll(shown, SOON).toMatchObject({ status: 'online', role: 'witness' })
  const others = [alpha.id, bravo.id].sort()
  await expect.poll(async () => (await localPools()).map(({ config }) => config.hostId).sort(), SOON).toEqual(others)
  await expect.poll(async () => (await natHosts()).sort(), SOON).toEqual(others)
  for (const host of [alpha, witness]) {
    const users = async () => (await named<Pool>(host, 'pools', 'nas')).state.hosts?.map(({ hostId }) => hostId).sort()
    await expect.poll(users, SOON).toEqual(others)
  }
  const { pools } = witness.deps.features.storage.service
  expect(pools.ids()).toEqual([pools.localId()])
  const titles = async () => (await list<Alert>(alpha, 'alerts')).map(({ title }) => title)
  await expect.poll(titles, SOON).toContain('The witness witness runs on its own cluster')
})

test('nothing can be put on it', { timeout: LONG }, async () => {
  const hostId = witness.id
  for (const host of [alpha, witness])
    expect(await host.api('POST', '/vms', { ...small, name: 'no', hostId })).toMatchObject(refusal('is a witness'))
  const poolId = witness.deps.features.storage.service.pools.localId()
  const volume = { name: 'no', sizeBytes: 2 ** 30, poolId }
  expect(await alpha.api('POST', '/volumes', volume)).toMatchObject(refusal('is a witness'))
  const vm = await named<Vm>(alpha, 'vms', 'nested')
  expect(await alpha.api('POST', `/vms/${vm.id}/actions/migrate`, { hostId })).toMatchObject(refusal('is a witness'))
  const { hosts } = (await alpha.api('GET', `/vms/${vm.id}/move-options`)).body as VmMoveOptions
  expect(hosts.map(({ name }) => name)).toEqual(['bravo'])
  const rule = { name: 'no', type: 'hosts', vmIds: [vm.id], hostIds: [hostId] }
  expect(await alpha.api('POST', '/cluster/placement-rules', rule)).toMatchObject(refusal('is a witness', 400))
})

test('its address serves the whole cluster', { timeout: LONG }, async () => {
  await done(witness, '/vms', { ...small, name: 'placed' })
  expect((await named<Vm>(witness, 'vms', 'placed')).state.hostId).not.toBe(witness.id)
  const vlan = { name: 'vlan-7', config: { type: 'bridged', description: '', vlan: 7 } }
  expect(await witness.api('POST', '/networks', vlan)).toMatchObject({ status: 201 })
  expect((await named<Network>(witness, 'networks', 'vlan-7')).state.status).toBe('active')
  const { id } = await named<Pool>(witness, 'pools', 'nas')
  expect((await witness.api('GET', `/pools/${id}`)).body).toMatchObject({ state: { status: 'online' } })
})

test('the role changes in both directions, but only for an empty host', { timeout: LONG }, async () => {
  expect(await setRole(alpha, 'witness')).toMatchObject(refusal('alpha has the VM "nested"'))
  expect(await setRole(witness, 'compute')).toMatchObject({ status: 200, body: { role: 'compute' } })
  await expect.poll(localPools, SOON).toHaveLength(3)
  await expect.poll(natHosts, SOON).toContain(witness.id)
  const vlan = { name: 'vlan-8', config: { type: 'bridged', description: '', vlan: 8 } }
  const { id } = (await witness.api('POST', '/networks', vlan)).body as Network

  expect(await setRole(witness, 'witness')).toMatchObject({ status: 200, body: { role: 'witness' } })
  await expect.poll(localPools, SOON).toHaveLength(2)
  await expect.poll(natHosts, SOON).not.toContain(witness.id)
  // Another host has inherited the network, and can change it.
  await Promise.all([alpha.caughtUp(), bravo.caughtUp()])
  const headers = { ...(await alpha.token('administrator')), 'if-match': '*' }
  const renamed = async () => (await alpha.send('PATCH', `/api/v1/networks/${id}`, headers, { name: 'dmz' })).statusCode
  await expect.poll(renamed, SOON).toBe(200)
})

test('with one host left, that one has the only vote, and has to stay', { timeout: LONG }, async () => {
  await alpha.api('DELETE', `/cluster/members/${bravo.id}`)
  const members = async () => (await alpha.cluster()).members.map(({ name, voter }) => [name, voter]).sort()
  await expect.poll(members, SOON).toEqual([
    ['alpha', true],
    ['witness', false],
  ])
  expect(await setRole(alpha, 'witness')).toMatchObject(refusal('only host that runs VMs'))
  expect(await alpha.api('DELETE', `/cluster/members/${alpha.id}`)).toMatchObject(refusal('only host of the cluster'))
})

test('a witness that leaves is an ordinary standalone host', { timeout: LONG }, async () => {
  await alpha.api('DELETE', `/cluster/members/${witness.id}`)
  await expect.poll(() => witness.cluster(), SOON).toMatchObject({ id: null, members: [{ role: 'compute' }] })
  const pools = async () => (await list<Pool>(witness, 'pools')).map(({ config }) => config.shared)
  await expect.poll(pools, SOON).toEqual([false])
  await done(witness, '/vms', { ...small, name: 'own' })
})

test('a witness that is lost can be removed', { timeout: LONG }, async () => {
  const lost = await simulatedHost('lost')
  await done(alpha, '/cluster/members', { ...accessTo(lost), role: 'witness' })
  await lost.close()
  const statuses = async () => (await alpha.cluster()).members.map(({ status }) => status)
  await expect.poll(statuses, SOON).toContain('unreachable')
  const path = `/cluster/members/${lost.id}`
  expect(await alpha.api('GET', `${path}/vm-recovery`)).toMatchObject({ status: 200, body: { vms: [] } })
  await done(alpha, `${path}/actions/declare-gone`, { confirmName: 'lost' })
  await expect.poll(statuses, SOON).toEqual(['online'])
})

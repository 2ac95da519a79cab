import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { openSingleton } from '../../core/kinds/record-store.ts'
import { hostNetworkRecord } from '../../network/host-networks/host-network.kind.ts'
import { HostNetworkConfig } from '../../network/host-networks/host-network.schema.ts'
import { type TestApp, testApp } from '../../testing/app.ts'
import type { HostDisk } from '../disks/disk.schema.ts'
import type { Pool } from '../storage.schema.ts'

const passphrase = 'open sesame at night'
const LUN = 'dm-uuid-mpath-36001405000000001'
const idOf = (serial: string) => `ata-Simulated_SSD_${serial}`

let server: TestApp
let admin: object
beforeAll(async () => {
  server = await testApp()
  admin = await server.logIn()
})
afterAll(() => server.close())

const send = async (method: 'GET' | 'POST' | 'PUT' | 'DELETE', path: string, payload?: object) =>
  await server.send(method, `/api/v1${path}`, { ...admin, 'if-match': '*' }, payload)
const refusal = async (path: string, payload: object) => String((await send('POST', path, payload)).json().message)
const done = async (...request: Parameters<typeof send>) => {
  const response = await send(...request)
  expect([response.statusCode, response.json().message]).toEqual([202, undefined])
  expect((await server.deps.core.tasks.wait(response.json().taskId)).error).toBeNull()
  return String(response.json().resourceId)
}
const pool = async (id: string): Promise<Pool> => (await send('GET', `/pools/${id}`)).json()
const disk = async (id: string): Promise<HostDisk> => {
  const { items } = (await send('GET', `/hosts/${server.deps.core.hostId}/disks`)).json()
  return items.find((each: HostDisk) => each.id === id)
}

describe('a mirrored pool', () => {
  it.each([
    [[idOf('DATA1')], 'in pairs'],
    [[idOf('DATA1'), idOf('DATA1')], 'in pairs'],
    [[idOf('DATA1'), LUN], 'is a SAN disk'],
    [[idOf('DATA1'), idOf('FORMER')], 'is not blank'],
  ])('is refused on %j before anything is written', async (disks, message) => {
    const source = { type: 'lvm-thin', disks, mirrored: true }
    expect(await refusal('/pools', { name: 'bad', source })).toContain(message)
    expect((await disk(idOf('DATA1'))).contents).toBeNull()
  })

  it('has its failed disk replaced, and leaves blank disks', async () => {
    const source = { type: 'disk', disk: idOf('DATA2'), mirrorDisk: idOf('FAILING'), mirrored: true, encrypted: true }
    const id = await done('POST', '/pools', { name: 'twins', source, passphrase })
    const replace = `/pools/${id}/actions/replace-disk`
    expect((await pool(id)).state.mirrors).toMatchObject([{ status: 'degraded' }])
    expect(await refusal(replace, { disk: idOf('DATA1') })).toContain('too small')
    expect(await refusal(`/pools/${id}/actions/use-outdated-disk`, { acceptLoss: true })).toContain('is not waiting')

    await done('POST', replace, { disk: idOf('DATA3') })
    expect(await pool(id)).toMatchObject({
      config: { source: { disk: idOf('DATA2'), mirrorDisk: idOf('DATA3') } },
      state: { mirrors: [{ status: 'healthy' }] },
    })
    expect((await disk(idOf('FAILING'))).formerMirroredPool).toEqual({ type: 'disk', id, encrypted: true })
    expect(await refusal(replace, { disk: idOf('DATA1') })).toContain('lacks a disk')

    await done('DELETE', `/pools/${id}`)
    for (const serial of ['DATA2', 'DATA3', 'FAILING']) expect((await disk(idOf(serial))).contents).toBeNull()
  })
})

it('unlocks an encrypted shared disk automatically, and erases it with its pool', async () => {
  const source = { type: 'shared-disk', disk: LUN, encrypted: true }
  const id = await done('POST', '/pools', { name: 'vault', source, passphrase })
  expect((await pool(id)).state).toMatchObject({ status: 'online', encrypted: true, unlocksAutomatically: true })
  expect(await refusal(`/pools/${id}/actions/set-automatic-unlock`, { passphrase, enabled: false })).toContain('always')
  await done('DELETE', `/pools/${id}`)
  expect((await disk(LUN)).contents).toBeNull()
})

it('puts encrypted Ceph on the storage network, and keeps that network until the pool has moved', async () => {
  const { hostId, store } = server.deps.core
  const network = (name: string, purpose: string, third: number, hosts = [hostId]) => ({
    name,
    purposes: [purpose],
    vlan: third,
    subnet: `10.20.${third}.0/24`,
    hosts: hosts.map(id => ({ hostId: id, address: `10.20.${third}.11` })),
  })
  const networks = [network('vMotion', 'migration', 1), network('far', 'storage', 2, []), network('san', 'storage', 3)]
  const config = HostNetworkConfig.parse({ networks })
  await openSingleton(store, hostNetworkRecord).change(() => ({ format: 1, config, hostIds: [hostId] }))
  const source = { type: 'ceph', disks: ['DATA1', 'DATA2', 'DATA3'].map(idOf), encrypted: true }
  expect(await refusal('/pools', { name: 'ceph', source, passphrase })).toContain('has no passphrase')
  for (const [name, message] of Object.entries({ vMotion: 'not a storage', far: 'no address', other: 'no confirmed' }))
    expect(await refusal('/pools', { name: 'ceph', source: { ...source, network: name } })).toContain(message)

  const id = await done('POST', '/pools', { name: 'ceph', source })
  expect(await pool(id)).toMatchObject({ config: { source: { network: 'san' } }, state: { encrypted: true } })
  const removal = await send('PUT', '/cluster/host-networks', { config: {}, confirmWithinSeconds: 60 })
  expect(removal.json().message).toContain('The Ceph pool "ceph" uses the network "san"')

  const vmId = await done('POST', '/vms', { name: 'busy', disks: [{ sizeGiB: 1, poolId: id }], start: true })
  expect(await refusal(`/pools/${id}/actions/change-network`, { network: null })).toContain('its VMs must be off')
  await done('POST', `/vms/${vmId}/actions/stop`)
  const moving = Promise.withResolvers<void>()
  const original = store.commit.bind(store)
  // The hold is deleted last.
  const commit = vi.spyOn(store, 'commit').mockImplementation(async (operations, ...more) => {
    if (operations.some(({ op, key }) => op === 'delete' && key.includes('pool-hold'))) await moving.promise
    return await original(operations, ...more)
  })
  const moved = done('POST', `/pools/${id}/actions/change-network`, { network: null })
  const whyNotStart = () => send('POST', `/vms/${vmId}/actions/start?dryRun=true`).then(({ body }) => body)
  await expect.poll(whyNotStart).toContain('moving to another network')
  moving.resolve()
  await moved
  commit.mockRestore()
  await done('POST', `/vms/${vmId}/actions/start`)
  expect((await pool(id)).config.source).not.toHaveProperty('network')
})

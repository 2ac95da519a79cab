import { describe, expect, it, vi } from 'vitest'
import type { ResourceRef } from '../core/api/common.schema.ts'
import { newId } from '../core/lib/id.ts'
import type { Store } from '../core/store/store.ts'
import { testCore } from '../testing/core.ts'
import { recordKey } from '../testing/keys.ts'
import { loseQuorum } from '../testing/lose-quorum.ts'
import { clusterOf } from '../testing/networks.ts'
import { storedMember, storedValue } from '../testing/stored-values.ts'
import type { NetworkUsagePort } from '../vms/vm.port.ts'
import { createSimNetworks, type SimAdapter, type SimNetworkOptions } from './network.driver.sim.ts'
import type { NetworkConfig } from './network.schema.ts'
import { createNetworkService } from './network.service.ts'
import { networkRecords } from './network.store.ts'
import { createSimOverlay } from './overlay/overlay.driver.sim.ts'

it('leases are read at a limited rate, however often guests change them', async () => {
  await using t = await make({}, 60_000)
  let reads = 0
  const { leases } = t.driver
  t.driver.leases = spec => {
    reads += 1
    return leases(spec)
  }
  for (let changes = 0; changes < 200; changes++) {
    t.driver.adaptersChanged()
    await new Promise(resolve => setImmediate(resolve))
  }
  await expect.poll(() => reads).toBeGreaterThan(0)
  expect(reads).toBeLessThan(10)
})

it('security groups are planned again when a lease changes, and not when the same leases are read', async () => {
  const adapters: SimAdapter[] = []
  await using t = await make({ adapters: () => adapters }, 60_000)
  const [vmId, mac, { id: networkId }] = [newId(), '52:54:00:00:00:01', await t.byName('nat')]
  const put = (kind: string, id: string, config: object) =>
    ({ op: 'put', key: recordKey(kind, id), value: storedValue(kind, 'web', t.core.hostId, config) }) as const
  await t.core.store.commit([
    put('vms', vmId, { nics: [{ id: newId(), mac, networkId, model: 'virtio' }] }),
    put('security-groups', newId(), { description: '', mode: 'enforce', vmIds: [vmId], tags: [], rules: [] }),
  ])
  const addresses = () => t.overlay.applied?.policy?.groups[0]?.addresses
  await expect.poll(addresses).toEqual([])
  adapters.push({ networkId, mac, hostName: 'web' })
  t.driver.adaptersChanged()
  await expect.poll(addresses).toHaveLength(1)

  const [leases, apply] = [vi.spyOn(t.driver, 'leases'), vi.spyOn(t.overlay, 'apply')]
  for (const reads of [1, 2]) {
    t.driver.adaptersChanged()
    await expect.poll(() => leases.mock.calls.length).toBe(reads)
  }
  expect(apply).not.toHaveBeenCalled()
})

it('a start without quorum removes unfinished networks as soon as commits work', async () => {
  await using t = await make({}, 60_000)
  await t.service.close()
  const config = { network: nat(94), builtIn: false }
  const { id } = await t.records.create({ name: 'half', phase: 'creating', hostId: t.core.hostId, config })
  const quorum = loseQuorum(t.core)
  await t.restart()
  expect(quorum.failing()).toEqual(['network-recovery', 'network-records'])
  quorum.restore()
  await expect.poll(quorum.failing).toEqual([])
  expect(await t.records.get(id)).toBeUndefined()
})

async function make(options: SimNetworkOptions = {}, checkEveryMs = 20, store?: Store) {
  const core = testCore(store)
  const records = networkRecords(core)
  const driver = createSimNetworks({ nameOf: async id => (await records.get(id))?.name, ...options })
  const overlay = createSimOverlay()
  const used = new Map<string, ResourceRef[]>()
  const usage: NetworkUsagePort = { usersOfNetwork: id => used.get(id) ?? [] }
  const start = async () => {
    const service = createNetworkService(
      core,
      { networks: driver, overlay },
      { usage, cluster: clusterOf() },
      { checkEveryMs },
    )
    await service.start()
    return service
  }
  const service = await start()
  return {
    core,
    records,
    driver,
    overlay,
    used,
    service,
    restart: start,
    async byName(name: string) {
      const record = (await service.list()).find(record => record.name === name)
      if (record === undefined) throw new Error(`no network ${name}`)
      return service.view(record)
    },
    async [Symbol.asyncDispose]() {
      await service.close()
      await core.close()
    },
  }
}

const nat = (second: number, fields: Partial<Extract<NetworkConfig, { type: 'nat' }>> = {}): NetworkConfig => ({
  type: 'nat',
  description: '',
  subnet: `10.${second}.0.0/24`,
  dhcp: { rangeStart: `10.${second}.0.10`, rangeEnd: `10.${second}.0.20` },
  dnsServers: [],
  ...fields,
})
const bridged = (vlan: number | null): NetworkConfig => ({ type: 'bridged', description: '', vlan })
const adapter = { kind: 'vms', id: newId(), name: 'web-1' } as const

it('guests are kept from the members and storage servers that the records name, as these change', async () => {
  await using t = await make({ names: { 'nas.example': ['192.0.2.20', '192.0.2.21'] } }, 60_000)
  expect(t.driver.shielded).toEqual({ members: [], storage: [] })
  const put = (key: string, value: object) => ({ op: 'put', key, value }) as const
  const pool = (source: object) => put(recordKey('pools', newId()), storedValue('pools', 'pool', newId(), { source }))
  const target = (portal: string) => ({ target: 'iqn.2026-01.example:vms', portals: [portal], user: null })
  const nfs = pool({ type: 'nfs', server: 'nas.example:2050', path: '/vms' })
  await t.core.store.commit([
    put(recordKey('members', newId()), storedMember(['192.0.2.7', '2001:db8::7'])),
    nfs,
    pool({ type: 'nfs', server: 'unknown.example', path: '/vms' }),
    pool({
      type: 'ceph',
      monitors: ['192.0.2.30:6789', '[v2:192.0.2.31:3300/0,v1:192.0.2.31:6789/0]'],
      user: 'vms',
      pool: 'vms',
    }),
    put(recordKey('pools', newId()), storedValue('pools', 'local', newId())),
  ])
  await t.core.hostStore.commit([
    put(recordKey('settings', 'iscsi-target-1'), target('192.0.2.40:3260')),
    put(recordKey('settings', 'iscsi-other-shared-1'), { ...target('192.0.2.41:3260'), version: newId() }),
  ])
  const others = ['192.0.2.30', '192.0.2.31', '192.0.2.40', '192.0.2.41']
  await expect
    .poll(() => t.driver.shielded)
    .toEqual({ members: ['192.0.2.7'], storage: ['192.0.2.20', '192.0.2.21', ...others] })
  await t.core.store.commit([{ op: 'delete', key: nfs.key }])
  await expect.poll(() => t.driver.shielded?.storage).toEqual(others)
})

describe('first start', () => {
  it("creates the uplink and a NAT network that does not overlap with the host's addresses, once", async () => {
    await using t = await make({ hostSubnets: ['10.77.0.15/24'] })
    expect(await t.byName('uplink')).toMatchObject({
      config: { type: 'bridged', vlan: null },
      state: { status: 'active', bridge: 'br-uplink', builtIn: true },
    })
    const made = await t.byName('nat')
    expect(made).toMatchObject({
      config: { subnet: '10.78.0.0/24' },
      state: { status: 'active', gateway: '10.78.0.1', builtIn: true, problem: null },
    })
    expect(t.driver.filtered.has(made.id)).toBe(true)
    const again = await t.restart()
    expect((await again.list()).map(record => record.name)).toEqual(['uplink', 'nat'])
    await again.close()
  })
})

describe('networks', () => {
  it('are created, used, and deleted', async () => {
    await using t = await make()
    const { id, revision } = await t.service.create({ name: 'lab', config: nat(90) })
    const { bridge } = t.service.view(await t.service.get(id)).state
    expect(t.driver.applied.get(id)).toMatchObject({ bridge, config: { subnet: '10.90.0.0/24' } })
    expect(await t.service.attachment(id)).toEqual({ name: 'lab', bridge, vlan: null })
    const vlan = await t.service.create({ name: 'vlan-7', config: bridged(7) })
    expect(await t.service.attachment(vlan.id)).toEqual({ name: 'vlan-7', bridge: 'br-uplink', vlan: 7 })
    await expect(t.service.attachment(newId())).rejects.toMatchObject({ code: 'not_found' })

    t.used.set(id, [adapter])
    await expect(t.service.remove(id, revision)).rejects.toMatchObject({ code: 'in_use' })
    t.used.delete(id)
    await expect(t.service.remove(id, revision - 1)).rejects.toMatchObject({ code: 'etag_mismatch' })
    expect(t.driver.applied.has(id)).toBe(true)
    await t.service.remove(id, (await t.service.get(id)).revision)
    expect(t.driver.applied.has(id)).toBe(false)
    expect(t.driver.filtered.has(id)).toBe(false)
    await expect(t.service.get(id)).rejects.toMatchObject({ code: 'not_found' })
  })

  it('of the host itself cannot be deleted', async () => {
    await using t = await make()
    const { id } = await t.byName('nat')
    const { revision } = await t.service.get(id)
    await expect(t.service.remove(id, revision)).rejects.toMatchObject({ code: 'illegal_state' })
  })

  it('have unique names and subnets', async () => {
    await using t = await make()
    await expect(t.service.create({ name: 'NAT', config: nat(91) })).rejects.toMatchObject({ code: 'name_taken' })
    const same = t.service.create({ name: 'other', config: nat(77) })
    await expect(same).rejects.toMatchObject({ code: 'invalid_request', message: expect.stringContaining('"nat"') })
    const host = t.service.create({ name: 'other', config: nat(0, { subnet: '192.168.0.0/16', dhcp: null }) })
    await expect(host).rejects.toThrow('of the host')
    expect(await t.records.list()).toHaveLength(2)
  })

  it('get different subnets when they are created at the same time', async () => {
    await using t = await make()
    const both = [1, 2].map(n => t.service.create({ name: `n${n}`, config: nat(92) }))
    const results = await Promise.allSettled(both)
    expect(results.map(result => result.status).sort()).toEqual(['fulfilled', 'rejected'])
  })

  it('leave nothing behind when they cannot be set up', async () => {
    await using t = await make()
    const create = t.service.create({ name: 'x-error-500', config: nat(93) })
    await expect(create).rejects.toMatchObject({ code: 'unavailable' })
    expect((await t.records.list()).map(record => record.name)).toEqual(['uplink', 'nat'])
    expect(t.driver.applied.size).toBe(1)
    expect(t.driver.filtered.size).toBe(1)
    await t.service.create({ name: 'good', config: nat(93) })
  })

  it('that could not be removed are removed later, and release their names', async () => {
    await using t = await make()
    const { id, revision } = await t.service.create({ name: 'lab', config: nat(90) })
    const { remove } = t.driver
    let fails = true
    t.driver.remove = async spec => {
      if (fails) throw new Error('Open vSwitch is not responding')
      await remove(spec)
    }
    await expect(t.service.remove(id, revision)).rejects.toThrow('is not responding')
    await expect(t.service.create({ name: 'x-error-503', config: nat(91) })).rejects.toThrow()
    expect(await t.records.list()).toHaveLength(4)
    fails = false
    await expect.poll(async () => (await t.records.list()).length).toBe(2)
    expect(t.driver.applied.has(id)).toBe(false)
    await t.service.create({ name: 'lab', config: nat(90) })
  })

  it('change, unless adapters depend on it, and are restored when the change fails', async () => {
    await using t = await make()
    const { id, revision } = await t.service.create({ name: 'lab', config: nat(90) })
    const moved = await t.service.update(id, { config: nat(91) }, revision)
    expect(t.driver.applied.get(id)?.config).toMatchObject({ subnet: '10.91.0.0/24' })
    t.used.set(id, [adapter])
    await expect(t.service.update(id, { config: nat(92) }, moved.revision)).rejects.toMatchObject({ code: 'in_use' })
    const dns = await t.service.update(id, { config: nat(91, { dnsServers: ['9.9.9.9'] }) }, moved.revision)
    t.used.delete(id)
    const broken = t.service.update(id, { name: 'lab-error-503', config: nat(92) }, dns.revision)
    await expect(broken).rejects.toMatchObject({ code: 'unavailable' })
    expect(await t.service.get(id)).toMatchObject({ name: 'lab', config: { network: { subnet: '10.91.0.0/24' } } })
    expect(t.driver.applied.get(id)?.config).toMatchObject({ subnet: '10.91.0.0/24' })
  })
})

describe('the host', () => {
  it('repairs a lost network', async () => {
    await using t = await make()
    const { id } = await t.byName('nat')
    t.driver.lose(id)
    await t.driver.filter([])
    await expect.poll(() => t.driver.applied.has(id)).toBe(true)
    await expect.poll(() => t.driver.filtered.has(id)).toBe(true)
    expect((await t.byName('nat')).state.status).toBe('active')
  })

  it('reports an address of its own in the subnet of a network', async () => {
    const hostSubnets: string[] = []
    await using t = await make({ hostSubnets })
    expect((await t.byName('nat')).state.status).toBe('active')
    hostSubnets.push('10.77.0.15/24')
    await expect.poll(async () => (await t.byName('nat')).state.status).toBe('degraded')
    expect((await t.byName('nat')).state.problem).toContain('10.77.0.15/24')
    expect((await t.byName('uplink')).state.problem).toBeNull()
  })

  it('is cleaned up after a crash: incomplete networks and bridges without a record are removed', async () => {
    await using t = await make({}, 60_000)
    const hostId = t.core.hostId
    const left = async (name: string, phase: 'creating' | 'deleting', second: number) => {
      const record = await t.records.create({ name, phase, hostId, config: { network: nat(second), builtIn: false } })
      await t.driver.apply({ id: record.id, bridge: 'lqx0000000001', config: nat(second) })
    }
    await left('made-halfway', 'creating', 94)
    await left('deleted-halfway', 'deleting', 95)
    await t.driver.apply({ id: newId(), bridge: 'lqx0000000002', config: nat(96) })
    const again = await t.restart()
    expect((await again.list()).map(record => record.name)).toEqual(['uplink', 'nat'])
    expect([...t.driver.applied.keys()]).toEqual([(await t.byName('nat')).id])
    await again.close()
  })

  it('starts the service also when a network cannot be set up, and reports that', async () => {
    await using t = await make()
    const { id } = await t.byName('nat')
    await t.records.update(id, { name: 'nat-error-503' })
    t.driver.lose(id)
    const again = await t.restart()
    expect(again.view(await again.get(id)).state).toMatchObject({
      status: 'down',
      problem: expect.stringContaining('cannot be set up'),
    })
    await again.close()
  })
})

describe('leases', () => {
  it('are followed, counted and returned by MAC address', async () => {
    const adapters: { networkId: string; mac: string; hostName: string }[] = []
    await using t = await make({ adapters: () => adapters }, 60_000)
    const { id } = await t.byName('nat')
    const mac = '52:54:00:00:00:01'
    expect(t.service.addressesOf(mac)).toEqual([])
    const events: string[] = []
    const end = t.core.events.subscribe(
      undefined,
      event => event.type === 'resource' && events.push(`${event.kind} ${event.id} ${event.change}`),
      () => {},
    )
    adapters.push({ networkId: id, mac, hostName: 'web-1' })
    t.driver.adaptersChanged()
    await expect.poll(() => t.service.addressesOf(mac)).toEqual(['10.77.0.10'])
    expect(events).toEqual([`networks ${id} updated`])
    expect((await t.byName('nat')).state.leases).toBe(1)
    expect(await t.service.leases(id)).toMatchObject([{ mac, address: '10.77.0.10', hostName: 'web-1' }])
    await expect(t.service.leases(newId())).rejects.toMatchObject({ code: 'not_found' })
    end()
  })
})

describe('two hosts with the same records', () => {
  it('have a NAT network each, and share the uplink', async () => {
    await using a = await make()
    await using b = await make({}, 20, a.core.store)
    const names = (await b.service.list()).map(record => record.name)
    expect(names).toEqual(['uplink', `nat-${b.core.hostId.slice(-6)}`])
    const [uplink, own] = (await b.service.list()).map(record => record.id)
    const theirs = (await a.service.list()).find(({ name }) => name === 'nat')?.id
    expect((await b.driver.listBridges()).map(bridge => bridge.id)).toEqual([own])
    expect(await b.service.attachment(uplink ?? '')).toMatchObject({ name: 'uplink' })
    await expect(b.service.attachment(theirs ?? '')).rejects.toMatchObject({ code: 'illegal_state' })
  })

  it('one does not change the network that the other is creating', async () => {
    await using a = await make()
    await using b = await make({}, 5, a.core.store)
    let checks = 0
    const { hostSubnets } = b.driver
    b.driver.hostSubnets = () => {
      checks += 1
      return hostSubnets()
    }
    const { apply } = a.driver
    a.driver.apply = async spec => {
      const before = checks
      await expect.poll(() => checks).toBeGreaterThan(before + 2)
      await apply(spec)
    }
    const made = await a.service.create({ name: 'lab', config: nat(99) })
    expect((await a.service.get(made.id)).phase).toBe('ready')
  })
})

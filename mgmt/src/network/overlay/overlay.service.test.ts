import { describe, expect, it } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { openSqliteStore } from '../../core/store/sqlite.ts'
import type { Store } from '../../core/store/store.ts'
import { testCore } from '../../testing/core.ts'
import { recordKey } from '../../testing/keys.ts'
import { clusterOf, type Member } from '../../testing/networks.ts'
import { storedMember, storedValue } from '../../testing/stored-values.ts'
import { createSimNetworks } from '../network.driver.sim.ts'
import { withOtherHosts } from '../network.rules.ts'
import type { NetworkConfig } from '../network.schema.ts'
import { createNetworkService } from '../network.service.ts'
import { createSimOverlay } from './overlay.driver.sim.ts'

const config: NetworkConfig = { type: 'overlay', description: '', subnet: '10.88.0.0/24', dnsServers: [] }

/** The networks of one host. Hosts of a cluster have the same store. */
async function startHost(store: Store, checkEveryMs = 60_000) {
  const core = testCore(store)
  const [networks, overlay] = [createSimNetworks(), createSimOverlay()]
  const usage = { usersOfNetwork: () => [] }
  const members: Member[] = [{ id: core.hostId, name: 'alpha', status: 'online' }]
  const ports = { usage, cluster: clusterOf(members) }
  const service = createNetworkService(core, { networks, overlay }, ports, { checkEveryMs })
  await service.start()
  const member = storedMember(['fe80::1', '192.0.2.7'])
  await store.commit([{ op: 'put', key: recordKey('members', core.hostId), value: member }])
  return {
    core,
    service,
    networks,
    overlay,
    members,
    stateOf: async (id: string) => service.view(await service.get(id)).state,
    async [Symbol.asyncDispose]() {
      await service.close()
      await core.close()
    },
  }
}

const putVm = async (store: Store, name: string, hostId: string, networkId: string, id = newId()) => {
  const mac = `52:54:00:${id.slice(-6).replace(/(..)(..)/, '$1:$2:')}`
  const value = storedValue('vms', name, hostId, { nics: [{ id, mac, networkId, model: 'virtio' }] })
  await store.commit([{ op: 'put', key: recordKey('vms', id), value }])
  return { id, mac }
}

describe('an overlay network', () => {
  it('is on all hosts, until it is deleted on any of them', async () => {
    const store = openSqliteStore(':memory:')
    await using one = await startHost(store)
    await using two = await startHost(store)
    const { id } = await one.service.create({ name: 'app', config })
    await expect.poll(() => two.networks.applied.get(id)?.config).toEqual(config)
    expect(await two.service.attachment(id)).toEqual({ name: 'app', bridge: 'br-int', vlan: null })
    expect(two.networks.filtered.has(id)).toBe(true)
    expect(two.service.view(await two.service.get(id))).toMatchObject({
      config,
      state: { status: 'active', gateway: '10.88.0.1', problem: null },
    })
    // Each host knows the other's key and address.
    await expect
      .poll(() => one.overlay.applied?.peers)
      .toMatchObject([{ hostId: two.core.hostId, address: '192.0.2.7', publicKey: expect.any(String) }])

    await expect(two.service.create({ name: 'APP', config })).rejects.toMatchObject({ code: 'invalid_request' })
    const other = { ...config, subnet: '10.89.0.0/24' }
    await expect(two.service.create({ name: 'APP', config: other })).rejects.toMatchObject({ code: 'name_taken' })
    await expect(two.service.create({ name: 'uplink', config: other })).rejects.toMatchObject({ code: 'name_taken' })
    const { revision } = await two.service.get(id)
    await two.service.remove(id, revision)
    await expect.poll(() => one.networks.applied.has(id)).toBe(false)
    await expect.poll(() => one.overlay.applied).toBeUndefined()
  })

  it('gives each network adapter an address, which it keeps on another host', async () => {
    const store = openSqliteStore(':memory:')
    await using one = await startHost(store)
    await using two = await startHost(store)
    const { id } = await one.service.create({ name: 'app', config })
    const web = await putVm(store, 'web', one.core.hostId, id)
    await expect.poll(() => one.service.addressesOf(web.mac)).toEqual(['10.88.0.2'])
    const db = await putVm(store, 'db', two.core.hostId, id)
    await expect.poll(() => one.service.addressesOf(db.mac)).toEqual(['10.88.0.3'])

    await putVm(store, 'web', two.core.hostId, id, web.id)
    const portOf = () => two.overlay.applied?.networks[0]?.ports.find(port => port.id === web.id)
    await expect.poll(portOf).toMatchObject({ number: 2, hostId: two.core.hostId })

    await store.commit([{ op: 'delete', key: recordKey('vms', web.id) }])
    await expect.poll(() => one.service.addressesOf(web.mac)).toEqual([])
    const next = await putVm(store, 'next', one.core.hostId, id)
    await expect.poll(() => two.service.addressesOf(next.mac)).toEqual(['10.88.0.2'])
  })
})

describe('the state of an overlay network', () => {
  it('is down while OVN is dead, also for other hosts, and NAT networks are still repaired', async () => {
    const store = openSqliteStore(':memory:')
    await using one = await startHost(store, 30)
    await using two = await startHost(store, 30)
    const record = await one.service.create({ name: 'app', config })
    one.overlay.failure = 'ovn-northd is not running'
    await expect
      .poll(() => one.stateOf(record.id))
      .toMatchObject({ status: 'down', problem: expect.stringContaining('On alpha, ovn-northd is not running.') })
    await expect.poll(() => two.stateOf(record.id)).toMatchObject({ status: 'active' })
    expect(withOtherHosts(two.service.view(record), [one.service.view(record)]).state).toMatchObject({
      status: 'degraded',
      problem: expect.stringContaining('ovn-northd is not running'),
    })

    const nat = [...one.networks.applied.values()].find(spec => spec.config.type === 'nat')?.id ?? ''
    one.networks.lose(nat)
    await expect.poll(() => one.networks.applied.has(nat)).toBe(true)

    one.overlay.failure = null
    await expect.poll(() => one.stateOf(record.id)).toMatchObject({ status: 'active', problem: null })
  })

  it('names a tunnel that is down, unless the host at its other end is', async () => {
    await using host = await startHost(openSqliteStore(':memory:'), 30)
    const { id } = await host.service.create({ name: 'app', config })
    const bravo: Member = { id: newId(), name: 'bravo', status: 'online' }
    host.overlay.blocked.add(bravo.id)
    host.members.push(bravo)
    await expect
      .poll(() => host.stateOf(id))
      .toMatchObject({
        status: 'degraded',
        problem: expect.stringContaining('The tunnel from alpha to bravo is down.'),
      })
    bravo.status = 'unreachable'
    await expect.poll(() => host.stateOf(id)).toMatchObject({ status: 'active' })
  })

  it('is degraded, and opens no tunnel, while the packet filter cannot drop unencrypted packets', async () => {
    const store = openSqliteStore(':memory:')
    await using one = await startHost(store)
    await using two = await startHost(store, 30)
    const { shield } = two.networks
    two.networks.shield = () => Promise.reject(new Error('nft fails'))
    const nat = (await two.service.list()).find(({ config }) => config.network.type === 'nat')?.id ?? ''
    await expect.poll(() => two.stateOf(nat)).toMatchObject({ status: 'degraded' })
    const { id } = await one.service.create({ name: 'app', config })
    await expect.poll(async () => (await two.stateOf(id)).problem).toContain('Changes cannot be applied on alpha')
    expect(two.overlay.applied).toBeUndefined()
    two.networks.shield = shield
    await expect.poll(() => two.stateOf(id)).toMatchObject({ status: 'active' })
  })
})

import { afterAll, expect, it } from 'vitest'
import type { Alert } from '../../mgmt/src/model/alerts/alert.schema.ts'
import { bridgeMac } from '../../mgmt/src/network/network.rules.ts'
import type { Lease } from '../../mgmt/src/network/network.schema.ts'
import type { StageContext } from '../system/context.ts'
import { dhcpRelease, routerAdvertisement } from './isolation/frames.ts'
import { addressOf, macOf, NAMES, NETWORKS, type NetworkName, sharedSite } from './isolation/site.ts'
import { FIRST_ADDRESS } from './lab/container.ts'
import { onContainer } from './lab/suite.ts'
import { type Peer, startPeer } from './traffic/peer.ts'

/** One server in the network of the hosts, which also has an address in another private subnet, and a public one. */
const SERVER = { near: '10.0.2.220', private: '172.20.0.7', public: '203.0.113.7' }
const UNKNOWN_MAC = '52:54:00:bb:00:01'

const eventually = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: 60_000, interval: 300 })

export function isolationStage(context: StageContext): void {
  const site = sharedSite(context)
  let server: Peer | undefined
  afterAll(() => server?.stop())

  const reaches = (network: NetworkName) => site.pings('tenant', addressOf('neighbour', network))
  const reachesAs = async (network: NetworkName, addresses?: { mac?: string; address?: string }) => {
    await site.configure('tenant', network, addresses)
    return await reaches(network)
  }
  const reasonFor = async (network: NetworkName, address: string) =>
    (await site.adapter('tenant', network))?.blockedAddresses?.find(each => each.address === address)?.reason

  it('keep the lease of a guest, and its address, from another', async () => {
    await site.build()
    const station = async (name: 'tenant' | 'neighbour') => ({
      mac: macOf(name, 'nat'),
      address: await site.leasedAddress(name),
    })
    const [tenant, neighbour] = [await station('tenant'), await station('neighbour')]
    const gateway = { mac: bridgeMac((await context.network('nat')).id), address: `${NETWORKS.nat}.1` }
    expect(await site.pings('tenant', gateway.address)).toBe(true)
    await site.configure('tenant', 'nat', { address: neighbour.address })
    expect(await site.pings('tenant', gateway.address)).toBe(false)

    for (const client of [neighbour, tenant]) await site.send('tenant', 'nat', dhcpRelease(tenant, client, gateway))
    await eventually(() => context.api.get<{ items: Lease[] }>('/api/v1/networks/nat/leases')).toMatchObject({
      items: [neighbour],
    })
  })

  it.each(NAMES)('cannot use the addresses of each other in %s', async network => {
    await site.configure('neighbour', network)
    await site.configure('tenant', network)
    await eventually(() => reaches(network)).toBe(true)
    for (const taken of [{ address: addressOf('absent', network) }, { mac: macOf('absent', network) }]) {
      expect(await reachesAs(network, taken), JSON.stringify(taken)).toBe(false)
      expect(await reasonFor(network, Object.values(taken).join())).toContain('another project')
    }
    expect(await reachesAs(network, { mac: UNKNOWN_MAC })).toBe(network === 'plain')
    await site.configure('tenant', network)
  })

  it('cannot use the address of the host', async () => {
    expect(await reachesAs('uplink', { address: FIRST_ADDRESS })).toBe(false)
    expect(await reasonFor('uplink', FIRST_ADDRESS)).toContain('another project')
    await site.configure('tenant', 'uplink')
  })

  it('show a blocked MAC address on the VM, where an administrator allows it', async () => {
    expect(await reachesAs('uplink', { mac: UNKNOWN_MAC })).toBe(false)
    const alerts = async () => (await context.api.get<{ items: Alert[] }>('/api/v1/alerts?present=true')).items
    await eventually(alerts).toContainEqual(expect.objectContaining({ title: 'Traffic of tenant is blocked' }))
    const { page } = context.visitor
    await page.goto(`/vms/${site.vm('tenant').id}`)
    const title = page.getByText(`Traffic of the network adapter ${macOf('tenant', 'uplink')} is blocked`)
    await page.locator('div', { has: title }).filter({ hasText: 'Edit addresses' }).last().getByRole('button').click()
    await page.getByLabel('Allow MAC spoofing').check()
    await context.visitor.screenshot('isolation exception')
    await page.getByRole('button', { name: 'Save' }).click()
    await eventually(() => reaches('uplink')).toBe(true)
    await page.goto('about:blank')
    expect(await reasonFor('uplink', UNKNOWN_MAC)).toBeUndefined()
    expect(await reachesAs('uplink', { mac: macOf('absent', 'uplink') })).toBe(false)
    await site.configure('tenant', 'uplink')
  })

  it('advertise IPv6 routes in an overlay only with the exception', async () => {
    const isMisled = async () => {
      await site.send('tenant', 'shared', routerAdvertisement(macOf('tenant', 'shared')))
      return (await site.inGuest('neighbour', 'sleep 1; ip -6 route')).includes('fe80::bad')
    }
    expect(await isMisled()).toBe(false)
    expect(await reasonFor('shared', macOf('tenant', 'shared'))).toContain('router advertisements')
    await site.changeAdapter('tenant', 'shared', { allowMacSpoofing: true })
    await eventually(isMisled).toBe(true)
  })

  it('are checked again when the switch has lost its flows, and in a security group', async () => {
    await context.run('ovs-ofctl del-flows br-uplink; ovs-ofctl add-flow br-uplink priority=0,actions=NORMAL')
    await eventually(() => reachesAs('uplink', { address: addressOf('absent', 'uplink') })).toBe(false)
    await eventually(() => reachesAs('uplink')).toBe(true)

    const { id } = site.vm('tenant')
    await context.api.ok('DELETE', `/api/v1/vms/${id}/nics/${site.vm('tenant').config.nics.at(-1)?.id}`, {})
    const rules = ['inbound', 'outbound'].map(direction => ({ direction, protocol: 'any' }))
    const group = { name: 'all', projectId: 'acme', vmIds: [id], rules }
    await eventually(
      async () => (await context.api.call('POST', '/api/v1/security-groups', { body: group })).status,
    ).toBe(201)
    await eventually(() => site.adapter('tenant', 'uplink')).toMatchObject({ status: 'enforced' })
    await eventually(() => reachesAs('uplink')).toBe(true)
    expect(await reachesAs('uplink', { address: addressOf('absent', 'uplink') })).toBe(false)
  })

  it('reach through NAT only the internet, and the subnets that their project was given', async () => {
    server = startPeer('server', SERVER.near)
    server.plugIntoLan()
    for (const address of [SERVER.private, SERVER.public]) {
      server.ip(`address add ${address}/32 dev eth0`)
      await context.run(`ip route add ${address} via ${SERVER.near}`)
    }
    const probe = Object.entries(SERVER).map(
      ([name, address]) => `ping -c 1 -W 2 ${address} >/dev/null && echo ${name}`,
    )
    const reached = async (name: 'tenant' | 'neighbour') => {
      const found = []
      for (const network of ['nat', 'shared'] as const) {
        await site.inGuest(name, `ip addr flush dev eth1; ip route replace default via ${NETWORKS[network]}.1`)
        found.push((await site.inGuest(name, probe.join('; '))).split(/\s+/).join())
      }
      return found
    }
    await eventually(() => reached('tenant')).toEqual(['public', 'public'])
    await context.api.change('PATCH', '/api/v1/projects/zenith', { reachableSubnets: ['10.0.2.0/24', SERVER.near] })
    await eventually(() => reached('neighbour')).toEqual(['near,public', 'near,public'])
    expect(await reached('tenant')).toEqual(['public', 'public'])

    await context.api.post('/api/v1/routers', { name: 'inner', networkIds: ['shared'] })
    await context.api.post(`/api/v1/vms/${site.vm('neighbour').id}/actions/transfer`, { projectId: 'default' })
    await eventually(() => reached('neighbour')).toEqual(['near,private,public', 'near,private,public'])
    expect(await reached('tenant')).toEqual(['public', 'public'])
  })
}

onContainer({ title: 'two projects in shared networks', name: 'isolation', browser: true, stages: [isolationStage] })

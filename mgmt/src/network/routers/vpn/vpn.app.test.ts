import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { testApp } from '../../../testing/app.ts'
import { vpnKind } from './vpn.kind.ts'

const key = (seed: number) => Buffer.alloc(32, seed).toString('base64')
const ana = { name: 'ana', publicKey: key(1) }
const branch = { name: 'branch', publicKey: key(2), subnets: ['192.168.70.1/255.255.255.0'], endpoint: ' 198.51.100.7' }
const patient = { timeout: 30_000 }

describe('the API of VPNs', () => {
  let app: Awaited<ReturnType<typeof testApp>>
  let headers: Record<string, string>
  const send = (method: 'GET' | 'POST' | 'PATCH' | 'DELETE', path: string, payload?: object) =>
    app.send(method, `/api/v1/${path}`, headers, payload).then(response => response.body && response.json())
  const stateOf = (path: string) => expect.poll(async () => (await send('GET', path)).state, patient)

  beforeAll(async () => {
    app = await testApp()
    headers = { ...(await app.token('administrator')), 'if-match': '*' }
    await send('POST', 'networks', { name: 'dmz', config: { type: 'bridged', vlan: 30 } })
    await send('POST', 'networks', { name: 'front', config: { type: 'overlay', subnet: '10.90.1.0/24' } })
    const vm = { name: 'web', nics: [{ networkId: 'front' }], disks: [], start: true }
    await app.deps.core.tasks.wait((await send('POST', 'vms', vm)).taskId)
    const uplink = { networkId: 'dmz', address: '203.0.113.10/24', gateway: '203.0.113.1' }
    const routes = [{ destination: '192.168.0.0/16', nextHop: '203.0.113.2' }]
    await send('POST', 'routers', { name: 'edge', networkIds: ['front'], uplink, routes })
  })
  afterAll(async () => await app.close())

  it('takes common notations and its own config back, and keeps its private key', async () => {
    const vpn = await send('POST', 'vpns', {
      name: 'office',
      routerId: 'edge',
      subnet: '10.250.0.0/24',
      peers: [ana, branch],
    })
    expect(vpn.config.peers).toMatchObject([
      { address: '10.250.0.2' },
      { address: '10.250.0.3', subnets: ['192.168.70.0/24'], endpoint: '198.51.100.7:51820' },
    ])
    const { routerId: _, ...changeable } = vpn.config
    for (const body of [changeable, {}]) expect((await send('PATCH', 'vpns/office', body)).config).toEqual(vpn.config)
    await stateOf('vpns/office').toMatchObject({
      status: 'active',
      publicKey: vpn.state.publicKey,
      endpoint: '203.0.113.10:51820',
      allowedIps: ['10.250.0.1/32', '10.90.1.0/24'],
    })
    const stored = await readKind(app.deps.core.store, vpnKind).get(vpn.id)
    expect(JSON.stringify([vpn, await send('GET', 'vpns')])).not.toContain(stored?.config.keys.privateKey ?? '')
  })

  it('keeps the addresses of peers when the list changes', async () => {
    const { config } = await send('PATCH', 'vpns/office', { peers: [{ name: 'bo', publicKey: key(3) }, branch, ana] })
    expect(config.peers).toMatchObject([4, 3, 2].map(end => ({ address: `10.250.0.${end}` })))
  })

  it('takes a site as its WireGuard configuration has it, and never returns its preshared key', async () => {
    const { peers } = (await send('GET', 'vpns/office')).config
    const site = {
      name: 'home',
      publicKey: key(4),
      endpoint: 'home.example.net',
      subnets: ['192.168.178.0/24', '10.250.0.9/32'],
    }
    const change = (more: object) => send('PATCH', 'vpns/office', { peers: [{ ...site, ...more }, ...peers] })
    const vpn = await change({ presharedKey: key(5) })
    expect(vpn.config.peers[0]).toMatchObject({
      address: '10.250.0.9',
      subnets: ['192.168.178.0/24'],
      endpoint: 'home.example.net:51820',
    })
    expect(JSON.stringify(vpn)).not.toContain(key(5))
    expect((await change({})).state.connections[0].hasPresharedKey).toBe(true)
    await stateOf('vpns/office').toMatchObject({ status: 'active' })
    expect((await change({ presharedKey: null, endpoint: 'home.invalid' })).state.connections[0].hasPresharedKey).toBe(
      false,
    )
    await stateOf('vpns/office').toMatchObject({ problem: expect.stringContaining('cannot resolve home.invalid') })
    await send('PATCH', 'vpns/office', { peers })
  })

  it('gives a new peer no address that a rule names', async () => {
    const { peers } = (await send('GET', 'vpns/office')).config
    const rules = [{ direction: 'inbound', peer: { type: 'addresses', cidrs: ['10.250.0.5'] } }]
    await send('POST', 'security-groups', { name: 'admins', rules })
    const { config } = await send('PATCH', 'vpns/office', { peers: [{ name: 'cy', publicKey: key(6) }, ...peers] })
    expect(config.peers[0].address).toBe('10.250.0.6')
    await send('PATCH', 'vpns/office', { peers })
  })

  it.each([
    ['vpns/office', { subnet: '10.90.0.0/16' }, 'overlaps with 10.90.1.0/24 of the network "front"'],
    ['vpns/office', { subnet: '10.251.0.0/24' }, 'until their configuration has their new address: "bo" (10.251.0.'],
    ['vpns/office', { subnet: '10.251.0.0/30', peers: [ana, branch] }, 'no free address'],
    ['vpns/office', { publicAddress: 'vpn.example.com\nMTU = 1' }, 'enter a host name'],
    ['vpns/office', { peers: [{ ...ana, publicKey: 'short=' }] }, 'WireGuard public key'],
    ['vpns/office', { peers: [ana, { ...ana, name: 'bo' }] }, '"ana" has this key'],
    ['vpns/office', { peers: [ana, { ...branch, address: '10.250.0.2' }] }, 'belongs to "ana"'],
    ['vpns/office', { peers: [{ ...branch, subnets: ['0.0.0.0/0'] }] }, 'overlaps'],
    ['vpns/office', { peers: [{ ...branch, endpoint: '192.168.70.1' }] }, 'is inside the VPN'],
    ['vpns/office', { peers: [{ ...branch, endpoint: '198.51.100.7:70000' }] }, 'enter an IPv4 address'],
    ['routers/edge', { uplink: null, routes: [] }, 'needs a router with an uplink'],
    ['routers/edge', { portForwards: [{ protocol: 'udp', port: 51_820, vmId: 'web' }] }, 'cannot share UDP port'],
    ['routers/edge', { routes: [{ destination: '192.168.0.0/16', nextHop: '10.90.1.2' }] }, 'the VPN site "branch"'],
  ])('refuses for %s %j', async (path, change, reason) => {
    expect((await send('PATCH', path, change)).message).toContain(reason)
  })

  it('takes its peers along to another subnet, once that loss is accepted', async () => {
    const addresses = ({ config }: { config: { peers: { address: string }[] } }) =>
      config.peers.map(each => each.address)
    const before = addresses(await send('GET', 'vpns/office'))
    const move = async (subnet: string) => addresses(await send('PATCH', 'vpns/office?acceptLoss=uptime', { subnet }))
    expect(await move('10.251.0.0/24')).toEqual(before.map(each => each.replace('10.250.', '10.251.')))
    expect(await move('10.250.0.0/24')).toEqual(before)
  })

  it('is the only one of its router, and keeps that from being deleted', async () => {
    const second = await send('POST', 'vpns', { name: 'second', routerId: 'edge', subnet: '10.251.0.0/24' })
    expect([second.code, (await send('DELETE', 'routers/edge')).code]).toEqual(['in_use', 'in_use'])
  })

  it.each([
    ['192.168.70.9', '10.90.1.2', 'passes', 'branch is connected'],
    ['10.90.1.2', '192.168.70.9', 'passes', 'branch is connected'],
    ['10.250.0.2', '10.90.1.2', 'blocked', 'ana is not connected'],
    ['10.90.1.2', '10.250.0.77', 'blocked', 'No peer has'],
  ])('is part of the trace from %s to %s', async (from, to, verdict, text) => {
    const trace = await send('GET', `network-trace?fromAddress=${from}&toAddress=${to}&port=22`)
    expect([trace.verdict, JSON.stringify(trace.steps)]).toEqual([verdict, expect.stringContaining(text)])
  })

  it('degrades its router when a site is not connected, and when it cannot be started', async () => {
    await send('PATCH', 'vpns/office', { peers: [{ ...branch, endpoint: null }] })
    await stateOf('routers/edge').toMatchObject({ status: 'degraded', problem: expect.stringContaining('"branch"') })
    await send('PATCH', 'vpns/office', { name: 'error-503' })
    await stateOf('vpns/error-503').toMatchObject({ status: 'down' })
    await stateOf('routers/edge').toMatchObject({ problem: expect.stringContaining('cannot be started') })
  })
})

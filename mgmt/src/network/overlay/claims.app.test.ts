import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { testApp } from '../../testing/app.ts'

const patient = { timeout: 30_000 }

describe('addresses in overlay networks', () => {
  let app: Awaited<ReturnType<typeof testApp>>
  let headers: Record<string, string>

  const send = (method: 'GET' | 'POST' | 'PATCH' | 'DELETE', path: string, payload?: object) =>
    app.send(method, `/api/v1/${path}`, headers, payload).then(response => response.body && response.json())
  const run = async (...request: Parameters<typeof send>) =>
    expect(await app.deps.core.tasks.wait((await send(...request)).taskId)).toMatchObject({ status: 'succeeded' })
  const adapterOf = async (name: string) => (await send('GET', `network-adapters?vmId=${name}`)).items[0]
  const createVm = async (name: string, nic: object, more: object = {}) => {
    await run('POST', 'vms', { name, nics: [nic], disks: [], start: true, ...more })
    return await adapterOf(name)
  }
  const declare = async (name: string, ...addresses: string[]) =>
    await send('PATCH', `vms/${name}/nics/${(await adapterOf(name)).id}`, { addresses })
  const trace = async (from: string, to: string, service: string) => {
    const { verdict, steps } = await send('GET', `network-trace?fromAddress=${from}&toAddress=${to}&${service}`)
    return `${verdict}: ${steps.map(({ text }: { text: string }) => text).join(' ')}`
  }

  beforeAll(async () => {
    app = await testApp()
    headers = { ...(await app.token('administrator')), 'if-match': '*' }
    await send('POST', 'networks', { name: 'dmz', config: { type: 'bridged', vlan: 30 } })
    for (const [index, name] of ['front', 'back', 'lab'].entries())
      await send('POST', 'networks', { name, config: { type: 'overlay', subnet: `10.90.${index + 1}.0/24` } })
    await send('POST', 'projects', { name: 'shop', networkIds: ['back'] })
    await createVm('web', { networkId: 'front', addresses: ['10.90.1.50', '172.20.0.1'] })
    await createVm('standby', { networkId: 'front', addresses: ['10.90.1.50'] }, { tags: ['pool'] })
    await createVm('db', { networkId: 'back', addresses: ['10.90.2.50'] }, { tags: ['pool'] })
    await createVm('tunnel', { networkId: 'back' })
    await createVm('lone', { networkId: 'lab' })
    await createVm('bridged', { networkId: 'dmz' })
    await send('POST', 'routers', {
      name: 'edge',
      networkIds: ['front', 'back'],
      uplink: { networkId: 'dmz', address: '203.0.113.10/24', gateway: '203.0.113.1' },
      floatingIps: [{ address: '203.0.113.11', vmId: 'db' }],
      routes: [{ destination: '192.168.50.0/24', nextHop: '10.90.2.3' }],
      loadBalancers: [{ name: 'api', address: '10.90.2.100', protocol: 'TCP', port: 80, tags: ['pool'] }],
    })
    const site = { name: 'branch', publicKey: Buffer.alloc(32, 1).toString('base64'), endpoint: '198.51.100.7' }
    const peers = [{ ...site, subnets: ['192.168.70.0/24'] }]
    await send('POST', 'vpns', { name: 'office', routerId: 'edge', subnet: '10.250.0.0/24', peers })
    const rules = [{ direction: 'inbound', protocol: 'tcp', ports: 22 }]
    await send('POST', 'security-groups', { name: 'ssh', vmIds: ['db', 'tunnel'], rules })
    for (const path of ['routers/edge', 'vpns/office'])
      await vi.waitFor(async () => expect((await send('GET', path)).state.status).toBe('active'), patient)
  })
  afterAll(async () => await app.close())

  it.each([
    ['web', '10.90.2.2', 'belongs to the network "back"'],
    ['web', '10.90.3.77', 'belongs to the network "lab"'],
    ['bridged', '10.90.2.2', 'belongs to the network "back"'],
    ['web', '10.250.0.2', 'belongs to the VPN "office"'],
    ['web', '192.168.0.0/16', 'has addresses of the VPN "office"'],
    ['web', '192.168.50.9', 'belongs to the route via 10.90.2.3'],
    ['web', '169.254.100.2', 'belongs to the internal links of routers'],
    ['web', '203.0.113.11', 'belongs to the router "edge"'],
    ['web', '10.90.1.0/28', 'has addresses of the gateway'],
    ['db', '10.90.2.96/28', 'has addresses of a load balancer'],
    ['web', '0.0.0.0/0', 'or a subnet such as'],
  ])('refuses that %s declares %s', async (name, address, reason) => {
    expect((await declare(name, address)).message).toContain(reason)
  })

  it.each([
    ['10.90.1.2', '10.90.2.77', 'port=22', /^blocked.*No VM in back has the address/],
    ['10.90.1.2', '10.90.1.77', 'port=22', /^blocked.*No VM in front has the address/],
    ['10.90.1.77', '10.90.2.2', 'port=22', /^blocked.*No VM in front has the address/],
    ['10.90.1.2', '10.90.3.77', 'port=22', /^blocked.*lab is private/],
    ['10.90.1.2', '10.90.1.1', 'port=22', /^blocked.*only responds to pings and DNS/],
    ['10.90.1.2', '10.90.1.1', 'protocol=UDP&port=53', /^passes/],
    ['10.90.1.2', '169.254.7.7', 'port=80', /^blocked.*link-local/],
    ['10.90.3.2', '198.51.100.9', 'port=2049', /^blocked.*storage ports/],
    ['10.90.1.2', '10.90.2.50', 'port=22', /^passes/],
    ['172.20.0.1', '10.90.2.2', 'port=22', /^blocked.*no static route leads to it/],
    ['10.90.1.2', '192.168.50.9', 'port=22', /^passes.*leads to tunnel/],
    ['10.90.1.2', '192.168.50.9', 'port=23', /^blocked.*No rule of ssh allows TCP 23/],
    ['192.168.50.9', '10.90.1.2', 'port=22', /^blocked.*No rule of ssh allows TCP 22 to/],
    ['10.90.1.2', '10.90.2.100', 'port=80', /^unknown.*leads to db.*No rule of ssh.*1 of them/],
    ['192.168.70.9', '203.0.113.11', 'port=22', /^blocked.*do not reach its external addresses/],
    ['192.168.70.9', '10.90.2.1', 'protocol=icmp', /^blocked.*only responds to VMs/],
    ['10.90.2.2', '203.0.113.11', 'port=80', /^passes.*returns to it/],
    ['10.90.2.50', '10.90.2.100', 'port=80', /^blocked/],
    ['10.90.1.2', '10.90.2.2', 'protocol=112', /^blocked.*allows VRRP/],
  ])('traces %s to %s with %s', async (from, to, service, result) => {
    expect(await trace(from, to, service)).toMatch(result)
  })

  it('lets a VM that connects two networks itself declare the addresses of one in the other', async () => {
    const nics = [{ networkId: 'front', addresses: ['10.90.3.0/24'] }, { networkId: 'lab' }]
    await run('POST', 'vms', { name: 'firewall', nics, disks: [] })
    expect((await adapterOf('firewall')).addresses).toContain('10.90.3.0/24')
    await run('DELETE', 'vms/firewall')
  })

  it('takes a declared subnet, and assigns none of its addresses', async () => {
    await declare('lone', '10.244.1.0/24', '10.245.1.5/24', '10.90.3.4/30')
    expect((await adapterOf('lone')).addresses).toEqual(['10.90.3.2', '10.244.1.0/24', '10.245.1.5', '10.90.3.4/30'])
    expect((await createVm('third', { networkId: 'lab' })).addresses).toEqual(['10.90.3.3'])
    expect((await createVm('eighth', { networkId: 'lab' })).addresses).toEqual(['10.90.3.8'])
    expect(await trace('10.90.3.3', '10.90.3.6', 'port=22')).toMatch(/^passes/)
  })

  it('ignores a declared address that a later network has, without blocking other changes', async () => {
    await send('POST', 'networks', { name: 'pods', config: { type: 'overlay', subnet: '10.244.0.0/22' } })
    const { id, addresses, ignoredAddresses } = await adapterOf('lone')
    expect(addresses).not.toContain('10.244.1.0/24')
    expect(ignoredAddresses).toEqual([{ address: '10.244.1.0/24', reason: 'It belongs to the network "pods".' }])
    await send('PATCH', `vms/lone/nics/${id}`, { connected: false })
    expect((await adapterOf('lone')).connected).toBe(false)
  })

  it('keeps the address of a deleted VM from the next one while a rule names it', async () => {
    const rules = [{ direction: 'inbound', peer: { type: 'addresses', cidrs: ['10.90.3.3', '10.90.3.9'] } }]
    await send('POST', 'security-groups', { name: 'trusting', rules })
    await run('POST', 'vms/third/actions/stop', {})
    await run('DELETE', 'vms/third')
    expect((await createVm('ninth', { networkId: 'lab' })).addresses).toEqual(['10.90.3.9'])
    await createVm('successor', { networkId: 'lab', fixedAddress: '10.90.3.3' })
    await expect.poll(async () => (await adapterOf('successor')).addresses, patient).toEqual(['10.90.3.3'])
  })

  it("passes a static route only to a VM of the network's project that asks for the next hop", async () => {
    const problem = async () => (await send('GET', 'routers/edge')).state.problem
    await run('POST', 'vms/tunnel/actions/stop', {})
    await run('DELETE', 'vms/tunnel')
    expect((await createVm('scratch', { networkId: 'back' })).addresses).toEqual(['10.90.2.4'])
    expect(await problem()).toContain('route to 192.168.50.0/24 leads to a VM that is no longer')
    for (const claim of [{ fixedAddress: '10.90.2.3' }, { addresses: ['10.90.2.3'] }, { addresses: ['10.90.2.50'] }]) {
      const tenant = { name: 'tenant', projectId: 'shop', nics: [{ networkId: 'back', ...claim }], disks: [] }
      expect((await send('POST', 'vms', tenant)).code).toBe('in_use')
    }
    await createVm('tunnel', { networkId: 'back', fixedAddress: '10.90.2.3' })
    await expect.poll(problem, patient).toBeNull()
  })
})

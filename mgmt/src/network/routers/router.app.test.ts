import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { routerProblems } from '../../monitoring/alerts/router.rules.ts'
import { testApp } from '../../testing/app.ts'

const uplink = { networkId: 'dmz', address: '203.0.113.10/24', gateway: '203.0.113.1' }
const balancer = { name: 'api', address: '10.90.2.3', port: 80, tags: ['app'] }
const patient = { timeout: 30_000 }

describe('the API of routers', () => {
  let app: Awaited<ReturnType<typeof testApp>>
  let headers: Record<string, string>

  const send = (method: 'GET' | 'POST' | 'PATCH' | 'DELETE', path: string, payload?: object) =>
    app.send(method, `/api/v1/${path}`, headers, payload).then(response => response.body && response.json())
  const run = async (...request: Parameters<typeof send>) =>
    expect(await app.deps.core.tasks.wait((await send(...request)).taskId)).toMatchObject({ status: 'succeeded' })
  const createVm = async (name: string, networkId: string, address: string) => {
    await run('POST', 'vms', { name, tags: [name], nics: [{ networkId }], disks: [], start: true })
    const addresses = async () => (await send('GET', `network-adapters?vmId=${name}`)).items[0].addresses
    await vi.waitFor(async () => expect(await addresses()).toEqual([address]), patient)
  }
  const state = async () => (await send('GET', 'routers/edge')).state

  beforeAll(async () => {
    app = await testApp()
    headers = { ...(await app.token('administrator')), 'if-match': '*' }
    await send('POST', 'networks', { name: 'dmz', config: { type: 'bridged', vlan: 30 } })
    for (const [index, name] of ['front', 'back', 'lab', 'empty'].entries())
      await send('POST', 'networks', { name, config: { type: 'overlay', subnet: `10.90.${index + 1}.0/24` } })
    await createVm('web', 'front', '10.90.1.2')
    await createVm('app', 'back', '10.90.2.2')
    await createVm('lone', 'lab', '10.90.3.2')
    const other = { name: 'other', networkIds: ['lab', 'empty'], uplink: { ...uplink, address: '203.0.113.20/24' } }
    await send('POST', 'routers', other)
  })
  afterAll(async () => await app.close())

  it('takes names and common notations, and its own config back', async () => {
    const { config } = await send('POST', 'routers', {
      name: 'edge',
      networkIds: ['front', 'back'],
      uplink: { ...uplink, address: ' 203.0.113.10/255.255.255.0' },
      floatingIps: [{ address: '203.0.113.11/24', vmId: 'web' }],
      portForwards: [{ port: 22, vmId: 'app' }],
      routes: [{ destination: '172.16.3.4/16', nextHop: '10.90.2.2' }],
      loadBalancers: [balancer],
    })
    expect(config).toMatchObject({
      uplink: { address: '203.0.113.10/24' },
      floatingIps: [{ address: '203.0.113.11' }],
      portForwards: [{ protocol: 'tcp', targetPort: 22 }],
      routes: [{ destination: '172.16.0.0/16' }],
    })
    for (const body of [config, {}]) expect((await send('PATCH', 'routers/edge', body)).config).toEqual(config)
    const backends = [{ vmName: 'app', healthy: true }]
    await expect.poll(state, patient).toMatchObject({ status: 'active', activeHostId: app.deps.core.hostId, backends })
  })

  it.each([
    [{ networkIds: ['dmz'] }, '"dmz" is not an overlay network'],
    [{ networkIds: ['lab'] }, 'already connected to the router "other"'],
    [{ uplink: null }, 'need an uplink'],
    [{ uplink: { ...uplink, networkId: 'lab' } }, 'Choose a bridged network'],
    [{ uplink: { ...uplink, address: '203.0.113.10' } }, 'with its prefix length'],
    [{ uplink: { ...uplink, address: 'router/24' } }, 'with its prefix length'],
    [{ uplink: { ...uplink, address: '10.90.0.9/16' } }, 'overlaps with 10.90.1.0/24 of the network "front"'],
    [{ uplink: { ...uplink, address: '203.0.113.20/24' } }, 'belongs to the router "other"'],
    [{ uplink: { ...uplink, gateway: '198.51.100.1' } }, 'Enter a gateway in 203.0.113.0/24'],
    [{ floatingIps: [{ address: '203.0.113.10' }] }, 'belongs to the router itself'],
    [{ floatingIps: [{ address: '203.0.113.255' }] }, 'not a host address in 203.0.113.0/24'],
    [{ floatingIps: [12, 13].map(end => ({ address: `203.0.113.${end}`, vmId: 'app' })) }, 'already has a floating IP'],
    [{ portForwards: [{ port: 80, vmId: 'lone' }] }, "in one of the router's networks"],
    [{ portForwards: [{ port: 90, lastPort: 80, vmId: 'app' }] }, 'ends before it starts'],
    [{ portForwards: [{ port: 80, lastPort: 90, targetPort: 8080, vmId: 'app' }] }, 'the same ports of the VM'],
    [{ portForwards: [80, 90].map(port => ({ port, lastPort: port + 10, vmId: 'app' })) }, 'TCP port 90 of'],
    [{ routes: [{ destination: '10.90.1.128/25', nextHop: '10.90.2.2' }] }, 'overlaps with 10.90.1.0/24'],
    [{ routes: [{ destination: '0.0.0.0/0', nextHop: '10.90.2.2' }] }, 'The default route'],
    [{ routes: [{ destination: '172.16.0.0/16', nextHop: '10.90.2.9' }] }, 'exactly one VM'],
    [{ loadBalancers: [{ ...balancer, address: '10.90.1.2' }] }, 'belongs to the VM "web"'],
    [{ loadBalancers: [{ ...balancer, address: '203.0.113.11' }] }, 'cannot share the address'],
    [{ loadBalancers: [{ ...balancer, address: '203.0.113.10', port: 22 }] }, 'TCP port 22 of 203.0.113.10 already'],
    [{ loadBalancers: [{ ...balancer, check: { type: 'http', path: '/a b' } }] }, 'enter a path'],
  ])('refuses %j', async (change, reason) => {
    expect((await send('PATCH', 'routers/edge', change)).message).toContain(reason)
  })

  it('refuses the entry that has changed, and names the one that is in its way', async () => {
    const { config } = await send('GET', 'routers/edge')
    const loadBalancers = [{ ...balancer, address: '203.0.113.10' }]
    await send('PATCH', 'routers/edge', { loadBalancers })
    expect(
      (await send('PATCH', 'routers/edge', { portForwards: [{ port: 80, vmId: 'app' }] })).details.issues,
    ).toMatchObject([
      { path: 'portForwards.0.port', message: 'TCP port 80 of 203.0.113.10 already has the load balancer "api".' },
    ])
    await send('PATCH', 'routers/edge', config)
    const withoutBack = { networkIds: ['front'], routes: [] }
    expect((await send('PATCH', 'routers/edge', withoutBack)).message).toContain(
      'the load balancer "api", 10.90.2.3 is not',
    )
  })

  it('says in a dry run what keeps a network from being deleted, and deletes nothing', async () => {
    expect((await send('DELETE', 'networks/empty?dryRun=true')).details.usedBy).toMatchObject([{ name: 'other' }])
    expect(await send('DELETE', 'routers/other?dryRun=true')).toBe('')
    expect((await send('GET', 'routers/other')).name).toBe('other')
  })

  it('lets only routes through the uplink contain other subnets, and the most specific one decides', async () => {
    const routes = [
      { destination: '10.0.0.0/8', nextHop: '10.90.3.2' },
      { destination: '10.5.0.0/16', nextHop: '203.0.113.2' },
    ]
    expect((await send('PATCH', 'routers/other', { routes })).message).toContain('overlaps')
    const outside = routes.map((route, index) => ({ ...route, nextHop: `203.0.113.${index + 2}` }))
    await send('PATCH', 'routers/other', { routes: outside })
    await expect.poll(async () => (await send('GET', 'routers/other')).state.status, patient).toBe('active')
    const { steps } = await send('GET', 'network-trace?fromAddress=10.90.3.2&toAddress=10.5.0.1&port=22')
    expect(steps.at(-1).text).toContain('via 203.0.113.3')
  })

  it('protects its networks, and the address of a load balancer', async () => {
    const refusals = [
      await send('DELETE', 'networks/empty'),
      await send('DELETE', 'networks/dmz'),
      await send('PATCH', 'networks/empty', { config: { type: 'overlay', subnet: '10.91.0.0/24' } }),
      await send('PATCH', 'networks/dmz', { config: { type: 'bridged', trunk: 'all' } }),
    ]
    for (const { message } of refusals) expect(message).toContain('the router "other"')
    await createVm('db', 'back', '10.90.2.4')
  })

  it('takes its load balancers along to another external address, and names the VPN peers that it would lose', async () => {
    const at = (host: number) => ({ uplink: { ...uplink, address: `203.0.113.${host}/24` } })
    const loadBalancers = [20, 21].map(host => ({ ...balancer, name: `on-${host}`, address: `203.0.113.${host}` }))
    const addresses = async (path: string, body: object) =>
      (await send('PATCH', path, body)).config.loadBalancers.map(({ address }: { address: string }) => address)
    await send('PATCH', 'routers/other', { loadBalancers })
    expect(await addresses('routers/other', at(22))).toEqual(['203.0.113.22', '203.0.113.21'])

    const peers = [{ name: 'laptop', publicKey: Buffer.alloc(32, 7).toString('base64') }]
    expect(
      await send('POST', 'vpns', { name: 'office', routerId: 'other', subnet: '10.250.0.0/24', peers }),
    ).toMatchObject({ name: 'office' })
    expect(await send('PATCH', 'routers/other', at(20))).toMatchObject({
      code: 'would_lose',
      message: expect.stringContaining('from 203.0.113.22 to 203.0.113.20: "laptop"'),
    })
    expect(await addresses('routers/other?acceptLoss=uptime', at(20))).toEqual(['203.0.113.20', '203.0.113.21'])
    await send('DELETE', 'vpns/office')
    await send('PATCH', 'routers/other', { loadBalancers: [] })
  })

  it('lets a network use a DNS server in another one of its router', async () => {
    const use = (server: string) =>
      send('PATCH', 'networks/front', { config: { type: 'overlay', subnet: '10.90.1.0/24', dnsServers: [server] } })
    expect((await use('10.90.2.2')).config.dnsServers).toEqual(['10.90.2.2'])
    expect((await use('10.90.3.2')).message).toContain('cannot be reached')
  })

  it.each([
    ['10.90.1.2', '10.90.2.2', 22, 'passes', 'connects the networks of both ends'],
    ['10.90.1.2', '10.90.3.2', 22, 'blocked', 'lab is private'],
    ['10.90.1.2', '198.51.100.7', 22, 'passes', 'as 203.0.113.11'],
    ['10.90.1.2', '172.16.0.1', 22, 'passes', 'route to 172.16.0.0/16 leads to app'],
    ['10.90.1.2', '10.90.2.3', 80, 'passes', 'load balancer api leads to app'],
    ['10.90.3.2', '10.90.2.3', 80, 'blocked', 'only be reached from its networks'],
    ['10.90.3.2', '203.0.113.11', 22, 'passes', 'floating IP 203.0.113.11 leads to web'],
    ['198.51.100.7', '203.0.113.10', 23, 'blocked', 'no port forward or load balancer for TCP 23'],
  ])('traces %s to %s:%i', async (from, to, port, verdict, text) => {
    const trace = async () => {
      const { verdict, steps } = await send('GET', `network-trace?fromAddress=${from}&toAddress=${to}&port=${port}`)
      return [verdict, JSON.stringify(steps)]
    }
    // The backends of a load balancer that was edited above are healthy only from their next check on.
    await expect.poll(trace, patient).toEqual([verdict, expect.stringContaining(text)])
  })

  it.each([
    ['web', '&toAddress=203.0.113.11&port=80', 'passes', 'floating IP 203.0.113.11 leads to web'],
    ['web', '&port=80', 'passes', 'floating IP 203.0.113.11 leads to web'],
    ['app', '&port=22', 'passes', 'port forward leads to app'],
    ['app', '&port=23', 'blocked', 'back is private'],
    ['app', '&toAddress=203.0.113.11&port=80', 'blocked', 'leads to web. That is not app.'],
  ])('traces from outside to the VM %s with %s', async (vm, more, verdict, text) => {
    const [{ id }] = (await send('GET', `network-adapters?vmId=${vm}`)).items
    const trace = await send('GET', `network-trace?fromAddress=198.51.100.7&toAdapter=${id}${more}`)
    expect([trace.verdict, JSON.stringify(trace.steps)]).toEqual([verdict, expect.stringContaining(text)])
  })

  it('routes a public subnet with its own gateway without NAT', async () => {
    const config = { type: 'overlay', subnet: '192.0.2.0/24', gateway: '192.0.2.2' }
    await send('POST', 'networks', { name: 'public', config })
    await createVm('mail', 'public', '192.0.2.1')
    await createVm('dns', 'public', '192.0.2.3')
    await send('POST', 'routers', {
      name: 'plain',
      networkIds: ['public'],
      uplink: { ...uplink, address: '203.0.113.30/24', nat: false },
    })
    const verdict = async (from: string, to: string) =>
      (await send('GET', `network-trace?fromAddress=${from}&toAddress=${to}&port=53`)).verdict
    await expect.poll(() => verdict('198.51.100.7', '192.0.2.1'), patient).toBe('passes')
    expect(await verdict('10.90.1.2', '192.0.2.1')).toBe('passes')
    expect(await verdict('10.90.1.2', config.gateway)).toBe('blocked')
    expect(await verdict('192.0.2.1', '10.90.1.2')).toBe('blocked')
    expect((await send('PATCH', 'networks/public', { config: { ...config, gateway: '192.0.2.3' } })).message).toContain(
      'remove them to change its gateway',
    )
  })

  it.each([
    [{ gateway: '10.95.0.255' }, 'between 10.95.0.1 and 10.95.0.254'],
    [{ subnet: '127.0.0.0/24' }, 'are reserved'],
    [{ domain: 'corp example' }, 'enter a domain'],
    [{ bootFile: 'a"\nb', bootServer: '10.95.0.2' }, 'enter a file name'],
    [{ bootFile: 'pxelinux.0' }, 'the address of the TFTP server'],
  ])('refuses a network with %j', async (more, reason) => {
    const config = { type: 'overlay', subnet: '10.95.0.0/24', ...more }
    expect((await send('POST', 'networks', { name: 'wrong', config })).message).toContain(reason)
  })

  it('takes the backends of a load balancer only from its project, which cannot be deleted meanwhile', async () => {
    const backends = async () => (await state()).backends.map(({ vmName }: { vmName: string }) => vmName)
    const balance = (projectId: string) =>
      send('PATCH', 'routers/edge', { loadBalancers: [{ ...balancer, projectId }] })
    await send('POST', 'projects', { name: 'shop', networkIds: ['front'] })
    const tenant = { name: 'tenant', projectId: 'shop', tags: ['app'], nics: [{ networkId: 'front' }], disks: [] }
    await run('POST', 'vms', tenant)
    await balance('shop')
    await expect.poll(backends, patient).toEqual(['tenant'])
    await send('PATCH', 'routers/edge', { loadBalancers: [balancer] })
    expect(await backends()).toEqual(['app'])

    await run('DELETE', 'vms/tenant')
    for (const unknown of ['nobody', app.deps.core.hostId])
      expect((await balance(unknown)).message).toContain('no project')
    await balance('shop')
    expect((await send('DELETE', 'projects/shop')).message).toContain('the router "edge"')
    await balance('default')
    expect(await backends()).toEqual(['app'])
  })

  it('tells a VM what leads to it, and which load balancers its clones join', async () => {
    const ingress = async (vm: string) => (await send('GET', `vms/${vm}/relations`)).ingress
    const router = { name: 'edge' }
    expect(await ingress('web')).toMatchObject([{ type: 'floating-ip', address: '203.0.113.11', router }])
    expect(await ingress('app')).toMatchObject([
      { type: 'port-forward', address: '203.0.113.10', protocol: 'tcp', ports: '22' },
      { type: 'load-balancer', address: '10.90.2.3', ports: '80', isOnlyTarget: true },
      { type: 'route', address: '172.16.0.0/16' },
    ])
    expect((await send('GET', 'vms/web/clone-preview?tag=app')).joins).toMatchObject([router])
    expect((await send('GET', 'vms/lone/clone-preview?tag=app')).joins).toEqual([])
  })

  it('keeps the floating IP of a deleted VM reserved, and stays active', async () => {
    const { id } = await send('GET', 'vms/web')
    await run('POST', 'vms/web/actions/stop', {})
    await run('DELETE', 'vms/web')
    await expect.poll(state, patient).toMatchObject({ status: 'active', problem: null, deletedVmIds: [id] })
  })

  it('is degraded, with an alert, by a stopped backend and by a VM that has left, and can still be changed', async () => {
    await run('POST', 'vms/app/actions/stop', {})
    await expect.poll(async () => (await state()).problem, patient).toContain('No backend of the load balancer "api"')
    const [nic] = (await send('GET', 'vms/app')).config.nics
    await send('DELETE', `vms/app/nics/${nic.id}`)
    await expect.poll(async () => (await state()).backends, patient).toEqual([])
    expect(routerProblems(await send('PATCH', 'routers/edge', { loadBalancers: [] }))).toMatchObject([
      { title: 'Router edge is degraded', message: expect.stringContaining('forward of TCP port 22 leads to a VM') },
    ])
  })
})

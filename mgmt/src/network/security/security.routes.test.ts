import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { testApp } from '../../testing/app.ts'

describe('the API of security groups', () => {
  let app: Awaited<ReturnType<typeof testApp>>
  let token: object
  const networks: Record<string, string> = {}

  const call = async (method: 'GET' | 'POST' | 'PATCH' | 'DELETE', path: string, payload?: object) => {
    const response = await app.send(method, `/api/v1/${path}`, { ...token, 'if-match': '*' }, payload)
    return { status: response.statusCode, body: response.body === '' ? null : response.json() }
  }
  const createGroup = async (name: string, config: object = {}) =>
    (await call('POST', 'security-groups', { name, ...config })).body
  const createVm = async (
    name: string,
    network: string,
    { tags = [], addresses }: { tags?: string[]; addresses?: string[] } = {},
  ) => {
    const nics = [{ networkId: networks[network], addresses }]
    const { body } = await call('POST', 'vms', { name, tags, nics, disks: [], start: true })
    await expect
      .poll(async () => (await call('GET', `tasks/${body.taskId}`)).body.status, { timeout: 30_000 })
      .toBe('succeeded')
    return (await call('GET', `network-adapters?vmId=${body.resourceId}`)).body.items[0]
  }
  const trace = async (query: Record<string, string>) =>
    (await call('GET', `network-trace?${new URLSearchParams(query)}`)).body

  beforeAll(async () => {
    app = await testApp()
    token = await app.token('administrator')
    await call('POST', 'networks', { name: 'trunk', config: { type: 'bridged', trunk: 'all' } })
    for (const { id, name } of (await call('GET', 'networks')).body.items) networks[name] = id
  })
  afterAll(async () => await app.close())

  it('stores ports and subnets in one notation', async () => {
    const cidrs = [' 10.0.0.0/8', '192.0.2.0/255.255.255.0', '192.0.2.7/32', '2001:DB8:0:0::/32', '::/0']
    const rule = {
      direction: 'inbound',
      protocol: 'tcp',
      ports: '80, 443; 8000 - 8100',
      peer: { type: 'addresses', cidrs },
    }
    expect((await createGroup('notations', { rules: [rule] })).config.rules).toMatchObject([
      {
        ports: '80,443,8000-8100',
        peer: { cidrs: ['10.0.0.0/8', '192.0.2.0/24', '192.0.2.7', '2001:db8::/32', '::/0'] },
      },
    ])
  })

  it.each([
    [
      { direction: 'Inbound', protocol: 'TCP', ports: '0-65535' },
      { direction: 'inbound', protocol: 'tcp', ports: '1-65535' },
    ],
    [
      { protocol: 17, ports: [80, '443'] },
      { protocol: 'udp', ports: '80,443' },
    ],
    [{ protocol: 'tcp', ports: '[80, "443"]' }, { ports: '80,443' }],
    [
      { protocol: '112', peer: 'any' },
      { protocol: 'vrrp', peer: { type: 'any' } },
    ],
    [
      { protocol: 103, peer: { type: 'addresses', cidrs: ['any'] } },
      { protocol: '103', peer: { cidrs: ['0.0.0.0/0', '::/0'] } },
    ],
    [
      { peer: { type: 'addresses', cidrs: ['10.0.0.10 - 10.0.0.20'] } },
      { peer: { cidrs: ['10.0.0.10/31', '10.0.0.12/30', '10.0.0.16/30', '10.0.0.20'] } },
    ],
    [{ peer: { type: 'group', securityGroupId: 'notations' } }, { peer: { type: 'group' } }],
  ])('takes the rule %j', async (rule, stored) => {
    const { body } = await call('PATCH', 'security-groups/notations', { rules: [{ direction: 'inbound', ...rule }] })
    expect(body).toMatchObject({ config: { rules: [stored] } })
  })

  it.each([
    { protocol: '256' },
    { protocol: '112 || ip' },
    { protocol: 'vrrp', ports: 22 },
    { protocol: 'tcp', ports: [] },
    { peer: { type: 'addresses', cidrs: ['0.0.0.0'] } },
    { peer: { type: 'addresses', cidrs: ['10.0.0.20-10.0.0.10'] } },
    { protocol: 'tcp', ports: '0' },
    { protocol: 'tcp', ports: '90-80' },
    { protocol: 'udp', ports: '53 || ip' },
    { protocol: 'tcp', ports: ',' },
    { protocol: 'icmp', ports: 22 },
    { peer: { type: 'addresses', cidrs: [] } },
    { peer: { type: 'addresses', cidrs: ['10.0.0.0/33'] } },
    { peer: { type: 'addresses', cidrs: ['10.0.0.5/24'] } },
    { peer: { type: 'addresses', cidrs: ['2001:db8::5/64'] } },
    { peer: { type: 'addresses', cidrs: ['10.0.0.0/'] } },
    { peer: { type: 'addresses', cidrs: ['fe80::1%eth0'] } },
    { peer: { type: 'group', securityGroupId: '01890000-0000-7000-8000-0000000000aa' } },
  ])('refuses the rule %j', async rule => {
    const { status } = await call('POST', 'security-groups', {
      name: 'wrong',
      rules: [{ direction: 'inbound', ...rule }],
    })
    expect(status).toBe(400)
  })

  it('refuses to delete a group that a rule names, or that has members', async () => {
    const named = await createGroup('named')
    const rules = [{ direction: 'inbound', peer: { type: 'group', securityGroupId: named.id } }]
    const naming = await createGroup('naming', { rules, tags: ['kept'] })
    await createVm('kept', 'nat', { tags: ['KEPT'] })
    expect((await call('DELETE', `security-groups/${named.id}`)).body.message).toContain('the security group "naming"')
    expect((await call('DELETE', `security-groups/${naming.id}`)).body.message).toContain('still has members: "kept"')
    await call('PATCH', `security-groups/${naming.id}`, { tags: [] })
    for (const { id } of [naming, named]) expect((await call('DELETE', `security-groups/${id}`)).status).toBe(204)
  })

  it('refuses every way to put a member on a trunk', async () => {
    const router = await createVm('router', 'trunk')
    const group = await createGroup('shielded', { tags: ['shielded'] })
    const member = await createVm('member', 'uplink', { tags: ['shielded'] })
    const onTrunk = { networkId: networks.trunk }
    const refused = [
      await call('PATCH', `security-groups/${group.id}`, { vmIds: [router.vmId] }),
      await call('PATCH', `vms/${router.vmId}`, { tags: ['shielded'] }),
      await call('POST', 'vms', { name: 'second', tags: ['shielded'], disks: [], nics: [onTrunk] }),
      await call('POST', `vms/${member.vmId}/nics`, onTrunk),
      await call('PATCH', `vms/${member.vmId}/nics/${member.id}`, onTrunk),
    ]
    for (const { body } of refused) expect(body.message).toContain('do not filter trunks')
    expect((await call('GET', `network-adapters?securityGroupId=${group.id}`)).body.items).toMatchObject([
      { vmName: 'member', networkId: networks.uplink, status: 'enforced' },
    ])
  })

  it('keeps declared and assigned addresses of an overlay network apart', async () => {
    const config = { type: 'overlay', description: '', subnet: '10.88.0.0/24', dnsServers: [] }
    networks.overlay = (await call('POST', 'networks', { name: 'overlay', config })).body.id
    const first = await createVm('primary', 'overlay', { addresses: ['10.88.0.3'] })
    const second = await createVm('standby', 'overlay', { addresses: ['10.88.0.3'] })
    expect([first.addresses, second.addresses]).toEqual([
      ['10.88.0.2', '10.88.0.3'],
      ['10.88.0.4', '10.88.0.3'],
    ])
    const declare = async (address: string) =>
      (await call('PATCH', `vms/${second.vmId}/nics/${second.id}`, { addresses: [address] })).body.message
    expect(await declare('10.88.0.2')).toContain('belongs to "primary"')
    expect(await declare('10.88.0.1')).toContain('belongs to the gateway')
  })

  it('traces a connection to the step that decides', async () => {
    const front = await createGroup('front', { tags: ['front'], rules: [{ direction: 'outbound' }] })
    const rules = [
      { direction: 'inbound', protocol: 'tcp', ports: 5432, peer: { type: 'group', securityGroupId: front.id } },
    ]
    const back = await createGroup('back', { tags: ['back'], rules })
    await createGroup('trial', {
      tags: ['back'],
      mode: 'log',
      rules: [
        { direction: 'inbound', action: 'deny', priority: 1 },
        { direction: 'inbound', protocol: 'tcp', ports: 8080 },
      ],
    })
    const web = await createVm('web', 'uplink', { tags: ['front'] })
    const db = await createVm('db', 'uplink', { tags: ['back'], addresses: ['192.0.2.20/24'] })
    const toDb = { fromAdapter: web.id, toAddress: '192.0.2.20', port: '5432' }
    const blocking = async (query: Record<string, string>) =>
      (await trace(query)).steps.find(({ verdict }: { verdict: string }) => verdict === 'blocked')?.text

    expect(await blocking(toDb)).toContain('only by the addresses declared')
    await call('PATCH', `vms/${web.vmId}/nics/${web.id}`, { addresses: ['192.0.2.10'] })
    expect(await trace(toDb)).toMatchObject({
      verdict: 'passes',
      steps: expect.arrayContaining([expect.objectContaining({ ruleId: back.config.rules[0].id })]),
    })
    expect(await blocking({ ...toDb, port: '8080' })).toBeUndefined()
    expect(await blocking({ ...toDb, port: '22' })).toBe('No rule of back allows TCP 22 from 192.0.2.10.')
    expect(await blocking({ ...toDb, fromAddress: '192.0.2.99' })).toContain('can only use 192.0.2.10')
    const hidden = await createVm('hidden', 'nat')
    expect(await blocking({ fromAdapter: web.id, toAdapter: hidden.id, protocol: 'icmp' })).toContain('nat is private')
    await call('PATCH', `vms/${db.vmId}/nics/${db.id}`, { connected: false })
    expect(await blocking(toDb)).toBe('Its network adapter is disconnected.')
    expect((await trace({ fromAddress: '198.51.100.1', toAddress: '198.51.100.2', port: '1' })).code).toBe(
      'invalid_request',
    )
  })
})

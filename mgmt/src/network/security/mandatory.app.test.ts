import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type Customer, type Provider, provider } from '../../testing/customers.ts'
import { created } from '../../testing/tenants.ts'

const PATH = '/security-groups/no-mail'
const RELAY = '192.0.2.25'
const mail = { direction: 'outbound', protocol: 'tcp', ports: 25 }

describe('a mandatory security group', () => {
  let t: Provider
  let admin: Customer
  let acme: Customer

  const trace = async (to: string, port: number) => {
    const [{ id }] = (await admin.get('/network-adapters?vmId=web')).items
    const { verdict, steps } = await admin.get(`/network-trace?fromAdapter=${id}&toAddress=${to}&port=${port}`)
    return `${verdict}: ${steps[1].text}`
  }

  beforeAll(async () => {
    t = await provider()
    admin = t.admin
    const rules = [
      { ...mail, action: 'DENY' },
      { ...mail, priority: 10, peer: { type: 'addresses', cidrs: [RELAY] } },
    ]
    await created(admin, '/security-groups', {
      name: 'no-mail',
      mandatory: { scope: 'all-except', projectIds: ['default'] },
      rules,
    })
    await created(admin, '/networks', { name: 'all-vlans', config: { type: 'bridged', trunk: 'all' } })
    acme = await t.customer('acme', { networkIds: ['uplink', 'all-vlans'] })
    await acme.createVm({ name: 'web', tags: ['web'], disks: [], nics: [{ networkId: 'uplink' }], start: true })
  })
  afterAll(() => t.host.close())

  it('applies to a project that is created later, before its own groups', async () => {
    expect(await trace('192.0.2.9', 80)).toMatch(/^passes: No mandatory rule matches/)
    const rules = [{ ...mail, priority: 1 }, { direction: 'outbound' }, { ...mail, ports: 80, action: 'deny' }]
    await created(acme, '/security-groups', { name: 'own', tags: ['web'], rules })
    expect(await trace('192.0.2.9', 25)).toBe(
      'blocked: Denied by the rule "TCP 25 to anywhere" of the mandatory group no-mail.',
    )
    expect(await trace(RELAY, 25)).toMatch(/^passes: .* no-mail/)
    expect(await trace('192.0.2.9', 80)).toMatch(/^blocked: Denied .* of own/)
    await acme.change('/security-groups/own', { mode: 'log' })
    expect(await trace('192.0.2.9', 80)).toMatch(/^passes: Denied .* is logged/)
    await acme.change('/vms/web', { tags: [] })
    expect(await trace('192.0.2.9', 25)).toMatch(/^blocked/)
  })

  it('cannot be created, changed or deleted by members, even those of the default project', async () => {
    const staff = await t.granted('staff', { name: 'staff', roleId: 'administrator', projectId: 'default' })
    for (const [member, status] of [
      [acme, /^404/],
      [staff, /^403/],
    ] as const) {
      expect(await member.outcome('POST', '/security-groups', { name: 'mine', mandatory: {} })).toMatch(/^403/)
      expect(await member.outcome('PATCH', PATH, { rules: [] })).toMatch(status)
      expect(await member.outcome('DELETE', PATH)).toMatch(status)
      expect(await member.outcome('GET', `${PATH}/log`)).toMatch(status)
    }
  })

  it('keeps its VMs off trunks, which are not filtered', async () => {
    expect(await acme.outcome('POST', '/vms/web/nics', { networkId: 'all-vlans' })).toContain('do not filter')
    await admin.createVm({ name: 'firewall', disks: [], nics: [{ networkId: 'all-vlans' }] })
    expect(await admin.outcome('POST', '/vms/firewall/actions/transfer', { projectId: 'acme' })).toContain(
      'do not filter',
    )
  })

  it.each([
    [PATH, { tags: ['web'] }, 'applies to whole projects'],
    [PATH, { mode: 'log' }, 'always enforced'],
    [PATH, { rules: [{ ...mail, priority: 0 }] }, 'enter a priority from 1 to 1000'],
    ['/security-groups/own', { mandatory: {} }, 'Create a new mandatory group'],
  ])('refuses for %s: %j', async (path, body, reason) => {
    expect(await admin.outcome('PATCH', path, body)).toContain(reason)
  })

  it('lets go of a VM that is transferred to another project', async () => {
    await admin.change(PATH, { mandatory: { projectIds: ['acme'] } })
    expect((await admin.get(PATH)).state.members).toBe(1)
    expect(
      await admin.outcome('POST', '/vms/web/actions/transfer?acceptLoss=filter', { projectId: 'default' }),
    ).toMatch(/^20/)
    expect(await trace('192.0.2.9', 25)).toMatch(/^passes/)
  })
})

import { it } from 'vitest'
import type { SecurityLogEntry } from '../../../mgmt/src/network/security/security-group.schema.ts'
import { eventually, LONG } from '../../system/routed-site.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'
import { ADDRESSES, type TrafficSite } from './site.ts'
import { tcp, udp, verdictsOf } from './verdicts.ts'

const GROUPS = '/api/v1/security-groups'
const APP = ADDRESSES['app-2']
const FROM_WEB = { direction: 'inbound', peer: { type: 'addresses', cidrs: [ADDRESSES.web] } }
const port = (ports: number) => ({ protocol: 'tcp', ports })

/** Filters `app-2`, which is on the second host. Leaves it open again. */
export function denyRulesStage(hosts: ContainerHosts, site: TrafficSite): void {
  const { passes, isBlocked } = verdictsOf(site)
  const change = (body: object) => hosts.api.change('PATCH', `${GROUPS}/app`, body)
  const logged = async (group: string) =>
    (await hosts.list<SecurityLogEntry>(`security-groups/${group}/log`)).map(
      each => `${each.verdict} ${each.source} ${each.port}`,
    )

  it('logs what a deny rule would block, then blocks it, except for a rule of a higher priority', LONG, async () => {
    const rules = [
      { direction: 'inbound' },
      { ...FROM_WEB, action: 'deny' },
      { ...FROM_WEB, ...port(22), priority: 10 },
    ]
    await hosts.api.post(GROUPS, { name: 'app', mode: 'log', vmIds: ['app-2'], rules })
    await eventually(() => passes('web', tcp(APP)).then(() => logged('app'))).toContain(
      `would-block ${ADDRESSES.web} 80`,
    )
    const open = await site.openFlows('web', tcp(APP))
    await eventually(open).toMatchObject([{ name: 'app-2' }])

    await change({ mode: 'enforce' })
    await eventually(open).toEqual([null])
    await isBlocked('web', udp(APP))
    await passes('web', tcp(APP, 22))
    await passes('app-1', tcp(APP))
  })

  it('keeps the allowing rules of a group that only logs in force beside an enforced one', LONG, async () => {
    const [http, ssh] = [80, 22].map(number => ({ ...FROM_WEB, ...port(number) }))
    await hosts.api.post(GROUPS, { name: 'trial', vmIds: ['app-2'], rules: [http] })
    await change({ rules: [] })
    await isBlocked('web', tcp(APP, 22))
    await passes('web', tcp(APP))
    await hosts.api.change('PATCH', `${GROUPS}/trial`, { mode: 'log', rules: [http, ssh] })
    await passes('web', tcp(APP, 22))
    await passes('web', tcp(APP))
    await hosts.api.change('PATCH', `${GROUPS}/trial`, { rules: [http, { ...ssh, action: 'deny' }] })
    await isBlocked('web', tcp(APP, 22))
    await passes('web', tcp(APP))
    await isBlocked('app-1', tcp(APP))
    await hosts.api.change('PATCH', `${GROUPS}/trial`, { vmIds: [] })
    await hosts.api.change('DELETE', `${GROUPS}/trial`)
  })

  it(
    'lets a VM send to a UDP peer whose own connection, between the same ports, a change has ended',
    LONG,
    async () => {
      await change({ rules: [{ direction: 'inbound' }] })
      await passes('web', udp(APP, 22))
      const inbound = await site.openFlows('web', { ...udp(APP, 22), sourcePort: 22 })
      await eventually(inbound).toMatchObject([{ name: 'app-2' }])
      await change({ rules: [{ direction: 'outbound' }] })
      await eventually(inbound).toEqual([null])
      const outbound = await site.openFlows('app-2', { ...udp(ADDRESSES.web, 22), sourcePort: 22 })
      await eventually(outbound).toMatchObject([{ name: 'web' }])
    },
  )

  it("puts a mandatory group before a VM's own groups, and leaves the rest to them", LONG, async () => {
    await change({
      rules: [
        { direction: 'outbound', priority: 1 },
        { ...FROM_WEB, action: 'deny', priority: 1 },
      ],
    })
    await passes('app-2', tcp(ADDRESSES.web, 5432))
    await isBlocked('web', tcp(APP, 22))
    const rules = [
      { direction: 'outbound', ...port(5432), action: 'deny', priority: 1000, log: true },
      { ...FROM_WEB, ...port(22), priority: 1000 },
    ]
    await hosts.api.post(GROUPS, { name: 'provider', mandatory: { scope: 'all-except' }, rules })
    await passes('web', tcp(APP, 22))
    await isBlocked('app-2', tcp(ADDRESSES.web, 5432))
    await eventually(() => logged('provider')).toContain(`blocked ${APP} 5432`)
    await isBlocked('app-1', tcp(APP))
    await passes('app-2', tcp(ADDRESSES.web))
  })

  it('keeps mandatory rules for a VM that leaves its groups, and lets its replies pass them', LONG, async () => {
    await change({ vmIds: [] })
    await passes('app-1', tcp(APP))
    await isBlocked('app-2', tcp(ADDRESSES.web, 5432))
    await hosts.api.change('PATCH', `${GROUPS}/provider`, { rules: [{ ...FROM_WEB, action: 'deny' }] })
    await isBlocked('web', tcp(APP))
    await passes('app-2', tcp(ADDRESSES.web, 5432))
    await hosts.api.change('DELETE', `${GROUPS}/provider`)
    await passes('web', tcp(APP))
  })
}

import { it } from 'vitest'
import { APP, LONG, WEB } from '../../../system/routed-site.ts'
import type { ContainerHosts } from '../../lab/container-hosts.ts'
import { type GuestSite, HTTP } from './site.ts'

const GROUPS = '/api/v1/security-groups'
const FROM_WEB = { direction: 'inbound', peer: { type: 'addresses', cidrs: [WEB] } }
const port = (ports: number) => ({ protocol: 'tcp', ports })

/** Filters `app`, and leaves it open again. */
export function guestRulesStage(hosts: ContainerHosts, { passes, isBlocked }: GuestSite): void {
  it('are blocked by a deny rule, except where a rule of a higher priority allows', LONG, async () => {
    await passes('web', APP, HTTP, 'app')
    const rules = [
      { direction: 'inbound' },
      { direction: 'outbound', priority: 1 },
      { ...FROM_WEB, action: 'deny' },
      { ...FROM_WEB, ...port(HTTP + 1), priority: 10 },
    ]
    await hosts.api.post(GROUPS, { name: 'app', mode: 'enforce', vmIds: ['app'], rules })
    await isBlocked('web', APP, HTTP)
    await passes('web', APP, HTTP + 1, 'app')
    await passes('secondary', APP, HTTP, 'app')
    await passes('app', WEB, HTTP, 'web')
  })

  it('obey a mandatory group before their own, and after they leave their own', LONG, async () => {
    const rules = [
      { direction: 'outbound', ...port(HTTP), peer: FROM_WEB.peer, action: 'deny', priority: 1000 },
      { ...FROM_WEB, ...port(HTTP), priority: 1000 },
    ]
    await hosts.api.post(GROUPS, { name: 'provider', mandatory: { scope: 'all-except' }, rules })
    await passes('web', APP, HTTP, 'app')
    await isBlocked('app', WEB, HTTP)
    // The VM's own group still decides about the other ports.
    await passes('app', WEB, HTTP + 2, 'web')
    await isBlocked('web', APP, HTTP + 2)

    await hosts.api.change('PATCH', `${GROUPS}/app`, { vmIds: [] })
    await passes('web', APP, HTTP + 2, 'app')
    await isBlocked('app', WEB, HTTP)
    await hosts.api.change('DELETE', `${GROUPS}/provider`)
    await passes('app', WEB, HTTP, 'web')
  })
}

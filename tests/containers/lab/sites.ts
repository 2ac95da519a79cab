import type { Site, SiteCode, SiteGrant } from '../../../mgmt/src/sites/site.schema.ts'
import { ApiClient } from '../../lib/api.ts'
import { until } from '../../lib/wait.ts'
import { PASSWORD } from '../../system/context.ts'
import { BRAVO, soon } from '../../system/three-hosts.ts'
import { FIRST_ADDRESS } from './container.ts'
import type { ContainerHosts } from './container-hosts.ts'

/** Boots bravo as a standalone host that accepts no connections from the first one, as behind NAT. */
export async function bootSecondSite(hosts: ContainerHosts): Promise<ApiClient> {
  const host = await hosts.boot(BRAVO)
  const api = await ApiClient.connect(host.url, host.fingerprint)
  await api.post('/api/v1/setup', { setupCode: host.setupCode, password: PASSWORD, hostName: BRAVO.name })
  await api.login(PASSWORD)
  const rule = `ip saddr ${FIRST_ADDRESS} tcp flags & (syn | ack) == syn drop`
  const { code, output } = await host.sh(
    `nft 'table inet no_way_in { chain input { type filter hook input priority -300; ${rule}; }; }'`,
  )
  if (code !== 0) throw new Error(output)
  return api
}

export async function untilConnected(siteId: string, ...sites: ApiClient[]): Promise<void> {
  for (const api of sites) {
    const isConnected = async () => (await api.get<Site>(`/api/v1/sites/${siteId}`)).state.status === 'connected'
    await until('the sites are connected', isConnected, soon)
  }
}

/** Each grants the other everything. Returns the id of the link. */
export async function pairSites(first: ApiClient, second: ApiClient, address = FIRST_ADDRESS): Promise<string> {
  const accepts: SiteGrant = { role: 'administrator', replicas: { poolIds: ['local'], maxBytes: null } }
  const { code } = await first.post<SiteCode>('/api/v1/sites/actions/make-code', { accepts })
  const { id } = await second.post<Site>('/api/v1/sites', { address, code, accepts })
  await untilConnected(id, first, second)
  return id
}

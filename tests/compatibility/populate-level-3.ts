import type { Router } from '../../mgmt/src/network/routers/router.schema.ts'
import { simFingerprint } from '../../mgmt/src/vmware/sources/source.driver.sim.ts'
import { backupsOf } from './populate-level-2.ts'
import { patch, type Site } from './site.ts'

const SECRET = 'a secret of level 3'

async function addNetworking(site: Site): Promise<void> {
  const { api, prefix, index, create } = site
  const net = `10.${180 + index}.0`
  await create('/networks', 'plain', { config: { type: 'layer2' } })
  await create('/networks', 'corporate', {
    config: { type: 'overlay', subnet: `${net}.0/24`, gateway: `${net}.254`, domain: 'corp.example' },
  })
  await create('/security-groups', 'provider', {
    mandatory: { projectIds: [`${prefix}-shop`] },
    rules: [{ direction: 'inbound', protocol: 'vrrp', action: 'deny' }],
  })
  const { portForwards, loadBalancers } = (await api.get<Router>(`/api/v1/routers/${prefix}-edge`)).config
  await patch(site, `/routers/${prefix}-edge`, {
    portForwards: [...portForwards, { port: 5000, lastPort: 5100, vmId: `${prefix}-app` }],
    loadBalancers: loadBalancers.map(each => ({ ...each, sessionAffinity: true })),
  })
}

async function addRecovery(site: Site): Promise<void> {
  const { prefix, post, create } = site
  await patch(site, `/backup-jobs/${prefix}-nightly`, { retries: 1, reportChannelIds: [`${prefix}-hook`] })
  const [backup] = await backupsOf(site)
  await post(`/backup-targets/${prefix}-vault/backups/${backup?.id}/actions/hold`, { reason: 'Audit' })
  await create('/recovery-plans', 'shop', { groups: [{ standbyVmIds: [`${prefix}-standby`], delaySeconds: 30 }] })
}

/** The simulator has a vCenter at every address. */
async function addVmware({ prefix, index, create }: Site): Promise<void> {
  const address = `${prefix}-vcenter.example`
  const access = { address, fingerprint: simFingerprint(address), user: 'import', password: SECRET }
  const vmwareSourceId = await create('/vmware-sources', 'vcenter', access)
  await create('/import-waves', 'wave', { vmwareSourceId, vms: [`shop-web-0${index + 1}`] })
}

/** Stores what came with feature level 3 and needs no second host or site, beside the data of `populateLevel2`. */
export async function populateLevel3(site: Site): Promise<void> {
  const { prefix, index, hostId, put, create } = site
  await addNetworking(site)
  await addRecovery(site)
  await addVmware(site)
  await create('/vms', 'raw', { hostId, memoryMiB: 512, cloudInit: { userData: 'any text', rawUserData: true } })
  await patch(site, `/projects/${prefix}-shop`, { diskLimits: { iops: 500 }, membersRaiseLimits: true })
  await put('/settings/security', { trustedProxies: [`192.0.2.${index + 1}`] })
  await put('/settings/update-feed', { enabled: false })
}

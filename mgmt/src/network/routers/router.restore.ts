import { z } from 'zod'
import { Id, Name } from '../../core/api/common.schema.ts'
import { projectIdOf } from '../../core/api/project-id.ts'
import { restorerFor } from '../../core/restore/kind-restorer.ts'
import type { Adapted } from '../../core/restore/references.rules.ts'
import { blocked, entriesOf, leftOut, missing, planEach, settingKey } from '../../core/restore/report.rules.ts'
import type { Restorer, Site } from '../../core/restore/restorer.ts'
import type { RouterConfig } from './router.schema.ts'
import { vpnKind } from './vpn/vpn.kind.ts'
import { VpnConfig } from './vpn/vpn.schema.ts'
import type { createVpnService } from './vpn/vpn.service.ts'

const SavedVpn = z.strictObject({ id: Id, name: Name, config: VpnConfig })

export function adaptRouter({ config }: { config: RouterConfig }, site: Site): Adapted<RouterConfig> {
  const networkIds = config.networkIds.flatMap(id => site.idOf('networks', id) ?? [])
  const uplink = config.uplink && { ...config.uplink, networkId: site.idOf('networks', config.uplink.networkId) ?? '' }
  if (networkIds.length < config.networkIds.length || uplink?.networkId === '')
    return { obstacle: 'One of its networks cannot be restored.' }
  const vmIds = [...config.floatingIps, ...config.portForwards].map(({ vmId }) => vmId)
  const absent = new Set(vmIds.filter(id => id !== null && site.idOf('vms', id) === undefined))
  const loadBalancers = config.loadBalancers.filter(each => site.idOf('projects', projectIdOf(each)))
  return {
    config: {
      ...config,
      networkIds,
      uplink,
      preferredHostId: site.hosts.find(host => host.id === config.preferredHostId)?.id ?? null,
      floatingIps: config.floatingIps.map(each => (absent.has(each.vmId) ? { ...each, vmId: null } : each)),
      portForwards: config.portForwards.filter(({ vmId }) => !absent.has(vmId)),
      loadBalancers,
    },
    notes: [
      uplink !== null && `It takes the address ${uplink.address}, so the former router must be off.`,
      leftOut(absent.size, 'VM'),
      loadBalancers.length < config.loadBalancers.length &&
        'Load balancers whose project cannot be restored are left out.',
    ],
  }
}

/** A report has the view of each VPN, which lacks its keys. */
export const vpnRestorer = (vpns: ReturnType<typeof createVpnService>): Restorer =>
  restorerFor(vpnKind, {
    save: async () => await vpns.view(await vpns.list()),
    plan: async site =>
      planEach({ entries: entriesOf(site.report, 'vpns'), schema: SavedVpn, existing: await vpns.list() }, saved => {
        const routerId = site.idOf('routers', saved.config.routerId)
        if (routerId === undefined) return blocked(saved, 'Its router cannot be restored.')
        return missing(saved, {
          notes: [
            'It gets a new key, so update the public key in the configuration of each peer.',
            'Enter preshared keys again.',
          ],
          refersTo: [settingKey('routers', saved.config.routerId)],
          create: async () => (await vpns.create({ name: saved.name, ...saved.config, routerId })).id,
        })
      }),
  })

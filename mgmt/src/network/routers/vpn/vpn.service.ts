import type { Core } from '../../../core/api/ports.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import { createResourceService, type ResourceService } from '../../../core/kinds/resource.service.ts'
import { nameSome } from '../../../core/lib/name-some.ts'
import { checkLoss } from '../../../core/loss/check-loss.ts'
import type { Loss } from '../../../core/loss/loss.schema.ts'
import { overlayStore } from '../../overlay/overlay.store.ts'
import { policyStore } from '../../security/policy.store.ts'
import { routerKind } from '../router.kind.ts'
import type { RoutingPort } from '../router.port.ts'
import { inUse, invalid } from '../validation.rules.ts'
import { withPresharedKeys } from './preshared.rules.ts'
import type { VpnCreate } from './request.schema.ts'
import { viewOf } from './state.rules.ts'
import type { VpnDriver } from './vpn.driver.ts'
import { type StoredVpn, vpnKind, vpnReportRecord } from './vpn.kind.ts'
import { checkVpn, checkVpnOnRouter, movedPeers, withAddresses } from './vpn.rules.ts'
import type { Vpn } from './vpn.schema.ts'

/** A peer has its address in its own configuration, so it cannot follow the VPN to another subnet. */
function lostPeers({ config: before }: StoredVpn, { id, name, config }: StoredVpn): Loss[] {
  const moved = config.peers.filter(peer =>
    before.peers.some(each => each.id === peer.id && each.address !== peer.address),
  )
  if (before.subnet === config.subnet || moved.length === 0) return []
  const names = nameSome(moved.map(peer => `"${peer.name}" (${peer.address})`))
  const message = `Peers of the VPN "${name}" could not connect until their configuration has their new address: ${names}.`
  return [{ kind: 'uptime', resource: { kind: vpnKind.name, id, name }, message }]
}

/** The records of VPNs. The active host of each router applies them. */
export function createVpnService(
  core: Core,
  routing: Pick<RoutingPort, 'plan'>,
  driver: Pick<VpnDriver, 'newKeys'>,
): ResourceService<StoredVpn['config'], StoredVpn, Vpn, VpnCreate> {
  const service = createResourceService(core, vpnKind, {
    async check(next, before) {
      const { routerId } = next.config
      const router = await readKind(core.store, routerKind).get(routerId)
      if (router === undefined) throw invalid('routerId', `There is no router with the id ${routerId}.`)
      const others = (await readKind(core.store, vpnKind).list()).filter(({ id }) => id !== next.id)
      const rival = others.find(({ config }) => config.routerId === routerId)
      if (rival) throw inUse('routerId', `"${router.name}" already has the VPN "${rival.name}". Add peers to that one.`)
      checkVpnOnRouter(next, router.config, await overlayStore(core.store).overlays())
      checkVpn(next.config)
      if (before) checkLoss({ losses: lostPeers(before, next) })
      return others
    },

    async view(vpns) {
      const [routers, reports] = [await routing.plan(), await openRecords(core.store, vpnReportRecord).listReadable()]
      return vpns.map(vpn => {
        const router = routers.find(({ id }) => id === vpn.config.routerId)
        return viewOf(vpn, router, reports.find(({ id }) => id === vpn.id)?.value)
      })
    },
  })

  return {
    ...service,
    create(body) {
      const keys = withPresharedKeys({ keys: driver.newKeys(), peers: [] }, body.peers)
      return service.create({ ...body, peers: withAddresses(body.subnet, body.peers), keys })
    },
    async update(before, body) {
      const { subnet = before.config.subnet, peers = movedPeers(before.config, subnet) } = body
      // A new peer must not inherit the rules that were written for a deleted one.
      const named = await policyStore(core.store).namedAddresses()
      const keys = withPresharedKeys(before.config, peers)
      return await service.update(before, {
        ...body,
        keys,
        peers: withAddresses(subnet, peers, before.config.peers, named),
      })
    },
  }
}

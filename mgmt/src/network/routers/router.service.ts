import type { ClusterPort } from '../../cluster/cluster.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { createResourceService } from '../../core/kinds/resource.service.ts'
import { checkLoss } from '../../core/loss/check-loss.ts'
import type { Loss } from '../../core/loss/loss.schema.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { NetworkService } from '../network.service.ts'
import { networkRecords } from '../network.store.ts'
import { tunnelKeyOf } from '../overlay/overlay.rules.ts'
import { overlayStore } from '../overlay/overlay.store.ts'
import { TIMES } from './gateway/election.rules.ts'
import { balancersBehind } from './moving.rules.ts'
import { routerKind } from './router.kind.ts'
import type { Router, RouterConfig } from './router.schema.ts'
import { externalAddressOf } from './routing.plan.ts'
import type { RoutingService } from './routing.service.ts'
import { stateOf } from './state.rules.ts'
import { checkRouter } from './validation.rules.ts'
import { type StoredVpn, vpnKind } from './vpn/vpn.kind.ts'
import { checkVpnOnRouter } from './vpn/vpn.rules.ts'

/** Each one with an uplink is a bridge on every host, and a process every two seconds on one of them. */
const LIMIT = { max: 32, advice: 'Delete one, or connect more networks to each.' }

/** The VPN follows the external address, but the peers that connect to it have the former one in their configuration. */
function lostPeers({ id, name, config }: StoredVpn, before: RouterConfig, next: RouterConfig): Loss[] {
  const [from, to] = [before, next].map(({ uplink }) => uplink && externalAddressOf(uplink))
  const callers = config.peers.filter(({ endpoint }) => endpoint === null).map(peer => `"${peer.name}"`)
  if (from === to || callers.length === 0) return []
  const names = callers.length > 3 ? [...callers.slice(0, 3), `${callers.length - 3} more`] : callers
  const isDirect = (config.publicAddress?.replace(/:.*/, '') ?? from) === from
  const until = isDirect ? `their endpoint is changed from ${from} to ${to}` : `${config.publicAddress} leads to ${to}`
  const message = `Peers of the VPN "${name}" could not connect until ${until}: ${names.join(', ')}.`
  return [{ kind: 'uptime', resource: { kind: vpnKind.name, id, name }, message }]
}

/** The records of routers. Each host applies them when it sees them change. */
export function createRouterService(
  core: Core,
  routing: Pick<RoutingService, 'planner'>,
  networks: Pick<NetworkService, 'list' | 'view'>,
  ports: { readonly cluster: Pick<ClusterPort, 'get'> },
) {
  const [records, overlay] = [networkRecords(core), overlayStore(core.store)]
  const routers = createResourceService(core, routerKind, {
    limit: LIMIT,

    async check(next, before) {
      const others = (await readKind(core.store, routerKind).list()).filter(({ id }) => id !== next.id)
      const overlays = await overlay.networks()
      if (before === undefined && [...others, ...overlays].some(({ id }) => tunnelKeyOf(id) === tunnelKeyOf(next.id)))
        throw new ApiError('unavailable', 'The router could not be created. Try again.')
      checkRouter(next.config, before?.config, {
        routers: others,
        overlays,
        networks: (await records.list()).map(({ id, name, config }) => ({ id, name, config: config.network })),
        adapters: (await overlay.adapters()).adapters,
        hosts: (await ports.cluster.get()).members.map(host => ({ ...host, isWitness: host.role === 'witness' })),
      })
      const vpn = (await readKind(core.store, vpnKind).list()).find(({ config }) => config.routerId === next.id)
      if (vpn) checkVpnOnRouter(vpn, next.config, await overlay.overlays())
      if (vpn && before) checkLoss({ losses: lostPeers(vpn, before.config, next.config) })
      return others
    },

    async view(all): Promise<Router[]> {
      const plan = await routing.planner()
      const unwell = (await networks.list()).map(networks.view).filter(({ state }) => state.problem !== null)
      const vmIds = new Set(await readKind(core.store, vmKind).ids())
      return all.map(({ revision: _, ...router }) => {
        const { networkIds, uplink, floatingIps, portForwards } = router.config
        const named = new Set([...floatingIps, ...portForwards].flatMap(({ vmId }) => vmId ?? []))
        const network = unwell.find(({ id }) => networkIds.includes(id) || id === uplink?.networkId)
        const state = stateOf(plan(router), {
          isNew: Date.now() - Date.parse(router.updatedAt) < TIMES.takeOverMs,
          deletedVmIds: [...named.difference(vmIds)],
          networkProblem: network && `Network "${network.name}": ${network.state.problem}`,
        })
        return { ...router, state }
      })
    },
  })
  return {
    ...routers,
    update: (before, { loadBalancers, ...body }, by) =>
      routers.update(
        before,
        { ...body, loadBalancers: loadBalancers ?? balancersBehind(body.uplink, before.config) },
        by,
      ),
  } satisfies typeof routers
}

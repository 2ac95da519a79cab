import { isInCidr, overlaps } from '../../core/lib/ip.ts'
import { HAIRPIN_ADDRESS, TRANSIT } from '../routers/devices.rules.ts'
import type { RouterConfig } from '../routers/router.schema.ts'
import type { VpnConfig } from '../routers/vpn/vpn.schema.ts'
import { withoutLength } from './ipv6/ipv6.rules.ts'

/** Addresses beyond its own network that an adapter must not declare: it could pose as their owner. Pure. */

type Named<C> = { readonly id: string; readonly name: string; readonly config: C }

export interface AddressPlan {
  readonly overlays: readonly Named<{ subnet: string; subnet6?: string | undefined }>[]
  readonly routers: readonly Named<RouterConfig>[]
  readonly vpns: readonly Named<Pick<VpnConfig, 'routerId' | 'subnet' | 'peers'>>[]
}
export const EMPTY_PLAN: AddressPlan = { overlays: [], routers: [], vpns: [] }

export const routerOfNetwork = ({ routers }: AddressPlan, networkId: string) =>
  routers.find(({ config }) => config.networkIds.includes(networkId))

/** Returns a function that names the owner of an address or a subnet. `vmNetworkIds` are those of all adapters of the VM. */
export function foreignOwners(plan: AddressPlan, networkId: string, vmNetworkIds: readonly string[]) {
  const [own, router] = [plan.overlays.find(({ id }) => id === networkId), routerOfNetwork(plan, networkId)]
  const owners: { owner: string; subnets: readonly string[] }[] = []
  const add = (owner: string, ...subnets: (string | undefined)[]) =>
    owners.push({ owner, subnets: subnets.filter(each => each !== undefined) })

  for (const { id, name, config } of plan.overlays) {
    // A VM that connects two networks itself, such as a firewall, forwards the packets of each into the other.
    const isForwarded = vmNetworkIds.includes(id) && !router?.config.networkIds.includes(id)
    if (id !== networkId && !isForwarded) add(`the network "${name}"`, config.subnet, config.subnet6)
  }
  for (const { name, config } of plan.vpns) {
    const sites = config.routerId === router?.id ? config.peers.flatMap(({ subnets }) => subnets) : []
    add(`the VPN "${name}"`, config.subnet, ...sites)
  }
  if (own) add('the internal links of routers', TRANSIT.subnet, TRANSIT.subnet6, HAIRPIN_ADDRESS)
  if (own && router) {
    const { uplink, floatingIps, loadBalancers, routes } = router.config
    const owner = `the router "${router.name}"`
    add(owner, ...[uplink?.address, uplink?.ipv6?.address].map(each => each && withoutLength(each)))
    add(owner, ...floatingIps.map(({ address }) => address))
    add('a load balancer', ...loadBalancers.map(({ address }) => address))
    const others = plan.overlays.filter(({ id }) => id !== networkId && router.config.networkIds.includes(id))
    for (const { destination, nextHop } of routes)
      if (others.some(({ config }) => isInCidr(nextHop, config.subnet))) add(`the route via ${nextHop}`, destination)
  }
  return (declared: string): string | undefined =>
    owners.find(({ subnets }) => subnets.some(subnet => overlaps(subnet, declared)))?.owner
}

/**
 * An address may have been declared before its owner existed, or come with a restored VM. `ignored` has the owner of each
 * such address. Only an overlay can drop them from `addresses`: elsewhere, an adapter without any may use all.
 */
export function withoutForeign(
  plan: AddressPlan,
  networkId: string,
  vmNetworkIds: readonly string[],
  declared: readonly string[],
) {
  const ownerOf = foreignOwners(plan, networkId, vmNetworkIds)
  const ignored = declared.flatMap(address => {
    const owner = ownerOf(address)
    return owner === undefined ? [] : [{ address, owner }]
  })
  const isOverlay = plan.overlays.some(({ id }) => id === networkId)
  return {
    ignored,
    addresses: isOverlay ? declared.filter(each => !ignored.some(({ address }) => address === each)) : declared,
  }
}

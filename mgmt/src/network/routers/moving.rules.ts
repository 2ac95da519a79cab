import { isAddress, isInCidr, normalCidr } from '../../core/lib/ip.ts'
import type { RouterConfig } from './router.schema.ts'

/** What becomes of the entries of a router when its subnets change, for the service and the UI. Pure. */

type Uplink = { address: string } | null | undefined

const hostOf = (uplink: Uplink) => uplink?.address.trim().replace(/[/ ].*/, '')

/** Load balancers on the external address follow it, as port forwards do. */
export function balancersBehind(uplink: Uplink, before: Pick<RouterConfig, 'uplink' | 'loadBalancers'>) {
  const [from, to] = [hostOf(before.uplink), hostOf(uplink)]
  return before.loadBalancers.map(each => (to && each.address === from ? { ...each, address: to } : each))
}

/** The entries that would need another address with this uplink and these subnets. None while the uplink is incomplete. */
export function strandedEntries(config: RouterConfig, uplink: Uplink, subnets: readonly string[]) {
  const outside = uplink ? normalCidr(uplink.address) : ''
  if (uplink && !(outside?.includes('/') && isAddress(hostOf(uplink) ?? ''))) return []
  const external = outside ? [outside] : []
  const isOutside = (address: string, all: readonly string[]) => !all.some(subnet => isInCidr(address, subnet))
  return [
    ...config.floatingIps.flatMap(({ id, address }, index) =>
      uplink && isOutside(address, external)
        ? { id, path: `floatingIps.${index}.address`, what: `the floating IP ${address}` }
        : [],
    ),
    ...balancersBehind(uplink, config).flatMap(({ id, name, address }, index) =>
      isOutside(address, [...external, ...subnets])
        ? { id, path: `loadBalancers.${index}.address`, what: `the load balancer ${name}` }
        : [],
    ),
    ...config.routes.flatMap(({ id, destination, nextHop }, index) =>
      isOutside(nextHop, [...external, ...subnets])
        ? { id, path: `routes.${index}.nextHop`, what: `the next hop to ${destination}` }
        : [],
    ),
  ]
}

import { overlaps } from '../../../core/lib/ip.ts'
import { endpointsOf, type PlannedRouter } from '../routing.plan.ts'

/** Uplinks without NAT. Pure. */

export const isRouted = ({ uplink }: Pick<PlannedRouter, 'uplink'>): boolean => uplink?.nat === false

/**
 * The IPv4 addresses and subnets behind a router that take connections from outside. Whole networks would include their
 * gateway, which is the host, and a scan would make the router ask every VM for each unused address.
 */
export function routedAddressesOf(router: PlannedRouter): string[] {
  if (!isRouted(router)) return []
  return [
    ...endpointsOf(router.networks).flatMap(({ address, declared, subnet }) => [
      address,
      ...declared.filter(each => overlaps(each, subnet)),
    ]),
    ...router.routes.flatMap(({ destination, target }) => (target ? destination : [])),
  ]
}

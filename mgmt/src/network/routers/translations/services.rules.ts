import type { LoadBalancer } from '../router.schema.ts'
import { type Endpoint, externalAddressOf, type PlannedRouter, servingOf } from '../routing.plan.ts'
import { isRange } from './ranges.rules.ts'

/** An address and port that a router translates. The forward of one port is a load balancer with one backend. */
export interface Service
  extends Pick<LoadBalancer, 'address' | 'protocol' | 'port' | 'targetPort' | 'sessionAffinity'> {
  readonly targets: readonly Endpoint[]
  /** The targets that get new connections. */
  readonly serving: readonly Endpoint[]
}

export const servicesOf = ({ uplink, loadBalancers, portForwards }: PlannedRouter): Service[] => [
  ...loadBalancers.map(each => ({ ...each, targets: each.backends, serving: servingOf(each) })),
  ...portForwards.flatMap(({ target, ...forward }) =>
    uplink && target && !isRange(forward)
      ? { ...forward, address: externalAddressOf(uplink), targets: [target], serving: [target] }
      : [],
  ),
]

/** Only the gateway translates ranges: a load balancer would need flows for each port, on every host (ADR 155). */
export const forwardedRangesOf = ({ portForwards }: PlannedRouter) =>
  portForwards.flatMap(({ target, ...forward }) => (target && isRange(forward) ? { ...forward, target } : []))

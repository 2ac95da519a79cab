import type { VmIngress } from '../../vms/relations/relations.schema.ts'
import { virtualAddressIn } from '../overlay/virtual/virtual.rules.ts'
import { externalAddressOf, type PlannedRouter } from './routing.plan.ts'
import { rangeText } from './translations/ranges.rules.ts'

/** The floating IPs, port forwards, load balancers and routes of a router that lead to a VM. */
export function ingressOf(vmId: string, planned: PlannedRouter): VmIngress[] {
  const { id, name, uplink, networks } = planned
  const router = { kind: 'routers', id, name }
  const leadsHere = (entry: { vmId?: string | null; target: { vmId: string } | undefined }) =>
    (entry.vmId ?? entry.target?.vmId) === vmId
  const isOnlyHolder = (address = '') => virtualAddressIn(networks, address) === undefined
  return [
    ...planned.floatingIps.filter(leadsHere).map(
      ({ address, targetAddress }): VmIngress => ({
        type: 'floating-ip',
        router,
        address,
        isOnlyTarget: isOnlyHolder(targetAddress),
      }),
    ),
    ...planned.portForwards.filter(leadsHere).map(
      (forward): VmIngress => ({
        type: 'port-forward',
        router,
        address: uplink ? externalAddressOf(uplink) : '',
        protocol: forward.protocol,
        ports: rangeText(forward),
        isOnlyTarget: true,
      }),
    ),
    ...planned.loadBalancers
      .filter(({ backends }) => backends.some(backend => backend.vmId === vmId))
      .map(
        ({ address, protocol, port, backends }): VmIngress => ({
          type: 'load-balancer',
          router,
          address,
          protocol,
          ports: String(port),
          isOnlyTarget: backends.length === 1,
        }),
      ),
    ...planned.routes.filter(leadsHere).map(
      ({ destination, nextHop }): VmIngress => ({
        type: 'route',
        router,
        address: destination,
        isOnlyTarget: isOnlyHolder(nextHop),
      }),
    ),
  ]
}

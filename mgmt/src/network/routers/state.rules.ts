import { virtualAddressIn } from '../overlay/virtual/virtual.rules.ts'
import type { Router } from './router.schema.ts'
import type { PlannedBalancer, PlannedRouter } from './routing.plan.ts'
import { rangeText } from './translations/ranges.rules.ts'
import { vpnProblem } from './vpn/state.rules.ts'

/** What the API says about a router. Pure. */

export interface Circumstances {
  /** The router was created or changed a moment ago. */
  readonly isNew: boolean
  /** What is wrong with one of its networks. */
  readonly networkProblem: string | undefined
  /** The VMs that its entries name, and that do not exist. The entries stay, because a restore can bring a VM back. */
  readonly deletedVmIds: string[]
}

const NO_GATEWAY =
  'No host carries its uplink, so its VMs only reach each other. It needs a host that has quorum, ' +
  "is not in maintenance mode, and has the uplink's network."

function balancerProblem({ name, backends }: PlannedBalancer): string[] {
  if (backends.length === 0)
    return [
      `The load balancer "${name}" has no backends. Give one of its tags to VMs of its project in the router's networks.`,
    ]
  const failing = backends.filter(({ healthy }) => !healthy)
  if (failing.length === 0) return []
  if (failing.length === backends.length)
    return [`No backend of the load balancer "${name}" is healthy. Check its VMs, port and health check.`]
  const others = failing.length > 1 ? ` and ${failing.length - 1} more` : ''
  return [
    `The load balancer "${name}" leaves out ${failing[0]?.vmName}${others}: not running, not reachable, or not healthy.`,
  ]
}

function targetProblems(
  { networks, floatingIps, portForwards, routes }: PlannedRouter,
  deletedVmIds: string[],
): string[] {
  const isLost = ({ target, vmId }: { target: unknown; vmId?: string | null }) =>
    target === undefined && !deletedVmIds.includes(vmId ?? '')
  return [
    ...floatingIps.filter(each => isLost(each) && each.vmId !== null).map(each => `floating IP ${each.address}`),
    ...portForwards.filter(isLost).map(each => `forward of ${each.protocol.toUpperCase()} port ${rangeText(each)}`),
    ...routes
      .filter(each => isLost(each) && !virtualAddressIn(networks, each.nextHop))
      .map(({ destination }) => `route to ${destination}`),
  ].map(what => `The ${what} leads to a VM that is no longer in the router's networks. Edit or delete it.`)
}

function virtualAddressProblems({ networks, floatingIps, routes }: PlannedRouter): string[] {
  const vacant = [
    ...floatingIps.flatMap(({ target, targetAddress }) => (target ? [] : (targetAddress ?? []))),
    ...routes.flatMap(({ target, nextHop }) => (!target && virtualAddressIn(networks, nextHop) ? nextHop : [])),
  ]
  return [...new Set(vacant)].map(address =>
    virtualAddressIn(networks, address)
      ? `No VM has announced the virtual address ${address}. Check the guests that share it.`
      : `A floating IP leads to ${address}, which no network adapter declares. Edit or delete it.`,
  )
}

function virtualAddressesOf({ networks }: PlannedRouter): Pick<Router['state'], 'virtualAddresses'> {
  const all = networks.flatMap(({ ports, virtualAddresses = [] }) =>
    virtualAddresses.map(({ address, adapterIds, holderId }) => ({
      address,
      vmIds: [...new Set(ports.flatMap(({ id, vmId }) => (adapterIds.includes(id) ? vmId : [])))],
      activeVmId: ports.find(({ id }) => id === holderId)?.vmId ?? null,
    })),
  )
  return all.length === 0 ? {} : { virtualAddresses: all }
}

export function stateOf(
  router: PlannedRouter,
  { isNew, networkProblem, deletedVmIds }: Circumstances,
): Router['state'] {
  const { uplink, loadBalancers, vpn } = router
  const backends = loadBalancers.flatMap(({ id, backends: own }) =>
    own.map(({ vmId, vmName, address, healthy }) => ({ loadBalancerId: id, vmId, vmName, address, healthy })),
  )
  const lists = { backends, ...virtualAddressesOf(router), ...(deletedVmIds.length > 0 && { deletedVmIds }) }
  if (uplink?.isUp === false)
    return { status: isNew ? 'starting' : 'down', problem: isNew ? null : NO_GATEWAY, activeHostId: null, ...lists }
  const problems = [
    networkProblem ?? [],
    (vpn && vpnProblem(vpn)) ?? [],
    targetProblems(router, deletedVmIds),
    virtualAddressProblems(router),
    loadBalancers.flatMap(balancerProblem),
  ].flat()
  const problem = problems.slice(0, 3).join(' ') || null
  return { status: problem === null ? 'active' : 'degraded', problem, activeHostId: uplink?.hostId ?? null, ...lists }
}

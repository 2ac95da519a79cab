import { isInCidr, overlaps, parseSubnet } from '../../core/lib/ip.ts'
import type { Addressing } from '../nat.rules.ts'
import { bridgeOfUplink } from '../network.rules.ts'
import type { NetworkConfig } from '../network.schema.ts'
import { addressAt } from '../overlay/overlay.rules.ts'
import type { OverlayNetwork } from '../overlay/ovn.render.ts'
import { virtualAddressIn } from '../overlay/virtual/virtual.rules.ts'
import type { Candidate } from '../security/membership.rules.ts'
import { isBackend } from './balancers/backend.rules.ts'
import type { LoadBalancer, RouterConfig, RouterUplink } from './router.schema.ts'
import type { PlannedVpn } from './vpn/vpn.plan.ts'

/** Routers with their VMs and tags resolved to addresses: the input of rendering, state and traces. Pure. */

export interface RouterRecord {
  readonly id: string
  readonly name: string
  readonly config: RouterConfig
}

/** A network adapter behind a router. */
export interface Endpoint extends Candidate, Addressing {
  readonly adapterId: string
  readonly vmName: string
  readonly hostId: string
  readonly connected: boolean
  readonly address: string
  /** The further addresses and subnets that are declared for it. */
  readonly declared: readonly string[]
}

export type Backend = Endpoint & { readonly healthy: boolean }
export type PlannedBalancer = LoadBalancer & { readonly backends: readonly Backend[] }
/** `target` is undefined while no such VM is in the router's networks. */
type Resolved<K extends 'floatingIps' | 'portForwards' | 'routes'> = readonly (RouterConfig[K][number] & {
  readonly target: Endpoint | undefined
})[]

export interface PlannedUplink extends RouterUplink {
  readonly bridge: string
  readonly vlan: number | null
  /** The host that the gateway is assigned to. */
  readonly hostId: string | undefined
  /** That host reports that it forwards traffic. */
  readonly isUp: boolean
}

export interface PlannedRouter {
  readonly id: string
  readonly name: string
  readonly networks: readonly OverlayNetwork[]
  readonly uplink: PlannedUplink | undefined
  readonly floatingIps: Resolved<'floatingIps'>
  readonly portForwards: Resolved<'portForwards'>
  /** The static routes, whose next hops are VMs. */
  readonly routes: Resolved<'routes'>
  /** The most specific first. */
  readonly uplinkRoutes: RouterConfig['routes']
  readonly loadBalancers: readonly PlannedBalancer[]
  readonly vpn: PlannedVpn | undefined
}

export interface Situation {
  readonly overlays: readonly OverlayNetwork[]
  readonly configs: ReadonlyMap<string, NetworkConfig>
  readonly managementBridge: string
  gatewayOf(routerId: string): Pick<PlannedUplink, 'hostId' | 'isUp'>
  vpnOf(routerId: string): PlannedVpn | undefined
  /** By `backendKey`. */
  readonly healthy: ReadonlySet<string>
  /** The tunnel from this host to that one is down. */
  isCutOff(hostId: string): boolean
}

export const backendKey = (balancer: { id: string }, { address }: Endpoint): string => `${balancer.id} ${address}`

export const externalAddressOf = ({ address }: Pick<RouterUplink, 'address'>): string => address.replace(/\/.*/, '')

export const networkWith = <N extends { config: { subnet: string } }>(networks: readonly N[], address: string) =>
  networks.find(({ config }) => isInCidr(address, config.subnet))

export const endpointsOf = (networks: readonly OverlayNetwork[]): Endpoint[] =>
  networks.flatMap(({ config: { subnet, gateway }, ports }) =>
    ports.map(({ id, vmId, vmName, projectId, hostId, tags, number, addresses = [], connected = true }) => {
      const address = addressAt(subnet, number)
      return {
        adapterId: id,
        vmId,
        vmName,
        projectId,
        hostId,
        tags,
        connected,
        subnet,
        gateway,
        address,
        declared: addresses,
      }
    }),
  )

/** Undefined also for an address that several adapters declare. */
export function ownerOf(endpoints: readonly Endpoint[], address: string): Endpoint | undefined {
  const [owner, another] = endpoints.filter(
    each => each.address === address || each.declared.some(one => overlaps(one, address)),
  )
  return another === undefined ? owner : undefined
}

/** The adapter that packets for an address go to: its only owner, or the current holder of a virtual address. */
function holderOf(networks: readonly OverlayNetwork[], endpoints: readonly Endpoint[], address: string) {
  const holderId = virtualAddressIn(networks, address)?.holderId
  return endpoints.find(({ adapterId }) => adapterId === holderId) ?? ownerOf(endpoints, address)
}

/** When no backend is healthy, the check is as likely to be wrong as all of them, and trying them loses nothing. */
export function servingOf({ backends }: PlannedBalancer): readonly Backend[] {
  const healthy = backends.filter(each => each.healthy)
  return healthy.length > 0 ? healthy : backends
}

function planUplink({ id, config: { uplink } }: RouterRecord, situation: Situation): PlannedUplink | undefined {
  const network = uplink && situation.configs.get(uplink.networkId)
  if (uplink === null || network?.type !== 'bridged') return undefined
  const bridge = bridgeOfUplink(network.uplink, situation.managementBridge)
  return { ...uplink, bridge, vlan: network.vlan, ...situation.gatewayOf(id) }
}

export function planRouter(record: RouterRecord, situation: Situation): PlannedRouter {
  const { id, name, config } = record
  const networks = config.networkIds.flatMap(each => situation.overlays.find(network => network.id === each) ?? [])
  const endpoints = endpointsOf(networks)
  const vms = new Map<string | null, Endpoint>()
  for (const each of endpoints) if (!vms.has(each.vmId)) vms.set(each.vmId, each)
  const targetAt = (address: string) => {
    const holder = holderOf(networks, endpoints, address)
    // As the assigned address of a VM, it could get a second floating IP.
    return holder === undefined || holder.address === address ? undefined : { ...holder, address }
  }
  const { inside = [], outside = [] } = Object.groupBy(config.routes, ({ nextHop }) =>
    networkWith(networks, nextHop) ? 'inside' : 'outside',
  )
  return {
    id,
    name,
    networks,
    uplink: planUplink(record, situation),
    vpn: situation.vpnOf(id),
    floatingIps: config.floatingIps.map(each => ({
      ...each,
      target: each.targetAddress === undefined ? vms.get(each.vmId) : targetAt(each.targetAddress),
    })),
    portForwards: config.portForwards.map(each => ({ ...each, target: vms.get(each.vmId) })),
    routes: inside.map(each => ({ ...each, target: holderOf(networks, endpoints, each.nextHop) })),
    uplinkRoutes: outside.sort((a, b) => parseSubnet(b.destination).prefix - parseSubnet(a.destination).prefix),
    loadBalancers: config.loadBalancers.map(balancer => ({
      ...balancer,
      backends: [...vms.values()]
        .filter(vm => isBackend(balancer, vm))
        .map(vm => ({
          ...vm,
          healthy: situation.healthy.has(backendKey(balancer, vm)) && !situation.isCutOff(vm.hostId),
        })),
    })),
  }
}

/** The subnets behind a router. */
export const subnetsOf = ({ networks, routes }: PlannedRouter): string[] => [
  ...networks.map(({ config }) => config.subnet),
  ...routes.flatMap(({ destination, target }) => (target ? destination : [])),
]

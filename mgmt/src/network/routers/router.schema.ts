import { z } from 'zod'
import { Description, Id, Name, Timestamp } from '../../core/api/common.schema.ts'
import {
  formatSubnet,
  isAddress,
  isSubnet,
  isUnicast,
  normalAddress,
  normalCidr,
  parseSubnet,
  versionOf,
  withPrefixLength,
  writtenSubnet,
} from '../../core/lib/ip.ts'
import { TagsInput } from '../../model/vms/vm.schema.ts'
import { isRoutable6, withoutLength } from '../overlay/ipv6/ipv6.rules.ts'
import { MAX_PORT } from '../security/ports.rules.ts'

const MAX_NETWORKS = 64

const Text = z.string().max(64)
const Address = Text.overwrite(text => writtenSubnet(text) ?? text.trim().replace(/\/\d{1,2}$/, '')).refine(
  text => isAddress(text) && isUnicast(text),
  'enter an IPv4 address, such as 192.0.2.10',
)
const Destination = Text.overwrite(withPrefixLength)
  .overwrite(text => (isAddress(text) || isSubnet(text) ? formatSubnet(parseSubnet(text)) : text))
  .refine(isSubnet, 'enter an IPv4 subnet, such as 172.16.0.0/16')
const PORTS = `enter a port from 1 to ${MAX_PORT}`
const Port = z.number(PORTS).int(PORTS).min(1, PORTS).max(MAX_PORT, PORTS)
const Protocol = z.enum(['tcp', 'udp'])
const Target = Id.meta({
  description: "traffic goes to its adapter in the first of the router's networks that it is in",
})

const shortened = (text: string) => normalAddress(text) ?? text
const UplinkIpv6 = z.strictObject({
  address: Text.overwrite(text => (text.includes('/') ? text : `${text}/64`).trim().replace(/^[^/]*/, shortened))
    .refine(
      text => normalCidr(text)?.includes('/') && isRoutable6(withoutLength(text)),
      'enter an IPv6 address with its prefix length, such as 2001:db8::10/64',
    )
    .meta({ description: 'with its prefix length; your router has to route the IPv6 subnets of the networks to it' }),
  gateway: Text.overwrite(text => shortened(text.replace(/[/%].*/, '')))
    .refine(
      text => normalAddress(text) !== undefined && versionOf(text) === 6,
      'enter an IPv6 address, such as fe80::1',
    )
    .meta({ description: 'in the same subnet, or link-local' }),
})

/** The connection of a router to a physical network. */
export const RouterUplink = z.strictObject({
  networkId: Id.meta({ description: 'a bridged network' }),
  address: Text.overwrite(withPrefixLength)
    .refine(
      text => isSubnet(text) && isUnicast(text.replace(/\/.*/, '')),
      'enter an IPv4 address with its prefix length, such as 192.0.2.10/24',
    )
    .meta({ description: 'the external address, which VMs share, with its prefix length' }),
  gateway: Address.meta({ description: 'the default gateway in that network' }),
  nat: z.boolean().optional().meta({
    description:
      'true when absent. With false, VMs keep their IPv4 addresses and take connections from outside; route their subnets to `address`',
  }),
  ipv6: UplinkIpv6.optional().meta({ description: 'routed in both directions, without NAT' }),
})
export type RouterUplink = z.infer<typeof RouterUplink>

/** An external address that belongs to one VM, in both directions. */
export const FloatingIp = z.strictObject({
  id: Id,
  address: Address,
  vmId: Target.nullable(),
  targetAddress: Address.optional().meta({
    description: 'instead of `vmId`: an address that adapters declare, such as a virtual address of keepalived',
  }),
})

/** A port or a range of ports of the router's external address that leads to a VM. */
export const PortForward = z.strictObject({
  id: Id,
  protocol: Protocol,
  port: Port,
  lastPort: Port.optional().meta({
    description: 'forwards the range from `port` to this one, each to the same port of the VM',
  }),
  vmId: Target,
  targetPort: Port,
})
export type PortForward = z.infer<typeof PortForward>

export const StaticRoute = z.strictObject({
  id: Id,
  destination: Destination,
  nextHop: Address.meta({ description: "a VM in one of the router's networks, or an address in the uplink's subnet" }),
})

export const BackendCheck = z.discriminatedUnion('type', [
  z.strictObject({ type: z.literal('port') }).meta({ description: 'TCP: it connects. UDP: the port is not closed' }),
  z
    .strictObject({
      type: z.literal('http'),
      path: z
        .string()
        .trim()
        .max(200)
        .regex(/^\/[!-~]*$/, 'enter a path such as /health'),
    })
    .meta({ description: 'GET returns a status from 200 to 399' }),
  z.strictObject({ type: z.literal('none') }).meta({ description: 'the VM is running' }),
])
export type BackendCheck = z.infer<typeof BackendCheck>

/** Distributes the connections to one address and port among VMs. */
export const LoadBalancer = z.strictObject({
  id: Id,
  name: Name,
  address: Address.meta({ description: "in the uplink's subnet, or in one of the router's networks" }),
  protocol: Protocol,
  port: Port,
  projectId: Id.optional().meta({ description: 'of its backends; the default project when absent' }),
  tags: TagsInput.meta({
    description: "VMs of that project in the router's networks with any of these tags are its backends",
  }),
  targetPort: Port,
  check: BackendCheck,
  sessionAffinity: z
    .boolean()
    .optional()
    .meta({ description: 'all connections from one address go to the same backend' }),
})
export type LoadBalancer = z.infer<typeof LoadBalancer>

export const RouterConfig = z.strictObject({
  description: Description,
  networkIds: z.array(Id).min(1, 'choose a network').max(MAX_NETWORKS).meta({ description: 'overlay networks' }),
  uplink: RouterUplink.nullable().meta({ description: 'without one, VMs reach other networks through their hosts' }),
  preferredHostId: Id.nullable().meta({ description: 'has the uplink whenever it can; null to choose automatically' }),
  floatingIps: z.array(FloatingIp),
  portForwards: z.array(PortForward),
  routes: z.array(StaticRoute),
  loadBalancers: z.array(LoadBalancer),
})
export type RouterConfig = z.infer<typeof RouterConfig>

export const LoadBalancerBackend = z.strictObject({
  loadBalancerId: Id,
  vmId: Id,
  vmName: Name,
  address: z.string(),
  healthy: z.boolean(),
})

/** An address that several adapters declare. The router delivers to the VM that has announced it last. */
export const RouterVirtualAddress = z.strictObject({
  address: z.string(),
  vmIds: z.array(Id),
  activeVmId: Id.nullable().meta({ description: 'null until one of the VMs announces it' }),
})

/** Connects overlay networks with each other, and with a physical network. */
export const Router = z.strictObject({
  id: Id,
  name: Name,
  config: RouterConfig,
  state: z.strictObject({
    status: z
      .enum(['active', 'starting', 'degraded', 'down'])
      .meta({ description: '`down`: no host carries its uplink' }),
    problem: z.string().nullable(),
    activeHostId: Id.nullable().meta({ description: 'the host that carries the traffic of the uplink' }),
    backends: z.array(LoadBalancerBackend),
    deletedVmIds: z.array(Id).optional().meta({
      description: 'named by floating IPs and forwards, which are only reserved until a restore brings the VM back',
    }),
    virtualAddresses: z.array(RouterVirtualAddress).optional().meta({ description: 'absent when there are none' }),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type Router = z.infer<typeof Router>

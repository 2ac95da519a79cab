import { z } from 'zod'
import { Description, Id, Name, Timestamp } from '../../../core/api/common.schema.ts'
import { isAddress, isUnicast } from '../../../core/lib/ip.ts'
import { FloatingIp, PortForward, Router, StaticRoute } from '../router.schema.ts'
import { DEFAULT_PORT, withPort } from './profile.rules.ts'

const MAX_SUBNETS = 32
const [Address, Subnet, Port] = [FloatingIp.shape.address, StaticRoute.shape.destination, PortForward.shape.port]

export const wireguardKey = (kind: string) =>
  z
    .string()
    .trim()
    .regex(/^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$/, `enter a WireGuard ${kind} key: 44 characters that end in "="`)

const isHostName = (host: string) => /[a-z]/i.test(host)

const endpoint = (isHost: (host: string) => boolean, message: string) =>
  z
    .string()
    .trim()
    .max(260)
    .refine(text => {
      const [, host, port = DEFAULT_PORT] = /^([\w.-]+)(?::(\d+))?$/.exec(text) ?? []
      return host !== undefined && isHost(host) && Port.safeParse(Number(port)).success
    }, message)

/** The device of a user, or the gateway of another site. */
export const VpnPeer = z.strictObject({
  id: Id,
  name: Name,
  publicKey: wireguardKey('public'),
  address: Address.meta({ description: "in the VPN's subnet; by default the first free one" }),
  subnets: z.array(Subnet).max(MAX_SUBNETS).meta({ description: 'the subnets of a site; none for a user' }),
  endpoint: endpoint(
    host => (isAddress(host) ? isUnicast(host) : isHostName(host)),
    'enter an IPv4 address or a host name, such as 198.51.100.7:51820',
  )
    .overwrite(text => withPort(text, DEFAULT_PORT))
    .nullable()
    .meta({ description: 'its IPv4 address or host name, and its UDP port; null to wait until it connects' }),
})
export type VpnPeer = z.infer<typeof VpnPeer>

export const VpnConfig = z.strictObject({
  description: Description,
  routerId: Id.meta({ description: 'a router with an uplink' }),
  port: Port.meta({ description: "a UDP port of the router's external address" }),
  subnet: Subnet.meta({ description: "for the addresses of peers; the first is the VPN's own" }),
  publicAddress: endpoint(
    host => isAddress(host) || isHostName(host),
    'enter a host name or an IPv4 address, such as vpn.example.com or 198.51.100.7:51820',
  )
    .nullable()
    .meta({ description: "what peers connect to, with an optional port; null for the router's external address" }),
  peers: z.array(VpnPeer),
})
export type VpnConfig = z.infer<typeof VpnConfig>

/** Connects users and other sites to the networks of a router, with WireGuard. */
export const Vpn = z.strictObject({
  id: Id,
  name: Name,
  config: VpnConfig,
  state: z.strictObject({
    status: z.enum(Router.shape.state.shape.status.options),
    problem: z.string().nullable(),
    publicKey: z.string().meta({ description: '`PublicKey` in the configuration of a peer' }),
    endpoint: z.string().meta({ description: '`Endpoint` in the configuration of a peer' }),
    allowedIps: z.array(z.string()).meta({ description: '`AllowedIPs` in the configuration of a peer' }),
    connections: z.array(
      z.strictObject({
        peerId: Id,
        connected: z.boolean(),
        lastHandshakeAt: Timestamp.nullable(),
        hasPresharedKey: z.boolean(),
      }),
    ),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type Vpn = z.infer<typeof Vpn>

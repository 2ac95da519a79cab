import { parseSubnet } from '../../../core/lib/ip.ts'
import { gatewayOf } from '../../nat.rules.ts'
import { addressAt } from '../../overlay/overlay.rules.ts'
import type { Row } from '../../overlay/ovsdb.plan.ts'
import { inboundAcl, PRIORITY, route, setOf, switchPort } from '../../overlay/rows.render.ts'
import { macOf, TRANSIT, transitAddress, vpnPortOf } from '../devices.rules.ts'
import { type PlannedRouter, subnetsOf } from '../routing.plan.ts'
import { presharedKeysOf } from './preshared.rules.ts'
import { KEEPALIVE_SECONDS, VPN_MTU } from './profile.rules.ts'
import type { StoredVpn } from './vpn.kind.ts'
import { tunnelledBy } from './vpn.plan.ts'

/** Of encrypted packets. */
const MARK = 1
/** WireGuard takes zeros for no preshared key. Without the line, `wg syncconf` would keep a former one. */
const NO_KEY = `${'A'.repeat(43)}=`

/** The VPN's port on the transit switch, and the routes to it. Peers reach VMs, but not the uplink, hosts or the router. */
export function vpnRows(router: PlannedRouter, isHere: (hostId: string) => boolean): Row[] {
  const { id, vpn, uplink, networks } = router
  const [name, address] = [vpnPortOf(id), transitAddress(TRANSIT.vpn)]
  const routes = tunnelledBy(vpn).map(subnet => route(id, subnet, address))
  if (vpn === undefined || uplink?.hostId === undefined) return routes
  const [place, key] = [`${macOf(id, 'vpn')} ${address}`, { 'requested-tnl-key': String(TRANSIT.vpn) }]
  if (!isHere(uplink.hostId))
    return [...routes, switchPort(`${name}-remote`, 'remote', place, { ...key, 'requested-chassis': uplink.hostId })]
  const decrypted = `inport == "${name}" && outport == "${id}-transit"`
  const infrastructure = networks.flatMap(({ config }) => [addressAt(config.subnet, 0), gatewayOf(config)])
  return [
    ...routes,
    switchPort(name, '', place, key),
    inboundAcl(name, PRIORITY.refused, `${decrypted} && ip4.dst == ${setOf(infrastructure)}`, 'drop'),
    inboundAcl(name, PRIORITY.open, `${decrypted} && ip4.dst == ${setOf(subnetsOf(router))}`, 'allow'),
    inboundAcl(name, PRIORITY.closed, `${decrypted} && ip4`, 'drop'),
  ]
}

/** For `wg syncconf`. It has only validated keys, addresses and numbers. */
export function renderTunnel({ keys, port, peers }: StoredVpn['config']): string {
  const preshared = presharedKeysOf(keys)
  return [
    '[Interface]',
    `PrivateKey = ${keys.privateKey}`,
    `ListenPort = ${port}`,
    `FwMark = ${MARK}`,
    ...peers.flatMap(({ publicKey, address, subnets, endpoint }) => [
      '[Peer]',
      `PublicKey = ${publicKey}`,
      `PresharedKey = ${preshared.get(publicKey) ?? NO_KEY}`,
      `AllowedIPs = ${[`${address}/32`, ...subnets].join(', ')}`,
      `PersistentKeepalive = ${subnets.length > 0 || endpoint !== null ? KEEPALIVE_SECONDS : 'off'}`,
      ...(endpoint === null ? [] : [`Endpoint = ${endpoint}`]),
    ]),
    '',
  ].join('\n')
}

/** For limiquantix-vpn@.service. */
export const renderEnvironment = ({ routerId, subnet }: StoredVpn['config']): string =>
  [
    `MAC=${macOf(routerId, 'vpn')}`,
    `TRANSIT_ADDRESS=${transitAddress(TRANSIT.vpn)}/24`,
    `TUNNEL_ADDRESS=${gatewayOf({ subnet })}/${parseSubnet(subnet).prefix}`,
    `ROUTER=${transitAddress(TRANSIT.router)}`,
    `GATEWAY=${transitAddress(TRANSIT.gateway)}`,
    `MTU=${VPN_MTU}`,
    `MARK=${MARK}`,
    '',
  ].join('\n')

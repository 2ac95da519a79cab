import { tunnelKeyOf } from '../overlay.rules.ts'
import type { Row } from '../ovsdb.plan.ts'
import { adapterPort, broadcastRows, type Place } from '../ports.render.ts'
import { switchWith } from '../rows.render.ts'
import type { Layer2Network } from './layer2.rules.ts'

const MAC_AGEING_SECONDS = '300'

/** With `unknown` and without port security, each host learns further MAC addresses, also those behind remote ports. */
export function renderLayer2(network: Layer2Network, place: Place): Row[] {
  const adapters = network.ports.map(port =>
    adapterPort(port, port.number, place, { addresses: [port.mac, 'unknown'], port_security: [], dhcpv4_options: [] }),
  )
  const rows = [...adapters, ...broadcastRows(network, place, ['unknown'])]
  const options = {
    'requested-tnl-key': String(tunnelKeyOf(network.id)),
    'vlan-passthru': 'true',
    fdb_age_threshold: MAC_AGEING_SECONDS,
  }
  return [switchWith(network.id, rows, { other_config: { map: options } }), ...rows]
}

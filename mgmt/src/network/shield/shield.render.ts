import { BRIDGE_PREFIX } from '../network.rules.ts'
import { chain, REFUSE, table } from '../nft.render.ts'
import { MESH, TUNNEL_PORT } from '../overlay/overlay.rules.ts'

/** Rules that apply regardless of which networks exist. */
export const SHIELD_TABLE = 'limiquantix_guard'

/** IPv4 addresses of servers that trust this host's address, which guests behind NAT share. */
export interface Infrastructure {
  readonly members: readonly string[]
  readonly storage: readonly string[]
}

/** As input for `nft -f -`. The addresses were validated. */
export function renderShield({ members, storage }: Infrastructure): string {
  const toAny = (addresses: readonly string[], rest: string) =>
    addresses.length === 0 ? [] : [`iifname "${BRIDGE_PREFIX}*" ip daddr { ${addresses.join(', ')} } ${rest}`]
  return table(SHIELD_TABLE, [
    // The kernel takes Geneve packets from anyone, and sends them by the default route while there is no mesh.
    chain('input', 'type filter hook input priority filter; policy accept;', [
      `udp dport ${TUNNEL_PORT} iifname != "${MESH}" drop`,
    ]),
    chain('output', 'type filter hook output priority filter; policy accept;', [
      `udp dport ${TUNNEL_PORT} oifname != "${MESH}" drop`,
    ]),
    chain('forward', 'type filter hook forward priority filter; policy accept;', [
      ...toAny(members, REFUSE),
      // At small sites, the file server is often the DNS server too.
      ...toAny(storage, 'meta l4proto { tcp, udp } th dport 53 accept'),
      ...toAny(storage, REFUSE),
    ]),
  ])
}

export const UPLINK_PRIORITY = 'priority=100,'

/**
 * OpenFlow rules for the uplink's bridge. An access port accepts a priority tag (VLAN ID 0) and removes it, which would
 * uncover a second tag of the guest's choice. So the tag is removed first, and the frame is judged by what remains.
 * Open vSwitch parses one tag, or two once ovn-controller has raised its `vlan-limit`; a further one shows as the EtherType.
 */
export const UPLINK_FLOWS = [
  `${UPLINK_PRIORITY}vlan_tci=0x1000/0x1fff,actions=strip_vlan,resubmit(,0)`,
  ...['0x8100', '0x88a8'].map(tag => `${UPLINK_PRIORITY}vlan_tci=0/0x1000,dl_type=${tag},actions=drop`),
]

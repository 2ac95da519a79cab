/** Packet sizes in overlay networks. Pure. */

export const ETHERNET_MTU = 1500
const JUMBO_MTU = 9000
/** IPv6, UDP, and WireGuard's header and checksum. */
const ENCRYPTION = 80
/** IPv6, UDP, Geneve with OVN's option, and the Ethernet header of the guest. */
const TUNNEL = 78
/** Guests in a layer-2 overlay can add one to a packet of full size. */
const VLAN_TAG = 4
export const OVERHEAD = ENCRYPTION + TUNNEL

/** The default, which fits ordinary Ethernet. */
export const GUEST_MTU = ETHERNET_MTU - OVERHEAD
/** IPv6 and the VPN need the minimum. */
export const MTU_RANGE = { min: 1280, max: JUMBO_MTU - OVERHEAD }

type Sized = { readonly mtu?: number | undefined }

export const mtuOf = ({ mtu = GUEST_MTU }: Sized): number => mtu

/** The default is omitted, so that equal adapters compare as equal. */
export const customMtu = (sized: Sized) => (mtuOf(sized) === GUEST_MTU ? {} : { mtu: mtuOf(sized) })

/** WireGuard fragments what the physical network cannot carry, whereas Geneve would drop it. */
export const meshMtu = (networks: readonly { config: Sized }[], layer2: typeof networks = []): number =>
  Math.max(
    GUEST_MTU,
    ...networks.map(({ config }) => mtuOf(config)),
    ...layer2.map(({ config }) => mtuOf(config) + VLAN_TAG),
  ) + TUNNEL

/** Jumbo frames stay inside. */
export const gatewayMtu = (networks: readonly { config: Sized }[]): number =>
  Math.min(ETHERNET_MTU, ...networks.map(({ config }) => mtuOf(config)))

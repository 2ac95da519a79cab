import type { Scene } from '../scene.rules.ts'

/** How guests share the kernel's table of tracked connections with each other, and with their host. Pure. */

export interface TableUse {
  readonly count: number
  readonly max: number
}

/** `tight`: only guests with few connections can open more. `full`: the rest is for the host. */
export type Pressure = 'normal' | 'tight' | 'full'

export interface Shares {
  readonly pressure: Pressure
  /** What one network adapter or router can have. */
  readonly share: number
  /** What it can have under pressure. All of them together fit into a sixteenth of the table. */
  readonly smallShare: number
}

const PARTS = 8
/** As parts of the table. Pressure ends later than it begins, so that the limits do not flap. */
const BEGINS = { tight: 0.7, full: 0.85 }
const ENDS = { tight: 0.6, full: 0.8 }

export const shareOf = ({ max }: TableUse): number => Math.max(1, Math.floor(max / PARTS))

export function sharesOf(use: TableUse, adapters: number, before: Pressure): Shares {
  const used = use.count / use.max
  const isFull = used >= (before === 'full' ? ENDS : BEGINS).full
  const isTight = used >= (before === 'normal' ? BEGINS : ENDS).tight
  // In steps, because a new limit counts from zero.
  const sharers = 2 ** Math.ceil(Math.log2(Math.max(1, adapters)))
  return {
    pressure: isFull ? 'full' : isTight ? 'tight' : 'normal',
    share: shareOf(use),
    smallShare: Math.max(1, Math.floor(shareOf(use) / 2 / sharers)),
  }
}

/** For each zone of Open vSwitch, where 0 would mean no limit. */
export const zoneLimitOf = ({ pressure, share, smallShare }: Shares): number =>
  ({ normal: share, tight: smallShare, full: 1 })[pressure]

/** The guests whose connections through the host are counted on their own. */
export interface Senders {
  readonly natBridges: readonly string[]
  /** In NAT networks, where a guest can choose its IP address. */
  readonly macs: readonly string[]
  /** In overlay networks, where a router replaces the MAC address. */
  readonly addresses: readonly string[]
}

export function sendersOf({ networks, ports, adapters }: Scene): Senders {
  const natBridges = networks.flatMap(({ bridge, config }) => (config.type === 'nat' ? bridge : []))
  const overlayIds = new Set(networks.flatMap(({ id, config }) => (config.type === 'overlay' ? id : [])))
  const plugged = new Set(ports.map(({ mac }) => mac))
  return {
    natBridges,
    macs: ports.flatMap(({ bridge, mac }) => (natBridges.includes(bridge) ? mac : [])).sort(),
    addresses: adapters.flatMap(({ networkId, mac, leased }) =>
      overlayIds.has(networkId) && plugged.has(mac) ? leased.slice(0, 1) : [],
    ),
  }
}

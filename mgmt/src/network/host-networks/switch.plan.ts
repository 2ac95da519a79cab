import { isHostPort, isUplinkBridge } from './devices.rules.ts'
import { STANDARD_MTU } from './host-network.rules.ts'
import type { UplinkBondMode } from './host-network.schema.ts'
import type { BridgeLayout, Layout, PortLayout } from './layout.plan.ts'

/** The commands of ovs-vsctl(8) that give a switch its layout. What is right already is not touched. Pure. */

/** Marks the physical interfaces of further uplinks. The script of the management uplink looks for it too. */
export const UPLINK_MARK = 'limiquantix-host-uplink'
/** Set by that script. */
export const MANAGEMENT_MARK = 'limiquantix-uplink'

export interface SwitchInterface {
  name: string
  mtuRequest: number | null
  externalIds: Readonly<Record<string, string>>
}

export interface SwitchPort {
  name: string
  bridge: string
  tag: number | null
  bondMode: string | null
  otherConfig: Readonly<Record<string, string>>
  interfaces: readonly SwitchInterface[]
}

type Command = string[]

export interface SwitchPlan {
  /** A transaction before `changes`, which frees interfaces that move to another bridge. */
  removals: Command[]
  changes: Command[]
  /** Physical interfaces that no uplink uses any more. */
  released: string[]
}

export const OVS_BOND_MODES: Record<UplinkBondMode, string> = {
  'active-backup': 'active-backup',
  '802.3ad': 'balance-tcp',
  'balance-slb': 'balance-slb',
}

export const isMarked = (port: SwitchPort, mark: string): boolean =>
  port.interfaces.some(({ externalIds }) => externalIds[mark] === 'true')

const namesOf = ({ interfaces }: SwitchPort) => interfaces.map(({ name }) => name)

function mtuCommands(name: string, mtu: number, ports: readonly SwitchPort[]): Command[] {
  const current = ports.flatMap(({ interfaces }) => interfaces).find(each => each.name === name)
  return current?.mtuRequest === mtu ? [] : [['set', 'Interface', name, `mtu_request=${mtu}`]]
}

/** A switch that reboots can raise its ports minutes before it forwards. The last link of a bond does not wait. */
export const BOND_UP_DELAY_MS = 180_000

/** The script `uplink` gives the management bond the same settings. */
function bondCommands({ bond, bondMode, interfaces: [first] }: BridgeLayout, current?: SwitchPort): Command[] {
  const mode = OVS_BOND_MODES[bondMode]
  const others = {
    // A switch that does not speak LACP gets one link at a time.
    'lacp-fallback-ab': 'true',
    // At the slow rate, a silent link is kept for 90 seconds, long after fencing.
    'lacp-time': 'fast',
    'bond-primary': first,
  }
  const settings = Object.entries(others)
  if (current?.bondMode === mode && settings.every(([key, value]) => current.otherConfig[key] === value)) return []
  const links =
    bondMode === '802.3ad' ? ['lacp=active', 'bond_updelay=0'] : ['lacp=off', `bond_updelay=${BOND_UP_DELAY_MS}`]
  return [
    [
      'set',
      'Port',
      bond,
      `bond_mode=${mode}`,
      ...links,
      ...settings.map(([key, value]) => `other_config:${key}=${value}`),
    ],
  ]
}

function bridgeCommands(bridge: BridgeLayout, ports: readonly SwitchPort[]): Command[] {
  const { name, bond, interfaces } = bridge
  const link = ports.find(port => port.bridge === name && isMarked(port, UPLINK_MARK))
  const isBond = interfaces.length > 1
  const plug = [
    isBond ? ['add-bond', name, bond, ...interfaces] : ['add-port', name, ...interfaces],
    ...interfaces.map(each => ['set', 'Interface', each, `external_ids:${UPLINK_MARK}=true`]),
  ]
  return [
    ...(ports.some(port => port.name === name) ? [] : [['add-br', name]]),
    ...mtuCommands(name, bridge.mtu, ports),
    ...(link === undefined && interfaces.length > 0 ? plug : []),
    ...(isBond ? bondCommands(bridge, link) : []),
    ...interfaces.flatMap(each => mtuCommands(each, bridge.interfaceMtu, ports)),
  ]
}

function portCommands({ name, mac, vlan, mtu }: PortLayout, bridge: string, ports: readonly SwitchPort[]): Command[] {
  const current = ports.find(port => port.name === name)
  const create = [
    ['add-port', bridge, name],
    ['set', 'Interface', name, 'type=internal', `mac="${mac}"`],
  ]
  // A port without a tag would be a trunk of all VLANs.
  const tag = vlan ?? 0
  return [
    ...(current === undefined ? create : []),
    ...(current?.tag === tag ? [] : [['set', 'Port', name, `tag=${tag}`]]),
    ...mtuCommands(name, mtu, ports),
  ]
}

/** The port of a bridge follows the MTU of its interfaces, unless it has its own. Management and VMs keep the standard. */
function managementCommands(mtu: number, bridge: string, ports: readonly SwitchPort[]): Command[] {
  const interfaces = ports.filter(port => port.bridge === bridge && isMarked(port, MANAGEMENT_MARK)).flatMap(namesOf)
  const links = interfaces.flatMap(name => mtuCommands(name, mtu, ports))
  if (mtu > STANDARD_MTU) return [...mtuCommands(bridge, STANDARD_MTU, ports), ...links]
  const isRaised = (ports.find(({ name }) => name === bridge)?.interfaces[0]?.mtuRequest ?? null) !== null
  return isRaised ? [...links, ['clear', 'Interface', bridge, 'mtu_request']] : []
}

export function planSwitch(layout: Layout, ports: readonly SwitchPort[], managementBridge: string): SwitchPlan {
  const bridgeNamed = (name: string) => layout.bridges.find(bridge => bridge.name === name)
  const bridgeOf = (port: PortLayout) => port.bridge ?? managementBridge
  const isOnOldBridge = ({ bridge }: SwitchPort) => isUplinkBridge(bridge) && bridgeNamed(bridge) === undefined
  const isOutdated = (port: SwitchPort) => {
    if (isHostPort(port.name))
      return !layout.ports.some(each => each.name === port.name && bridgeOf(each) === port.bridge)
    if (!isMarked(port, UPLINK_MARK)) return false
    return namesOf(port).toSorted().join() !== bridgeNamed(port.bridge)?.interfaces.toSorted().join()
  }
  const oldBridges = new Set(ports.filter(isOnOldBridge).map(({ bridge }) => bridge))
  const outdated = ports.filter(port => !isOnOldBridge(port) && isOutdated(port))
  const kept = ports.filter(port => !isOnOldBridge(port) && !isOutdated(port))
  const used = layout.bridges.flatMap(({ interfaces }) => interfaces)
  return {
    removals: [
      ...outdated.map(({ bridge, name }) => ['del-port', bridge, name]),
      ...[...oldBridges].map(bridge => ['del-br', bridge]),
    ],
    changes: [
      ...managementCommands(layout.managementMtu, managementBridge, kept),
      ...layout.bridges.flatMap(bridge => bridgeCommands(bridge, kept)),
      ...layout.ports.flatMap(port => portCommands(port, bridgeOf(port), kept)),
    ],
    released: ports
      .filter(port => isMarked(port, UPLINK_MARK))
      .flatMap(namesOf)
      .filter(name => !used.includes(name)),
  }
}

import { INTEGRATION_BRIDGE } from '../../overlay/overlay.rules.ts'
import { allowsMacSpoofing, type Scene, type SceneAdapter, type SwitchPort } from '../scene.rules.ts'
import { isSameSegment, type Owned, ownedAddresses, type Segment, segmentOf } from './owners.rules.ts'

/** What each guest on this host may send. Pure. */

export interface GuestPort extends Pick<SwitchPort, 'bridge' | 'number' | 'mac'> {
  readonly vmId: string
  readonly projectId: string
  /** Undefined for one that was removed, and that its guest has not released. */
  readonly adapterId: string | undefined
  readonly segment: Segment
  /** Whether it can use no MAC address but its own. */
  readonly isBound: boolean
  /** Whether OVN binds it too, so that no exception helps. */
  readonly isBoundByOvn: boolean
  readonly mayAdvertise: boolean
}

export interface BridgePlan {
  readonly ports: readonly GuestPort[]
  /** Those that at least one of the ports must not use. */
  readonly owned: readonly Owned[]
  /** Also those that need no rule, for explanations. */
  readonly known: readonly Owned[]
}

/** The ports of VMs that other tools have created are left alone. */
function guestPort(scene: Scene, { vmId, ...port }: SwitchPort, withItsMac: readonly SceneAdapter[]): GuestPort[] {
  const adapter = withItsMac.find(each => each.vmId === (vmId ?? each.vmId))
  const ownVmId = adapter?.vmId ?? vmId ?? ''
  const vm = scene.vms.get(ownVmId)
  const network = scene.networks.find(({ id }) => id === adapter?.networkId)
  const isInOvn = port.bridge === INTEGRATION_BRIDGE
  // A running VM may still be plugged into its former network, so only OVN's ports go by the record.
  const segment = isInOvn ? network && segmentOf(network) : { switch: port.bridge, vlan: port.vlan }
  if (vm === undefined || segment === undefined) return []
  const type = isInOvn ? network?.config.type : undefined
  const isExempt = adapter !== undefined && allowsMacSpoofing(scene, adapter)
  const isBoundByOvn = isInOvn && type !== 'layer2'
  return [
    {
      bridge: port.bridge,
      number: port.number,
      mac: port.mac,
      vmId: ownVmId,
      projectId: vm.projectId,
      adapterId: adapter?.id,
      segment,
      isBound: isBoundByOvn || (type !== 'layer2' && !isExempt),
      isBoundByOvn,
      mayAdvertise: type !== 'overlay' || isExempt,
    },
  ]
}

export const isForeignTo = (port: GuestPort, owned: Owned): boolean =>
  isSameSegment(port.segment, owned) && !owned.projectIds.includes(port.projectId)

/** By bridge. */
export function planPorts(scene: Scene): Map<string, BridgePlan> {
  const byMac = Map.groupBy(scene.adapters, ({ mac }) => mac)
  const guests = scene.ports.flatMap(port => guestPort(scene, port, byMac.get(port.mac) ?? []))
  const all = guests.length === 0 ? [] : ownedAddresses(scene)
  const plans = [...Map.groupBy(guests, ({ bridge }) => bridge)].map(([bridge, ports]) => {
    const macs = new Set(ports.map(({ mac }) => mac))
    const kindOf = ({ segment, projectId, isBound }: GuestPort) => [segment.switch, segment.vlan, projectId, isBound]
    const kinds = [...new Map(ports.map(port => [kindOf(port).join(), port])).values()]
    // A cluster has thousands of MAC addresses, which a bound port cannot use anyway.
    const owned = all.filter(each =>
      kinds.some(port => isForeignTo(port, each) && (!each.isMac || !port.isBound || macs.has(each.address))),
    )
    return [bridge, { ports: ports.toSorted((a, b) => a.number - b.number), owned, known: all }] as const
  })
  return new Map(plans)
}

import { invalidField } from '../../core/api/invalid-field.ts'
import type { NetworkCreate } from '../../network/network.schema.ts'
import { ALL, isSameVlans, parseTrunk, parseVlan, type Vlans } from '../../network/vlan.rules.ts'
import { nameFrom } from '../../vms/import/name.rules.ts'
import type { InventoryNetwork } from '../inventory.schema.ts'
import {
  choicesByRef,
  chosenFrom,
  countVms,
  isSameName,
  type MappingInput,
  type Named,
  optionsOf,
  type Site,
  usableName,
  withId,
} from './mapping.rules.ts'
import type { VmwareMapping } from './mapping.schema.ts'

export interface PortGroupPlan {
  item: VmwareMapping['portGroups'][number]
  vlans: string
  /** The network to create, if the choice is `create`. */
  missing?: NetworkCreate | undefined
}

type Decision = Pick<PortGroupPlan['item'], 'choice' | 'target'> & Pick<PortGroupPlan, 'missing'> & { note?: string }

function vlansOf({ kind, vlan, trunk }: InventoryNetwork): Vlans | undefined {
  if (kind === 'nsx' || (vlan === null && trunk.length === 0)) return undefined
  const list = trunk.map(({ from, to }) => `${from}-${to}`).join()
  // VLAN 4095 of a standard switch passes untagged traffic too.
  const parsed = list === '' ? parseVlan(vlan) : parseTrunk(kind === 'standard' ? ALL : list)
  return 'problem' in parsed ? undefined : parsed
}

function describeVlans(network: InventoryNetwork): string {
  const vlans = vlansOf(network)
  if (vlans === undefined) return network.kind === 'nsx' ? 'NSX segment' : 'Private or unknown VLAN'
  if (vlans.trunk !== undefined) return `Trunk (${vlans.trunk})`
  return vlans.vlan === null ? 'Untagged' : `VLAN ${vlans.vlan}`
}

const existing = ({ id, name }: Named): Decision => ({ choice: id, target: name })
const undecided = (note: string): Decision => ({ choice: null, target: null, note })
const LEFT_OUT: Decision = { choice: 'none', target: null, note: 'Its network adapters are not imported.' }

/** The network for each port group that VMs use: the chosen one, the mapped one, or one of the same VLAN. */
export function planPortGroups(input: MappingInput): PortGroupPlan[] {
  const { inventory, stored, choices, site } = input
  const { uplink } = optionsOf(input)
  const counts = countVms(inventory.vms, vm => vm.nics.map(nic => nic.networkRef))
  const vmsIn = ({ ref }: InventoryNetwork) => counts.get(ref) ?? 0
  const used = inventory.networks.filter(vmsIn).sort((a, b) => vmsIn(b) - vmsIn(a))
  const chosen = choicesByRef(used, choices.portGroups, 'portGroups', 'port group')
  const byVlans = Map.groupBy(used, describeVlans)
  const byName = new Map(site.networks.map(network => [network.name.toLowerCase(), network]))
  const planned = new Set<string>()

  const carries = ({ config }: Site['networks'][number], vlans: Vlans) =>
    config.type === 'bridged' && isSameVlans(config, vlans) && (config.uplink ?? null) === uplink

  /** An earlier attempt may have created it. */
  const ofItsOwn = (network: InventoryNetwork, vlans: Vlans): Decision => {
    const name = usableName(nameFrom(network.name), 63, candidate => {
      const owner = byName.get(candidate.toLowerCase())
      return owner === undefined ? !planned.has(candidate.toLowerCase()) : carries(owner, vlans)
    })
    const created = byName.get(name.toLowerCase())
    if (created !== undefined) return existing(created)
    planned.add(name.toLowerCase())
    const description = `The port group "${network.name.slice(0, 200)}" of VMware`
    const config = { type: 'bridged' as const, description, ...vlans, ...(uplink && { uplink }) }
    return { choice: 'create', target: name, missing: { name, config } }
  }

  const asChosen = (network: InventoryNetwork, choice: string): Decision => {
    if (choice === 'none') return LEFT_OUT
    if (choice !== 'create') return existing(chosenFrom(site.networks, choice, 'portGroups', 'network'))
    const vlans = vlansOf(network)
    if (vlans !== undefined) return ofItsOwn(network, vlans)
    throw invalidField('portGroups', `"${network.name}" has no ordinary VLAN. Create a network, and choose that.`)
  }

  const proposed = (network: InventoryNetwork): Decision => {
    const vlans = vlansOf(network)
    if (network.kind === 'nsx') return undecided('Choose a network. The firewall rules of NSX are not imported.')
    if (vlans === undefined) return undecided('Choose a network.')
    const [busiest = network] = byVlans.get(describeVlans(network)) ?? []
    const joins = `It is on another switch than "${busiest.name}", but on one uplink the two become one network.`
    const isOnOtherSwitch = busiest.switchName !== network.switchName
    // An untagged port group on a switch of its own is often a DMZ, or has no uplink at all.
    if (isOnOtherSwitch && vlans.vlan === null) return undecided(`Choose a network. ${joins}`)
    const suitable = site.networks.filter(each => carries(each, vlans))
    const match = suitable.find(({ name }) => isSameName(name, nameFrom(network.name))) ?? suitable[0]
    return { ...(match ? existing(match) : ofItsOwn(network, vlans)), ...(isOnOtherSwitch && { note: joins }) }
  }

  const asMapped = (network: InventoryNetwork): Decision | undefined => {
    const entry = withId(stored.portGroups, network.ref)
    if (entry === undefined) return undefined
    if (entry.networkId === null) return LEFT_OUT
    const target = withId(site.networks, entry.networkId)
    if (target === undefined) return undecided('Its network was deleted. Choose another one.')
    if (entry.vlans === describeVlans(network)) return existing(target)
    return undecided(`It was mapped to "${target.name}" as ${entry.vlans}, and has changed since. Choose again.`)
  }

  return used.map(network => {
    const wanted = chosen.get(network.ref)
    const mapped = asMapped(network)
    const decision = wanted === undefined ? (mapped ?? proposed(network)) : asChosen(network, wanted)
    const { choice, target, note = null, missing } = decision
    const { ref, name, switchName } = network
    const vlans = describeVlans(network)
    const status = choice === null ? 'undecided' : decision === mapped ? 'mapped' : 'proposed'
    const detail = switchName ? `${vlans} on ${switchName}` : vlans
    const canCreate = vlansOf(network) !== undefined
    return { item: { ref, name, detail, vms: vmsIn(network), status, choice, target, note, canCreate }, vlans, missing }
  })
}

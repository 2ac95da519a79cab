import { z } from 'zod'
import type { RestoreChoice } from '../../core/restore/restore.schema.ts'
import { addressOf, interfacesOf, named } from './host-network.rules.ts'
import {
  type HostNetwork,
  HostNetworkConfig,
  type HostNetworkOverview,
  PhysicalInterface,
  type Uplink,
} from './host-network.schema.ts'

/** Translates the uplinks and host networks of a settings report to the hosts and interfaces of this installation. */

export const SavedOverview = z.object({
  config: HostNetworkConfig,
  hosts: z.array(
    z.object({ hostId: z.string(), state: z.object({ interfaces: z.array(PhysicalInterface) }).nullable() }),
  ),
})
export type SavedOverview = z.infer<typeof SavedOverview>

type Host = HostNetworkOverview['hosts'][number]

/** A host of this installation, and the host of the report whose place it takes. */
export interface Successor {
  host: Host
  formerId: string
}

/** The option that leaves an interface out. No interface can have this name. */
const NONE = '-'

/** One interface that a host had in an uplink. */
export interface Slot {
  hostId: string
  choice: RestoreChoice
}

/** The interfaces that an uplink lacks here. The same MAC address, or else the same name, makes one the default. */
export function slotsOf(uplink: Uplink, saved: SavedOverview, here: HostNetworkConfig, successors: Successor[]) {
  const existing = named(here.uplinks, uplink.name)
  return successors.flatMap(({ host: { hostId, hostName, state }, formerId }): Slot[] => {
    if (state === null || (existing && interfacesOf(existing, hostId).length > 0)) return []
    const used = [...state.management.interfaces, ...here.uplinks.flatMap(each => interfacesOf(each, hostId))]
    const free = state.interfaces.filter(({ name }) => !used.includes(name))
    const options = free.map(({ name, mac, up }) => ({
      value: name,
      label: `${name} (${mac}${up ? '' : ', no link'})`,
    }))
    const former = saved.hosts.find(host => host.hostId === formerId)?.state?.interfaces ?? []
    const hasMovedHere = (mac: string) => former.some(each => each.mac === mac)
    return interfacesOf(uplink, formerId).map(name => {
      const mac = former.find(each => each.name === name)?.mac
      const same =
        free.find(each => each.mac === mac) ?? free.find(each => each.name === name && !hasMovedHere(each.mac))
      const choice = {
        name: `${hostId}/${name}`,
        label: `Network interface of ${hostName} in place of ${name}`,
        options: [...options, { value: NONE, label: 'None' }],
        default: same?.name ?? null,
      }
      return { hostId, choice }
    })
  })
}

/** The addresses that a host network lacks here. One that another host has is not assigned twice. */
export function addressesOf(network: HostNetwork, here: HostNetworkConfig, successors: Successor[]) {
  const existing = named(here.networks, network.name)
  if (existing !== undefined && existing.subnet !== network.subnet) return []
  return successors.flatMap(({ host: { hostId }, formerId }) => {
    const address = addressOf(network, formerId)
    const isTaken = existing?.hosts.some(each => each.hostId === hostId || each.address === address)
    return address === undefined || isTaken ? [] : [{ hostId, address }]
  })
}

/** Adds an item, or only its hosts if one of that name exists. */
function merged<T extends { name: string; hosts: unknown[] }>(items: readonly T[], added: T): T[] {
  const existing = named(items, added.name)
  if (existing === undefined) return [...items, added]
  return items.map(item => (item === existing ? { ...item, hosts: [...item.hosts, ...added.hosts] } : item))
}

export function withUplink(
  config: HostNetworkConfig,
  uplink: Uplink,
  slots: readonly Slot[],
  chosen: (choice: string) => string | undefined,
): HostNetworkConfig {
  const hosts = [...Map.groupBy(slots, ({ hostId }) => hostId)].flatMap(([hostId, own]) => {
    const interfaces = own.map(({ choice }) => chosen(choice.name) ?? NONE).filter(name => name !== NONE)
    return interfaces.length === 0 ? [] : [{ hostId, interfaces }]
  })
  return { ...config, uplinks: merged(config.uplinks, { ...uplink, hosts }) }
}

/** A host without an interface in the uplink of the network gets no address. */
export function withNetwork(config: HostNetworkConfig, network: HostNetwork): HostNetworkConfig {
  const uplink = named(config.uplinks, (named(config.networks, network.name) ?? network).uplink)
  const hosts = network.hosts.filter(({ hostId }) => uplink === undefined || interfacesOf(uplink, hostId).length > 0)
  return { ...config, networks: merged(config.networks, { ...network, hosts }) }
}

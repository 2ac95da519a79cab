import type { Inventory, InventoryNetwork, InventoryResourcePool, InventoryRule } from '../inventory.schema.ts'
import { type DataObject, unescaped } from './data-object.ts'

/** What surrounds the VMs. Lists of a type include its subtypes: a vApp is a resource pool. */
export const ESTATE_PROPERTIES = {
  Folder: ['name', 'parent'],
  Datacenter: ['name', 'parent'],
  HostSystem: ['name', 'summary.hardware.cpuMhz', 'config.network.portgroup'],
  ClusterComputeResource: ['configurationEx'],
  ResourcePool: ['name', 'parent', 'config'],
  Datastore: ['name', 'parent', 'summary.type'],
  DistributedVirtualSwitch: ['name'],
  DistributedVirtualPortgroup: ['name', 'config', 'tag'],
  OpaqueNetwork: ['summary'],
}

/** Those objects, by their IDs. */
export type Estate = ReadonlyMap<string, DataObject>

const ALL_VLANS = 4095
const nameOf = (object: DataObject | undefined) => unescaped(object?.text('name') ?? '')
const isPool = ({ refType }: DataObject) => refType === 'ResourcePool' || refType === 'VirtualApp'

/** An object and its parents, from the top. */
export function pathTo(estate: Estate, id: string): DataObject[] {
  const path: DataObject[] = []
  for (let at = estate.get(id); at !== undefined && !path.includes(at); at = estate.get(at.text('parent')))
    path.unshift(at)
  return path
}

/** Null for the root resource pool of a cluster or a host. */
export function poolRefOf(estate: Estate, id: string): string | null {
  const pool = estate.get(id)
  return pool && isPool(pool.get('parent')) ? id : null
}

/** From a `HostPortGroupSpec`. */
export function standardNetwork(spec: DataObject): InventoryNetwork {
  const [name, vlan] = [nameOf(spec), spec.number('vlanId') ?? 0]
  const tagging = vlan === ALL_VLANS ? { vlan: null, trunk: [{ from: 1, to: 4094 }] } : { vlan, trunk: [] }
  return { ref: `${name}/${vlan}`, name, kind: 'standard', switchName: spec.text('vswitchName'), ...tagging }
}

export const networkWithoutVlan = (kind: 'nsx' | 'unknown', ref: string, name: string): InventoryNetwork => ({
  ref,
  name,
  kind,
  switchName: null,
  vlan: null,
  trunk: [],
})

function distributedNetwork(estate: Estate, group: DataObject): InventoryNetwork {
  if (group.text('config.backingType') === 'nsx') return networkWithoutVlan('nsx', group.value, nameOf(group))
  const spec = group.get('config.defaultPortConfig.vlan')
  const ranges = /Trunk/.test(spec.type) ? spec.all('vlanId') : []
  return {
    ref: group.value,
    name: nameOf(group),
    kind: 'distributed',
    switchName: nameOf(estate.get(group.text('config.distributedVirtualSwitch'))) || null,
    vlan: spec.number('vlanId'),
    trunk: ranges
      .map(range => ({ from: range.number('start') || 1, to: range.number('end') ?? 0 }))
      .filter(({ to }) => to > 0),
  }
}

const isUplink = (group: DataObject) =>
  group.flag('config.uplink') || group.texts('tag.key').includes('SYSTEM/DVS.UPLINKPG')
const isForVmkernel = (group: DataObject) => group.texts('port.type').includes('host')

function poolOf(estate: Estate, pool: DataObject): InventoryResourcePool {
  const [cpu, memory] = [pool.get('config.cpuAllocation'), pool.get('config.memoryAllocation')]
  const limitOf = (allocation: DataObject) => (allocation.number('limit') === -1 ? null : allocation.number('limit'))
  return {
    ref: pool.value,
    name: nameOf(pool),
    parentRef: poolRefOf(estate, pool.text('parent')),
    cpuShares: cpu.number('shares.shares') || 4000,
    cpuReservationMhz: cpu.number('reservation') ?? 0,
    cpuLimitMhz: limitOf(cpu),
    memoryReservationMiB: memory.number('reservation') ?? 0,
    memoryLimitMiB: limitOf(memory),
  }
}

function kindOf(rule: DataObject): InventoryRule['kind'] {
  if (rule.type === 'ClusterAffinityRuleSpec') return 'together'
  if (rule.type === 'ClusterAntiAffinityRuleSpec') return 'apart'
  if (rule.text('affineHostGroupName')) return 'on-hosts'
  return rule.text('antiAffineHostGroupName') ? 'not-on-hosts' : 'other'
}

function rulesOf(cluster: DataObject): InventoryRule[] {
  const groups = new Map(cluster.all('configurationEx.group').map(group => [group.text('name'), group]))
  return cluster.all('configurationEx.rule').map(rule => ({
    ref: `${cluster.value}/${rule.text('key')}`,
    name: rule.text('name'),
    kind: kindOf(rule),
    isEnabled: rule.flag('enabled'),
    isMandatory: rule.flag('mandatory'),
    vmRefs: (groups.get(rule.text('vmGroupName') || rule.text('vmGroup')) ?? rule).texts('vm'),
    hostRefs: groups.get(rule.text('affineHostGroupName') || rule.text('antiAffineHostGroupName'))?.texts('host') ?? [],
  }))
}

export function describeEstate(estate: Estate): Omit<Inventory, 'product' | 'vms' | 'notChecked'> {
  const objects = [...estate.values()]
  const all = (type: keyof typeof ESTATE_PROPERTIES) => objects.filter(({ refType }) => refType === type)
  const networks = [
    ...all('HostSystem')
      .flatMap(host => host.all('config.network.portgroup'))
      .filter(group => !isForVmkernel(group))
      .map(group => standardNetwork(group.get('spec'))),
    ...all('DistributedVirtualPortgroup')
      .filter(group => !isUplink(group))
      .map(group => distributedNetwork(estate, group)),
    ...all('OpaqueNetwork').map(each =>
      networkWithoutVlan('nsx', each.text('summary.opaqueNetworkId'), nameOf(each.get('summary'))),
    ),
  ]
  return {
    hosts: all('HostSystem').map(host => ({
      ref: host.value,
      name: nameOf(host),
      cpuMhz: host.number('summary.hardware.cpuMhz'),
    })),
    networks: [...new Map(networks.map(network => [network.ref, network])).values()],
    datastores: all('Datastore').map(each => ({
      ref: each.value,
      name: nameOf(each),
      type: each.text('summary.type') || null,
    })),
    resourcePools: objects.filter(each => isPool(each) && isPool(each.get('parent'))).map(pool => poolOf(estate, pool)),
    rules: all('ClusterComputeResource').flatMap(rulesOf),
  }
}

import { expect, it } from 'vitest'
import type { InventoryNetwork } from '../inventory.schema.ts'
import { demoInventory } from '../sources/estate.sim.ts'
import { planMapping } from './mapping.plan.ts'
import { type MappingInput, NO_MAPPING, type Site } from './mapping.rules.ts'
import { mapVm } from './vm.plan.ts'
import { localVms } from './vm.rules.ts'

const inventory = demoInventory()
const web = inventory.vms[0] ?? expect.fail('no VM')
const network = { id: 'n', name: 'LAN', config: { type: 'bridged' as const, description: '', vlan: 10 } }
const site: Site = { hosts: [], networks: [network], pools: [], folders: [], resourcePools: [], affinityRules: [] }
const plan = (input: Partial<MappingInput>) =>
  planMapping({ inventory, site, stored: NO_MAPPING, choices: {}, ...input })

function portGroups(sketches: Partial<InventoryNetwork>[], input: Partial<MappingInput> = {}) {
  const usual = { name: 'LAN', kind: 'standard' as const, switchName: 'vSwitch0', vlan: 0, trunk: [] }
  const networks = sketches.map((sketch, index) => ({ ...usual, ref: `pg${index}`, ...sketch }))
  const vms = networks.map(({ ref }) => ({ ...web, nics: web.nics.map(nic => ({ ...nic, networkRef: ref })) }))
  return plan({ inventory: { ...inventory, networks, vms }, ...input }).portGroups.map(({ item }) => item.target)
}

it('matches networks by their VLAN and uplink, never by their name alone', () => {
  expect(portGroups([{ vlan: 20 }, { vlan: 30 }, { name: 'Office', vlan: 10 }])).toEqual(['LAN-2', 'LAN-3', 'LAN'])
  expect(portGroups([{ vlan: 10 }], { choices: { uplink: 'guests' } })).toEqual(['LAN-2'])
  expect(() => portGroups([{}, {}], { choices: { portGroups: { lan: 'none' } } })).toThrow('one of pg0, pg1')
})

it('does not join an untagged DMZ with the LAN, or guess a VLAN', () => {
  expect(portGroups([{}, { switchName: 'vSwitch1' }, { vlan: null }])).toEqual(['LAN-2', null, null])
})

it('asks again when a port group has got another VLAN', () => {
  const stored = { ...NO_MAPPING, portGroups: [{ id: 'pg0', name: 'LAN', vlans: 'VLAN 10', networkId: 'n' }] }
  expect([10, 11].flatMap(vlan => portGroups([{ vlan }], { stored }))).toEqual(['LAN', null])
})

it('numbers resource pools of the same name, and finds them again after an interruption', () => {
  const resourcePools = inventory.resourcePools.map(pool => ({ ...pool, name: 'Gold' }))
  const existing = [
    { id: 'a', name: 'Gold', parentId: null },
    { id: 'b', name: 'Gold-2', parentId: 'a' },
  ]
  const planned = plan({ inventory: { ...inventory, resourcePools }, site: { ...site, resourcePools: existing } })
  expect(planned.resourcePools.map(({ name, item }) => `${name} ${item.choice}`)).toEqual([
    'Gold a',
    'Gold-2 b',
    'Gold-3 create',
  ])
})

it('a VM follows the mapping, and is blocked by what it lacks', () => {
  const mapping = {
    ...NO_MAPPING,
    appliedAt: '2027-01-01T00:00:00Z',
    portGroups: [{ id: 'dvportgroup-22', name: 'DMZ', vlans: '', networkId: 'n' }],
    datastores: [{ id: 'datastore-12', poolId: 'deleted' }],
    disks: [{ id: 'vm-101/2000', poolId: null }],
  }
  const mac = web.nics[0]?.mac ?? ''
  expect(mapVm(web, mapping, site, localVms([]))).toMatchObject({
    plan: { name: web.name, tags: web.tags, nics: [{ networkId: 'n', mac }] },
    disks: [{ key: 2000, poolId: undefined }],
    blockers: [],
  })
  const nics = [{ mac }]
  const local = localVms([{ id: 'x', name: web.name, config: { nics } }])
  expect(mapVm(web, { ...mapping, disks: [] }, { ...site, networks: [] }, local)).toMatchObject({
    plan: { name: `${web.name}-vm-101` },
    blockers: [/MAC address/, /has no network/, /has no pool/].map(pattern => expect.stringMatching(pattern)),
  })
})

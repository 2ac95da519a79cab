import { describe, expect, it } from 'vitest'
import { ALL_VMS, type Choice, topologyOf, UNFILTERED } from './topology.ts'

const network = (name: string, config: { type: string; uplink?: string }) => ({ id: name, name, config })
const vm = (name: string, tags: string[], ...networkIds: string[]) => ({
  id: name,
  name,
  config: { tags, nics: networkIds.map(networkId => ({ networkId })) },
})
const ALL = {
  uplinks: ['Fast', 'spare'],
  networks: [
    network('dmz', { type: 'bridged', uplink: 'fast' }),
    network('lan', { type: 'bridged' }),
    network('nat', { type: 'nat' }),
  ],
  vms: [vm('web', ['front'], 'dmz', 'lan', 'lan'), vm('db', [], 'lan')],
  routers: [],
  groups: [
    {
      id: 'front',
      name: 'front',
      config: { description: '', mode: 'enforce' as const, vmIds: [], tags: ['front'], rules: [] },
    },
  ],
}

const drawn = (choice: Partial<Choice>, all = ALL) =>
  topologyOf(all, { text: '', group: ALL_VMS, ...choice }).map(
    ({ name, networks }) =>
      `${name}: ${networks.map(each => `${each.network.name}(${each.vms.map(node => node.vm.name)})`).join(' ')}`,
  )

describe('the topology', () => {
  it('has each network at its uplink, and a VM once in each of its networks', () => {
    expect(drawn({})).toEqual(['null: lan(db,web) nat()', 'Fast: dmz(web)', 'spare: '])
  })

  it('keeps a network whose uplink is not listed', () => {
    expect(drawn({}, { ...ALL, uplinks: [] })).toContain('fast: dmz(web)')
  })

  it('has a routed network behind its router, at the uplink of that', () => {
    const networks = [...ALL.networks, network('shop', { type: 'overlay' })]
    const routers = [{ id: 'edge', name: 'edge', config: { networkIds: ['shop'], uplink: { networkId: 'dmz' } } }]
    expect(topologyOf({ ...ALL, networks, routers }, { text: 'shop', group: ALL_VMS })).toMatchObject([
      { name: 'Fast', networks: [], routers: [{ via: { name: 'dmz' }, networks: [{ network: { name: 'shop' } }] }] },
    ])
  })

  it.each([
    [{ text: ' WEB' }, ['null: lan(web)', 'Fast: dmz(web)']],
    [{ text: 'lan' }, ['null: lan(db,web)']],
    [{ text: 'lan', group: 'front' }, ['null: lan(web)']],
    [{ group: UNFILTERED }, ['null: lan(db)']],
    [{ text: 'nothing' }, []],
  ])('is narrowed by %j', (choice, expected) => {
    expect(drawn(choice)).toEqual(expected)
  })
})

import { expect, it } from 'vitest'
import type { Vm, Volume } from '../../../../mgmt/api-types.ts'
import { filterVms } from './vm-filter.ts'

const vm = (name: string, tags: string[], power = 'off') =>
  ({ name, config: { tags, disks: [{ volumeId: name }] }, state: { power, hostId: 'h' } }) as unknown as Vm
const vms = [vm('web-1', ['shop', 'web']), vm('web-2', ['web'], 'running'), vm('db-1', ['Shop'])]
const ANY = { power: '', host: '', pool: '', tags: [], folder: '' }
const volumes = [
  { id: 'web-1', config: { poolId: 'nas' } },
  { id: 'db-1', config: { poolId: 'local' } },
] as Volume[]
const found = (filter: object) => filterVms(vms, { ...ANY, ...filter }, [], volumes).map(({ name }) => name)

it('shows the VMs that have all of the tags', () => {
  expect(found({ tags: ['shop'] })).toEqual(['web-1', 'db-1'])
  expect(found({ tags: ['web', 'shop'] })).toEqual(['web-1'])
  expect(found({ tags: ['web'], power: 'running' })).toEqual(['web-2'])
  expect(found({ tags: ['gone'] })).toEqual([])
})

it('shows the VMs with a disk in a pool', () => {
  expect(found({ pool: 'nas' })).toEqual(['web-1'])
  expect(found({ pool: 'nas', tags: ['db'] })).toEqual([])
})

it('shows all without a filter, as the same list', () => {
  expect(filterVms(vms, ANY, [])).toBe(vms)
})

import { expect, it } from 'vitest'
import { ApiFailure } from '../../api/errors.ts'
import {
  draftIssues,
  filledFromRange,
  hostNetworkDraft,
  hostNetworkOf,
  refusedFields,
  uplinkDraft,
  uplinkOf,
  withUplink,
} from './host-network-form.ts'

const draft = {
  ...hostNetworkDraft(undefined),
  name: 'storage',
  purposes: ['storage' as const],
  subnet: '10.10.0.0/24',
  addresses: { a: ' 10.10.0.12/24', b: '' },
}

it('takes an address with its prefix length, and leaves out hosts without one', () => {
  expect(draftIssues(draft)).toEqual({})
  expect(hostNetworkOf(draft)).toMatchObject({ vlan: null, hosts: [{ hostId: 'a', address: '10.10.0.12' }] })
})

it('does not take a list of VLANs for untagged traffic', () => {
  expect(Object.keys(draftIssues({ ...draft, vlan: '10,20' }))).toEqual(['vlan'])
})

it('fills empty addresses from the range, as far as it goes', () => {
  const filled = filledFromRange({ ...draft, first: '10.10.0.11', last: '10.10.0.13' }, ['a', 'b', 'c', 'd'])
  expect(filled).toEqual({ a: ' 10.10.0.12/24', b: '10.10.0.11', c: '10.10.0.13' })
})

it('keeps host networks on a renamed uplink', () => {
  const uplink = uplinkOf({ ...uplinkDraft(undefined), name: 'old' })
  const networks = [hostNetworkOf({ ...draft, uplink: 'old' }), hostNetworkOf(draft)]
  const renamed = withUplink({ uplinks: [uplink], networks }, 0, { ...uplink, name: 'new' })
  expect(renamed.networks.map(network => network.uplink)).toEqual(['new', null])
})

it('shows a refused address at its host', () => {
  const issues = [
    { path: 'config.networks.1.hosts.1.address', message: 'taken' },
    { path: 'config.networks.10.subnet', message: 'of another network' },
  ]
  const error = new ApiFailure(400, { code: 'invalid_request', message: '', details: { issues } })
  expect(refusedFields(error, 'networks.1', [{ hostId: 'a' }, { hostId: 'b' }])).toEqual({ b: 'taken.' })
})

import { expect, it } from 'vitest'
import type { ManagementConfig } from '../../../../../mgmt/api-types.ts'
import { configOf, draftOf, errorOf, whyNotSubmit } from './management-form.ts'

const CONFIGS: ManagementConfig[] = [
  { method: 'dhcp' },
  { method: 'dhcp', card: 'enp1s0', vlan: 20 },
  { method: 'dhcp', bond: { mode: '802.3ad', cards: ['enp1s0', 'enp2s0'] } },
  {
    method: 'static',
    addresses: ['192.0.2.10/24', '2001:db8::10/64'],
    gateway: '192.0.2.1',
    gateway6: '2001:db8::1',
    dns: ['192.0.2.53', '192.0.2.54'],
  },
]

it.each(CONFIGS)('%j is unchanged by the form', config => {
  expect(configOf(draftOf(config))).toEqual(config)
  expect(whyNotSubmit(draftOf(config), config)).toBe('No changes to save')
})

it('reports missing values', () => {
  const dhcp = draftOf({ method: 'dhcp' })
  expect(whyNotSubmit({ ...dhcp, over: 'card' }, { method: 'dhcp' })).toBe('Select a network interface')
  expect(whyNotSubmit({ ...dhcp, over: 'bond', cards: ['a'] }, { method: 'dhcp' })).toContain('two or more interfaces')
  expect(whyNotSubmit({ ...dhcp, method: 'static' }, { method: 'dhcp' })).toBe('Enter an address')
  expect(whyNotSubmit({ ...dhcp, vlan: '20' }, { method: 'dhcp' })).toBeNull()
})

it("finds the service's error for a field, or for a part of it", () => {
  const errors = { 'config.addresses.0': 'is the broadcast address', 'config.dnsx': 'other' }
  expect(errorOf(errors, 'addresses')).toBe('is the broadcast address')
  expect(errorOf(errors, 'dns')).toBeUndefined()
})

import { expect, it } from 'vitest'
import { parseTrunk, parseVlan, portVlanOf } from './vlan.rules.ts'

it.each([
  [null, { vlan: null }],
  ['', { vlan: null }],
  [0, { vlan: null }],
  [' 42 ', { vlan: 42 }],
  [4094, { vlan: 4094 }],
  [4095, { vlan: null, trunk: 'all' }],
  ['ALL', { vlan: null, trunk: 'all' }],
  ['0-4094', { vlan: null, trunk: 'all' }],
  ['1-4094', { vlan: null, trunk: '1-4094' }],
  ['10,20', { vlan: null, trunk: '10,20' }],
  ['30; 10 - 12 11,13, 0', { vlan: null, trunk: '0,10-13,30' }],
])('takes the VLAN %j', (value, expected) => {
  expect(parseVlan(value)).toEqual(expected)
})

it.each([
  [4096, 'VLAN IDs go up to 4094.'],
  ['10,4095', 'VLAN IDs go up to 4094.'],
  ['1-99999999999999999999', 'VLAN IDs go up to 4094.'],
  ['30-20', 'Write the range 30-20 as 20-30.'],
  [-1, 'Enter VLAN IDs and ranges, such as 10 or 10,20-30.'],
  ['1.5', 'Enter VLAN IDs and ranges, such as 10 or 10,20-30.'],
  [',', 'Enter VLAN IDs and ranges, such as 10 or 10,20-30.'],
])('refuses the VLAN %j', (value, problem) => {
  expect(parseVlan(value)).toEqual({ problem })
})

it('a trunk of one VLAN stays a trunk, because its guests send tagged frames', () => {
  expect(parseTrunk('10')).toEqual({ vlan: null, trunk: '10' })
})

it('only a trunk of all VLANs has an unrestricted port', () => {
  expect(portVlanOf({ vlan: null })).toBe(0)
  expect(portVlanOf({ vlan: 7 })).toBe(7)
  expect(portVlanOf({ vlan: null, trunk: '10,20' })).toBe('10,20')
  expect(portVlanOf({ vlan: null, trunk: 'all' })).toBeNull()
})

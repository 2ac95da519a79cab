import { expect, it } from 'vitest'
import { parseSubnet } from '../../../../mgmt/src/core/lib/ip.ts'
import { defaultRange, freeSubnet } from './ipv4.ts'

it.each([
  ['10.77.0.0/24', '10.77.0.100', '10.77.0.250'],
  ['10.77.0.0/16', '10.77.0.100', '10.77.255.250'],
  ['192.168.5.64/27', '192.168.5.74', '192.168.5.94'],
  ['192.168.5.8/29', '192.168.5.10', '192.168.5.14'],
])('the DHCP range of %s is %s to %s', (text, rangeStart, rangeEnd) => {
  expect(defaultRange(parseSubnet(text))).toEqual({ rangeStart, rangeEnd })
})

it('finds a free subnet', () => {
  expect(freeSubnet([])).toBe('10.77.0.0/24')
  expect(freeSubnet(['10.77.0.0/24', '10.77.1.128/25'].map(parseSubnet))).toBe('10.77.2.0/24')
  expect(freeSubnet([parseSubnet('10.0.0.0/8')])).toBeUndefined()
})

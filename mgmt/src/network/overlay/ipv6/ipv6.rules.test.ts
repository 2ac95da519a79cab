import { expect, it } from 'vitest'
import { addresses6Of, normalSubnet6 } from './ipv6.rules.ts'

it.each(['2001:db8:0:1::/64', ' 2001:0DB8:0000:0001::/64 ', '2001:db8:0:1::1/64', '2001:db8:0:1::'])(
  'takes %j as a prefix',
  text => {
    expect(normalSubnet6(text)).toBe('2001:db8:0:1::/64')
  },
)

it.each([
  '',
  '10.0.0.0/24',
  '2001:db8::/48',
  'fe80::/64',
  'ff02::/64',
  '::/64',
  'fd6c:7178::/64',
  'fd6c:7179::/64',
  'fd00::/64\nA=b',
])('refuses %j', text => {
  expect(normalSubnet6(text)).toBeUndefined()
})

it('derives an address from the MAC address, as in the example of RFC 2464', () => {
  expect(addresses6Of({ subnet6: 'fd00:1::/64' }, { mac: '34:56:78:9a:bc:de' })).toEqual([
    'fd00:1::3656:78ff:fe9a:bcde',
  ])
})

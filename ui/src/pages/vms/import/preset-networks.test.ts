import { expect, it } from 'vitest'
import type { Network } from '../../../../../mgmt/api-types.ts'
import { presetNetworks } from './preset-networks.ts'

const networks = [
  { id: '1', name: 'nat' },
  { id: '2', name: 'lan' },
] as Network[]

it.each([
  [['VM Network'], { 'VM Network': '1' }],
  [['LAN'], { LAN: '2' }],
  [['DMZ', 'LAN'], { LAN: '2' }],
  [['LAN', 'lan'], { lan: '2' }],
  [['DMZ', 'Office'], {}],
])('presets no network twice for %j', (sources, presets) => {
  expect(Object.fromEntries(presetNetworks(sources, networks))).toEqual(presets)
})

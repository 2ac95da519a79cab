import { expect, it } from 'vitest'
import { chooseBootChain } from './boot-chain.ts'

it.each([
  ['an installation from the ISO', 'shim', false, undefined, 'shim'],
  ['an installation over the network', 'direct', false, undefined, 'direct'],
  ['a repair from the ISO of a host without shim', 'shim', false, 'direct', 'direct'],
  ['a repair over the network of a host with shim', 'direct', false, 'shim', 'shim'],
  ['a repair after factory Secure Boot was enabled', 'shim', true, 'direct', 'shim'],
] as const)('chooses the boot chain for %s', (_, medium, hasSecureBoot, previous, chain) => {
  expect(chooseBootChain({ medium, hasSecureBoot, previous })).toBe(chain)
})

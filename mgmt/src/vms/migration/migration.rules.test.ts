import { expect, it } from 'vitest'
import type { Hardware } from '../domain-xml/spec.ts'
import { whyNotWhileRunning } from './migration.rules.ts'

const NAT = 'lqx0123456789'
const on = (...bridges: string[]) =>
  ({ options: {}, disks: [], nics: bridges.map(bridge => ({ bridge })) }) as unknown as Hardware

it.each([
  ['reconnected', on('br0')],
  ['removed', on()],
])('a %s adapter prevents a live migration while the guest holds it on a NAT network', (_, hardware) => {
  expect(whyNotWhileRunning({ live: on(NAT), hardware })).toContain('has not released')
  expect(whyNotWhileRunning({ live: on('br-int'), hardware })).toBeUndefined()
})

it('a configured NAT network is left to placement', () => {
  expect(whyNotWhileRunning({ live: on(NAT), hardware: on(NAT) })).toBeUndefined()
})

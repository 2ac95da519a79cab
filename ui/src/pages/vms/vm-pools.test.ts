import { expect, it } from 'vitest'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { poolsOfHosts } from './vm-pools.ts'

const pool = (name: string, config: object, content = ['volumes']) => ({ name, config, state: { content } }) as Pool
const pools = [
  pool('local-a', { hostId: 'a', shared: false }, ['volumes', 'images']),
  pool('local-b', { hostId: 'b', shared: false }),
  pool('nas', { hostId: 'a', shared: true }),
  pool('isos', { hostId: 'a', shared: true }, ['images']),
]
const names = (...hostIds: string[]) => poolsOfHosts(pools, hostIds).map(({ name }) => name)

it('offers the pools that the hosts of all VMs use', () => {
  expect(names('a')).toEqual(['local-a', 'nas'])
  expect(names('b', 'b')).toEqual(['local-b', 'nas'])
  expect(names('a', 'b')).toEqual(['nas'])
})

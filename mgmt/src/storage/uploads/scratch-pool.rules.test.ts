import { expect, it } from 'vitest'
import { chooseScratchPool } from './scratch-pool.rules.ts'

const pool = (id: string, usableBytes: number) => ({
  id,
  usableBytes,
  isBuiltIn: id === 'local',
  isEncrypted: id.startsWith('vault'),
})
const POOLS = [pool('local', 20), pool('small', 10), pool('nas', 100), pool('vault', 10), pool('vault-2', 50)]

it.each([
  ['small', 10, 'small'],
  ['small', 15, 'local'],
  ['small', 30, 'nas'],
  ['lvm', 5, 'local'],
  ['small', 500, 'nas'],
  ['vault', 15, 'vault-2'],
  ['vault', 30, 'vault-2'],
  ['vault', 80, 'vault-2'],
])('a copy from "%s" of %i bytes goes to "%s"', (id, neededBytes, chosen) =>
  expect(chooseScratchPool(POOLS, pool(id, 0), neededBytes)).toBe(chosen),
)

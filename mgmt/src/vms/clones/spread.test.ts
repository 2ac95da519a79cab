import { expect, test } from 'vitest'
import type { Batch, MoveChoices, MovingVm } from '../../cluster/placement/placement.port.ts'
import { spreadClones } from './spread.ts'

const CLONE = { name: 'web', hostId: 'a', config: { cpus: 1, memoryMiB: 512 } } as MovingVm

/** The hosts of the clones, when the others have capacity for `free` of them. Only b can access the pool nas. */
async function spread(
  count: number,
  free: Record<string, number>,
  { poolId, ...more }: Partial<MoveChoices> & { poolId?: string } = {},
) {
  const otherHosts = async (_: MovingVm, _incoming: unknown, batch?: Batch) => {
    const incoming = batch?.planned ?? []
    const hosts = Object.entries(free).map(([id, most]) => {
      const problem = incoming.filter(({ hostId }) => hostId === id).length < most ? null : `${id} is full.`
      return { id, name: id, problem, liveProblem: null, poolIds: id === 'b' ? ['nas'] : [] }
    })
    return { bound: null, bestId: null, copied: [], pools: [], hosts, ...more }
  }
  const targets = await spreadClones({ otherHosts }, CLONE, { count, poolId, start: true })
  return targets.map(host => host?.name ?? 'a').join('')
}

test('hosts take clones in turn, unless they are full or lack the pool', async () => {
  expect(await spread(5, { b: 9, c: 9 })).toBe('abcab')
  expect(await spread(7, { b: 1, c: 9 })).toBe('abcacac')
  expect(await spread(4, { b: 9, c: 9 }, { copied: ['disk'], poolId: 'nas' })).toBe('abab')
})

test('the host of the source does not silently get what the others cannot take', async () => {
  await expect(spread(4, { b: 1, c: 0 })).rejects.toThrow('b is full. c is full.')
  await expect(spread(2, {})).rejects.toThrow('There is no other host.')
  await expect(spread(2, { b: 9 }, { copied: ['disk'] })).rejects.toThrow('shared pool')
  await expect(spread(2, { b: 9 }, { bound: 'Only its host has the network.' })).rejects.toThrow('the network')
})

import { expect, it } from 'vitest'
import { judgeCapacity, type Load, whyNotAdmitted } from './failover-capacity.rules.ts'

const GIB = 1024

interface Given {
  /** For VMs, in GiB, like the sizes of its VMs. */
  size: number
  protectedVms?: number[]
  others?: number
  problem?: string
}

function loadOf(given: Record<string, Given>): Load {
  const all = Object.entries(given)
  return {
    hosts: all.map(([name, { size, protectedVms = [], others = 0, problem = null }]) => ({
      id: name,
      name,
      problem,
      threads: 16,
      givenCpus: 0,
      memoryMiB: (size + 1) * GIB,
      givenMemoryMiB: protectedVms.reduce((sum, each) => sum + each, others) * GIB,
      poolGiB: 0,
      freePoolGiB: 0,
      vms: 0,
    })),
    vms: all.flatMap(([hostId, { protectedVms = [] }]) =>
      protectedVms.map(size => ({ hostId, cpus: 1, cpuLevel: 0, memoryMiB: size * GIB, diskGiB: 0, only: [] })),
    ),
  }
}

it('reserves the largest hosts, less what their unprotected VMs use', () => {
  const load = loadOf({ a: { size: 64, protectedVms: [8], others: 4 }, b: { size: 32, others: 2 }, c: { size: 32 } })
  const common = { totalMiB: 128 * GIB, usedMiB: 14 * GIB, problem: null, criticalHost: null }
  expect(judgeCapacity(load, 1)).toEqual({ ...common, reservedMiB: 60 * GIB, availableMiB: 54 * GIB })
  expect(judgeCapacity(load, 2)).toEqual({ ...common, reservedMiB: 92 * GIB, availableMiB: 22 * GIB })
})

it('notices a VM that fits into the free memory of the cluster, but on no host', () => {
  const load = loadOf({ a: { size: 32, protectedVms: [24] }, b: { size: 32, others: 12 }, c: { size: 32, others: 12 } })
  expect(judgeCapacity(load, 1)).toMatchObject({
    availableMiB: 0,
    problem: 'If a failed, 1 protected VM with 24 GiB of memory could not restart.',
    criticalHost: { name: 'a' },
  })
})

it('a host in maintenance mode contributes nothing', () => {
  const load = loadOf({ a: { size: 32, protectedVms: [1, 1] }, b: { size: 32, problem: 'is in maintenance mode' } })
  expect(judgeCapacity(load, 1)).toMatchObject({ totalMiB: 32 * GIB, problem: expect.stringContaining('2 protected') })
})

it('names all hosts that would have to fail', () => {
  const load = loadOf({ a: { size: 32, protectedVms: [20] }, b: { size: 32, protectedVms: [20] }, c: { size: 32 } })
  expect(judgeCapacity(load, 1).problem).toBeNull()
  expect(judgeCapacity(load, 2).problem).toMatch(/^If a and b failed, 1 protected VM/)
})

it('admits exactly what is available, also for an unprotected VM on the other host', () => {
  const withVms = (a: number[], others = 0) => loadOf({ a: { size: 32, protectedVms: a }, b: { size: 32, others } })
  expect(judgeCapacity(withVms([20]), 1).availableMiB).toBe(12 * GIB)
  expect(whyNotAdmitted(withVms([20], 2), withVms([20, 10], 2), 1)).toBeUndefined()
  expect(whyNotAdmitted(withVms([20], 2), withVms([20, 11], 2), 1)).toMatch(/a failed.*disable admission control/)
  expect(whyNotAdmitted(withVms([20]), withVms([20], 12), 1)).toBeUndefined()
  expect(whyNotAdmitted(withVms([20]), withVms([20], 13), 1)).toBeDefined()
})

it('refuses a small VM that would fit beside a shortage, because it increases that', () => {
  const withVms = (protectedVms: number[]) => loadOf({ a: { size: 64, protectedVms }, b: { size: 32 } })
  expect(whyNotAdmitted(withVms([20, 20]), withVms([20, 20, 1]), 1)).toBeDefined()
})

it('admits a start that does not worsen a shortage', () => {
  const alone = (protectedVms: number[], others: number) => loadOf({ a: { size: 32, protectedVms, others } })
  expect(whyNotAdmitted(alone([4], 0), alone([4], 8), 1)).toBeUndefined()
  expect(whyNotAdmitted(alone([4], 0), alone([4, 1], 0), 1)).toBeDefined()
})

it('reserves a whole zone, as long as another one responds', () => {
  const zones = new Map(Object.entries({ a: 'north', b: 'north', c: 'south', d: 'south' }))
  const host = (...protectedVms: number[]) => ({ size: 32, protectedVms })
  const load = loadOf({ a: host(20), b: host(20), c: host(20), d: host() })
  expect(judgeCapacity(load, 1).problem).toBeNull()
  expect(judgeCapacity({ ...load, zones }, 1)).toMatchObject({
    reservedMiB: 64 * GIB,
    problem: expect.stringMatching(/^If the zone north failed, 1 protected VM/),
  })
  expect(judgeCapacity({ ...loadOf({ a: host(20), b: host() }), zones }, 1).problem).toBeNull()
})

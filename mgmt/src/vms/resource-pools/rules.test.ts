import { describe, expect, it } from 'vitest'
import {
  exceedsCpus,
  takesReservedMemory,
  whyNotReservable,
  whyOverLimit,
} from '../../model/resource-pools/admission.rules.ts'
import { type ResourcePoolConfig, ResourcePoolCreate } from '../../model/resource-pools/resource-pool.schema.ts'
import { planSlices } from './slices.plan.ts'

const pool = (id: string, config: Partial<ResourcePoolConfig> = {}) => ({
  id,
  name: id,
  config: { ...ResourcePoolCreate.parse({ name: id }), ...config },
})
const vm = (poolId: string | null, more = {}) => ({
  poolId,
  cpus: 4,
  memoryMiB: 1024,
  hostId: 'alpha',
  shares: 100,
  ...more,
})
const alpha = { id: 'alpha', threads: 8 }
const adding = <T>(before: T[], added: T) => ({ before, after: [...before, added] })

describe('slices', () => {
  const weights = (...[pools, vms]: [Parameters<typeof planSlices>[0], Parameters<typeof planSlices>[1]]) =>
    planSlices(pools, vms, alpha).map(({ weight }) => weight)

  it('divide a limit between hosts by their running CPUs, also those of nested pools', () => {
    const pools = [pool('a', { cpuLimit: 2 }), pool('b', { parentId: 'a' })]
    const vms = [vm('b'), vm('a', { cpus: 12, hostId: 'bravo' })]
    const on = (id: string) => planSlices(pools, vms, { id, threads: 8 }).map(slice => slice.quotaPercent)
    expect(['alpha', 'bravo', 'empty'].map(on)).toEqual([
      [50, null],
      [150, null],
      [200, null],
    ])
  })

  it('raise a weight only as far as the reservation needs it', () => {
    const vms = [vm('a', { cpus: 8 }), vm('b'), vm(null)]
    expect(weights([pool('a', { cpuReservation: 6 }), pool('b')], vms)).toEqual([600, 100])
    expect(weights([pool('a', { cpuReservation: 2 }), pool('b')], vms)).toEqual([100, 100])
    expect(weights([pool('a', { cpuReservation: 8 }), pool('b')], vms)).toEqual([10_000, 100])
  })

  it('pass a reservation up to the parents', () => {
    const pools = [pool('a'), pool('b', { parentId: 'a', cpuReservation: 4 })]
    expect(weights(pools, [vm('b'), vm('a'), vm(null, { shares: 400 })])).toEqual([400, 10_000])
  })
})

describe('admission', () => {
  it("counts a sibling's unused reservation against the limit of the parent", () => {
    const pools = [pool('a', { memoryLimitMiB: 2048 }), pool('b', { parentId: 'a', memoryReservationMiB: 1024 })]
    expect(whyOverLimit(pools, adding([vm('a')], vm('a')))).toMatch(/by 1 GiB/)
    expect(whyOverLimit(pools, adding([vm('a')], vm('b')))).toBeUndefined()
  })

  it('keeps reserved memory for its pool, also when the hosts have too little', () => {
    const pools = [pool('a', { memoryReservationMiB: 2048 })]
    expect(takesReservedMemory(pools, adding([], vm(null)), 3072)).toBe(false)
    expect(takesReservedMemory(pools, adding([], vm(null)), 3071)).toBe(true)
    expect(takesReservedMemory(pools, adding([], vm('a')), 1024)).toBe(false)
  })

  it('reserves no more CPUs on a host than it has', () => {
    const pools = [pool('a', { cpuReservation: 12 })]
    const full = [vm('a'), vm('a')]
    expect(exceedsCpus(pools, adding(full, vm('a')), alpha)).toBe(true)
    expect(exceedsCpus(pools, adding(full, vm(null)), alpha)).toBe(false)
  })

  it('refuses reservations beyond a limit or the hosts, but not their reduction', () => {
    const capacity = { cpus: 8, memoryMiB: 0 }
    const child = pool('b', { parentId: 'a', cpuReservation: 9 })
    expect(whyNotReservable(adding([pool('a', { cpuLimit: 2 })], child), capacity)?.message).toMatch(/limit is 2 CPUs/)
    expect(whyNotReservable(adding([pool('a')], child), capacity)?.message).toMatch(/hosts have 8 CPUs/)
    expect(
      whyNotReservable({ before: [pool('a', { cpuReservation: 10 })], after: [pool('a'), child] }, capacity),
    ).toBeUndefined()
  })
})

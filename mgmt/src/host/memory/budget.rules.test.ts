import { expect, it } from 'vitest'
import { judgeCapacity } from '../../cluster/placement/failover-capacity.rules.ts'
import { type HostCapacity, placeVm } from '../../cluster/placement/placement.rules.ts'
import {
  budgetMiB,
  type Charge,
  charged,
  chargeOf,
  fits,
  judgeChange,
  judgeShortage,
  systemReserveMiB,
} from './budget.rules.ts'

const GIB = 1024
const host = (name: string, memoryGiB: number, more: Partial<HostCapacity> = {}): HostCapacity => ({
  id: name,
  name,
  problem: null,
  threads: 8,
  givenCpus: 0,
  poolGiB: 0,
  freePoolGiB: 0,
  vms: 0,
  memoryMiB: memoryGiB * GIB,
  givenMemoryMiB: 0,
  ...more,
})
const vm = (memoryMiB: number, more = {}) => chargeOf({ cpus: 1, memoryMiB, ...more })
const needs = (memoryMiB: number) => ({ cpus: 1, cpuLevel: 0, diskGiB: 0, only: [], ...vm(memoryMiB) })

it('charges QEMU, page tables and the caches of large disks', () => {
  expect(vm(16 * GIB)).toEqual({ memoryMiB: 16 * GIB, overheadMiB: 64 + 8 + 64, fixedMiB: 0 })
  expect(vm(16 * GIB, { disks: [{ sizeGiB: 1024 }] }).overheadMiB).toBeGreaterThanOrEqual(136 + 160)
})

it('without a limit, takes every set of VMs that leaves 1 GiB, on hosts of any size and with Ceph', () => {
  for (const memoryGiB of [2, 3, 4, 24, 512])
    for (const count of [1, 4, 16]) {
      const account = host('a', memoryGiB, { reservedMiB: systemReserveMiB(memoryGiB * GIB) + 1_920 })
      const each = vm(((memoryGiB - 1) * GIB) / count, { disks: [{ sizeGiB: 4096 }] })
      const nearlyFull = charged(account, Array(count - 1).fill(each))
      expect(fits(nearlyFull, each)).toBe(true)
      expect(fits(charged(nearlyFull, [each]), vm(GIB))).toBe(false)
    }
})

it('the limit multiplies only what can be overcommitted', () => {
  const account = host('a', 104, { reservedMiB: 4 * GIB, limitPercent: 200 })
  expect(budgetMiB(account)).toBe(200 * GIB)
  for (const fixed of [{ hugePages: true }, { pciDevices: ['0000:01:00.0'] }, { minMemoryMiB: 500 * GIB }]) {
    expect(budgetMiB(charged(account, [vm(60 * GIB, fixed)]))).toBe(140 * GIB)
    expect(fits(account, vm(101 * GIB, fixed))).toBe(false)
  }
})

it('warns about VMs that exceed the budget together, and refuses them under a limit', () => {
  const judgeMemory = (before: HostCapacity, vms: Charge[]) => judgeChange('a', before, charged(before, vms))
  const two = [vm(15 * GIB), vm(15 * GIB)]
  expect(judgeMemory(host('a', 24), two.slice(1))).toBeUndefined()
  expect(judgeMemory(host('a', 24), two)).toMatchObject({ isRefused: false, fact: expect.stringMatching(/by 8.8 GiB/) })
  expect(judgeMemory(host('a', 24, { limitPercent: 100 }), two)?.isRefused).toBe(true)
  expect(judgeMemory(host('a', 24, { limitPercent: 150 }), two)).toBeUndefined()
})

it('stops overcommitting when the memory is used up, but only under a limit', () => {
  const full = host('a', 24, { givenMemoryMiB: 30 * GIB })
  expect(judgeShortage('a', full, 100)).toBeUndefined()
  expect(judgeShortage('a', { ...full, limitPercent: 200 }, 100)?.isRefused).toBe(true)
  expect(judgeShortage('a', { ...full, limitPercent: 200 }, 4 * GIB)).toBeUndefined()
})

it('placement avoids a host whose budget Ceph has taken, and uses it when no other is left', () => {
  const withCeph = host('a', 32, { reservedMiB: 16 * GIB })
  const busier = host('b', 32, { givenMemoryMiB: 8 * GIB })
  expect(placeVm(needs(20 * GIB), [withCeph, busier], 'spread')).toMatchObject({
    hostId: 'b',
    because: expect.stringContaining('within its memory budget'),
  })
  expect(placeVm(needs(20 * GIB), [withCeph], 'spread').hostId).toBe('a')
  expect(placeVm(needs(20 * GIB), [{ ...withCeph, limitPercent: 100 }], 'spread').hostId).toBeUndefined()
})

it('failover capacity follows the limit', () => {
  const problemAt = (limitPercent: number | null) => {
    const hosts = ['a', 'b'].map(name => charged(host(name, 24, { limitPercent }), [vm(11 * GIB)]))
    return judgeCapacity({ hosts, vms: hosts.map(({ id }) => ({ ...needs(11 * GIB), hostId: id })) }, 1).problem
  }
  expect([null, 100, 150].map(problemAt)).toEqual([null, expect.stringContaining('could not restart'), null])
})

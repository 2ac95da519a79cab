import { expect, it } from 'vitest'
import { cephMemoryBytes, memoryPerDisk } from '../../../host/memory/ceph-memory.rules.ts'
import { groupsFor } from './groups.rules.ts'
import { ruleFor } from './placement.rules.ts'

const GIB = 1024 ** 3
const equal = (disks: number) => Array.from({ length: disks }, () => 1)

/** Hosts with disks of these sizes. */
function groupsOn(hosts: number[][], copies: number, current?: number): number {
  const disks = hosts.flatMap((sizes, host) =>
    sizes.map(weightBytes => ({ host: `h${host}`, isIn: true, weightBytes })),
  )
  return groupsFor(ruleFor(copies, disks).name, copies, disks, current)
}

it.each([
  [[1], 1, 64],
  [[3], 3, 64],
  [[2, 2], 4, 64],
  [[2, 2], 2, 128],
  [[4, 4, 4], 3, 256],
  [[8, 8, 8], 3, 512],
  [[8, 8, 8, 8, 8], 3, 1024],
])('hosts with %j disks and %i copies get %i placement groups', (hosts, copies, groups) => {
  expect(groupsOn(hosts.map(equal), copies)).toBe(groups)
})

it('a disk that needs a copy of most groups limits their number', () => {
  expect(groupsOn([equal(8), equal(8), [1]], 3)).toBe(128)
  expect(groupsOn([equal(8), equal(8), [1], [1]], 3)).toBe(256)
  expect(groupsOn([equal(12), equal(2)], 4)).toBe(128)
  expect(groupsOn([[...equal(11), 40]], 2)).toBe(128)
})

it('groups are merged only for an overloaded disk', () => {
  expect(groupsOn([equal(4), equal(4), equal(4)], 3, 512)).toBe(512)
  expect(groupsOn([equal(8), equal(8), [1]], 3, 512)).toBe(128)
})

it('disks without a known size get a valid number', () => {
  expect([groupsOn([], 3), groupsOn([[0, 0, 0]], 3)]).toEqual([32, 64])
})

it('the disks of a host share a fifth of its memory, within the limits of Ceph', () => {
  expect(memoryPerDisk(4 * GIB, 3)).toBe(939_524_096)
  expect(memoryPerDisk(512 * GIB, 4)).toBe(4 * GIB)
  const osds = equal(8).map((_, id) => `osd.${id}`)
  expect(cephMemoryBytes(80 * GIB, [...osds, 'mon.a', 'mgr.a'])).toBe(17 * GIB)
  expect(cephMemoryBytes(80 * GIB, [])).toBe(0)
})

import { expect, test } from 'vitest'
import { enablingOrder, parseCpuList, pinsOf, whyCannotPin, whyNotThisLayout } from './cpu-layout.rules.ts'

const TWO_NODES = { sockets: 2, numa: true }

test('a CPU list keeps its order, and may have spaces', () => {
  expect(parseCpuList('8, 2 - 4,0')).toEqual([8, 2, 3, 4, 0])
  expect(parseCpuList(' ')).toEqual([])
  for (const list of ['3-1', '1,', '1 2', '-1', 'all', '1-99999']) expect(parseCpuList(list), list).toBeUndefined()
})

test('CPUs are enabled in turn across the nodes, and each node has its part of the pinning', () => {
  expect(enablingOrder({ sockets: 2 }, 4)).toEqual([0, 1, 2, 3])
  expect(enablingOrder(TWO_NODES, 6)).toEqual([0, 3, 1, 4, 2, 5])
  const pins = (layout: object, maxCpus: number) =>
    pinsOf({ ...layout, pinnedCpus: '4,5,20,21' }, maxCpus).map(({ cpu, hostCpu }) => `${cpu}:${hostCpu}`)
  expect(pins({}, 3)).toEqual(['0:4', '1:5', '2:20'])
  expect(pins(TWO_NODES, 8)).toEqual(['0:4', '1:5', '4:20', '5:21'])
  expect(pins(TWO_NODES, 2)).toEqual(['0:4', '1:20'])
})

test.each([
  [{ cpus: 4, numa: true }, 'at least 2 sockets'],
  [{ cpus: 1, ...TWO_NODES }, 'at least 2 CPUs'],
  [{ cpus: 2, pinnedCpus: '1,0-1' }, 'CPU 1 is listed twice'],
  [{ cpus: 4, pinnedCpus: '0-2' }, 'but lists 3'],
  [{ cpus: 1, pinnedCpus: '0-9999' }, 'at most 255'],
  [{ cpus: 2, ...TWO_NODES, pinnedCpus: '0-2' }, 'the same number'],
])('%o is refused', (layout, reason) => {
  expect(whyNotThisLayout(layout)?.reason).toContain(reason)
})

test('a host needs the CPUs, and those of each node of the guest in one of its own', () => {
  const host = ['0-3,8-11', '4-7,12-15']
  expect(whyCannotPin({ pinnedCpus: '2-5' }, host)).toBeUndefined()
  expect(whyCannotPin({ ...TWO_NODES, pinnedCpus: '4,12,0,8' }, host)).toBeUndefined()
  expect(whyCannotPin({ pinnedCpus: '15-16' }, host)).toBe('has no CPU 16, to which the VM is pinned')
  expect(whyCannotPin({ ...TWO_NODES, pinnedCpus: '1-4' }, host)).toContain('CPUs 3 and 4 in different NUMA nodes')
})

import { expect, it } from 'vitest'
import { outageWarning, whyIncomplete } from './ceph.copies.rules.ts'
import type { CephCluster } from './cluster.schema.ts'

const disk = (hostId: string, status: 'working' | 'missing' = 'working') => ({
  number: 0,
  hostId,
  status,
  sizeBytes: 1,
  usedBytes: 0,
})
const state = (change: Partial<CephCluster> = {}): CephCluster => ({
  health: 'good',
  problems: [],
  copies: 3,
  completePercent: 100,
  monitors: { total: 3, responding: 3 },
  disks: ['a', 'b', 'c'].map(id => disk(id)),
  hosts: [],
  onlyMissingPercent: 0,
  ...change,
})
const problem = (code: string) => ({ code, problem: 'It is so.', advice: '', severity: 'warning' as const })

it('a host may go down only while all copies are there', () => {
  expect(whyIncomplete('ceph', state())).toBeUndefined()
  expect(whyIncomplete('ceph', state({ completePercent: 99.9 }))).toMatch(/all of its copies yet/)
  expect(whyIncomplete('ceph', state({ disks: [disk('a'), disk('b', 'missing')] }))).toMatch(/all of its copies yet/)
  expect(whyIncomplete('ceph', state({ problems: [problem('MON_DOWN')] }))).toMatch(/has a problem: It is so\./)
})

it('what does not endanger data is no reason', () => {
  expect(whyIncomplete('ceph', state({ problems: [problem('MON_CLOCK_SKEW')] }))).toBeUndefined()
})

it('on fewer than three hosts, VMs may wait', () => {
  expect(outageWarning('ceph', state())).toBeUndefined()
  expect(outageWarning('ceph', state({ disks: [disk('a'), disk('b')] }))).toMatch(/only two hosts/)
  expect(outageWarning('ceph', state({ disks: [disk('a'), disk('a')] }))).toMatch(/only one host/)
})

import { expect, it } from 'vitest'
import type { ClusterMember } from '../../cluster/cluster.schema.ts'
import { delayTargets } from '../../cluster/zones/zone.rules.ts'
import { delayProblems, zoneQuorumProblems } from './zones.rules.ts'

const member = (id: string, more: Partial<ClusterMember> = {}) =>
  ({ id, name: id, zone: id[0], role: 'compute', status: 'online', voter: true, ...more }) as ClusterMember
const [a1, a2, b1, b2] = [member('a1'), member('a2'), member('b1'), member('b2')]
const witness = member('w', { role: 'witness', zone: undefined })

it('warns of a zone that the quorum needs, but not because another one is down', () => {
  const subjects = (...members: ClusterMember[]) => zoneQuorumProblems(members).map(({ subject }) => subject)
  expect(subjects(a1, a2, b1)).toEqual(['zone a quorum'])
  expect(subjects(a1, b1, { ...witness, zone: 'b' })).toEqual(['zone b quorum'])
  expect(subjects(a1, { ...b1, voter: false, silentVoter: true }, witness)).toEqual([])
  expect(subjects(a1, a2)).toEqual([])
})

it('measures each link once, and allows a witness more latency than a zone', () => {
  const all = [a1, a2, { ...b1, status: 'unreachable' as const }, b2, witness]
  expect(all.map(({ id }) => delayTargets(id, all))).toEqual([[b2, witness], [], [], [witness], []])
  expect([5, 6, undefined].map(ms => delayProblems(a1, b1, ms).length)).toEqual([0, 1, 0])
  expect([100, 101].map(ms => delayProblems(a1, witness, ms).length)).toEqual([0, 1])
})

import '../../mgmt/src/features.ts'
import '../../mgmt/src/access/index.ts'
import type { Change } from '../../mgmt/src/core/loss/judge.ts'
import { lossesOf } from '../../mgmt/src/protection/protection.rules.ts'
import { apply, emptyWorld, type Part, WORLD_KINDS } from '../../mgmt/src/protection/world.rules.ts'
import { cpuTimeMs } from '../../mgmt/src/testing/cpu-time.ts'
import { type Figure, figure } from './goals.ts'
import { sized } from './scale.ts'

const VMS = 1_000
const [ROUNDS, EDITS] = sized([5, 200], [1, 1])

const times = <T>(count: number, make: (index: number) => T) => Array.from({ length: count }, (_, at) => make(at))
const change = (part: Part, id: string, config: object): Change => ({
  kind: WORLD_KINDS[part],
  id,
  record: { name: id, phase: 'ready', hostId: 'alpha', config },
})
const disksOf = (at: number) => [`a${at}`, `b${at}`].map(volumeId => ({ id: `disk ${volumeId}`, volumeId }))
const vm = (at: number, tags: string[], folderId: string | null) =>
  change('vms', `vm${at}`, { tags, folderId, nics: [], disks: disksOf(at) })
const vmIds = (count: number) => times(count, at => `vm${at}`)

/** The judge of losses, for an edit that takes a VM out of its backup job and its security group. */
export async function benchLosses(): Promise<Figure[]> {
  const world = { ...emptyWorld(), hasFailover: true }
  const job = { enabled: true, allVms: false, tags: [], excludedVmIds: [], vmIds: vmIds(50) }
  const records = [
    change('pools', 'shared', { shared: true }),
    ...times(VMS, at => [
      vm(at, [`t${at % 100}`], `f${at % 200}`),
      ...disksOf(at).map(({ volumeId }) => change('volumes', volumeId, { poolId: 'shared' })),
      change('snapshots', `s${at}`, { vmId: `vm${at}`, vm: {}, disks: disksOf(at) }),
    ]).flat(),
    ...times(200, at => change('folders', `f${at}`, { parentId: at < 20 ? null : `f${at % 20}` })),
    ...times(20, at => change('jobs', `j${at}`, { ...job, folderIds: [`f${at}`] })),
    ...times(100, at => change('groups', `g${at}`, { mode: 'enforce', tags: [`t${at}`], vmIds: vmIds(10) })),
  ]
  for (const each of records) apply(world, each)
  const judge = (at: number) => lossesOf(world, [vm(at, [], null)])
  if (judge(500).length !== 2) throw new Error('the judge has not found both losses')
  const rounds = times(ROUNDS, () => {
    const began = cpuTimeMs()
    times(EDITS, judge)
    // An edit is judged before it begins, and at its commit.
    return (2 * (cpuTimeMs() - began)) / EDITS
  })
  const what = `judging a change of one among ${VMS} VMs`
  const note = `CPU time of both judgements of an edit, with 200 folders, 20 jobs and 100 groups; least of ${ROUNDS} means of ${EDITS}`
  return [figure({ key: 'lossesMs', what, goal: '≤ 2 ms', unit: 'ms', note }, Math.min(...rounds), { atMost: 2 })]
}

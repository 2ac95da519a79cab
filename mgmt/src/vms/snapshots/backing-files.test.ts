import { expect, test } from 'vitest'
import { deepChainProblems } from '../../alerts/vm-health.rules.ts'
import { testCore } from '../../testing/core.ts'
import { fixedLevel } from '../../testing/level.ts'
import { BY, testVms } from '../../testing/vms.ts'
import { LIMITS } from '../hardware/limits.rules.ts'
import { VmClone } from '../vm.schema.ts'
import { SnapshotCreate } from './snapshot.schema.ts'

const NEEDS_LEVEL = 'more than 24 backing files (snapshots) requires feature level 4'

test('below feature level 4, nothing makes a chain deeper than earlier versions can run', async () => {
  const core = testCore()
  const setLevel = (level: number) => Object.assign(core.level, fixedLevel(level))
  await using t = await testVms({ core })
  const { snapshots } = t.service
  const take = async (id: string) =>
    (await t.ended(snapshots.take(id, SnapshotCreate.parse({ name: 'one' }), BY))).error
  const newestOf = async (id: string) => (await snapshots.list(id)).currentId ?? ''
  const clone = async (id: string, wanted: object) => {
    const { task, vmId } = await t.service.clone(id, VmClone.parse(wanted), BY)
    return { vmId, problem: (await core.tasks.wait(task.id)).error?.message }
  }
  const alertsAt = async (level: number) => {
    const { list, view } = t.storage.volumes
    return deepChainProblems(await Promise.all((await list({})).map(view)), level).map(({ title }) => title)
  }

  setLevel(3)
  const source = await t.make({ name: 'source', disks: [{ sizeGiB: 1 }] })
  for (let count = 0; count < LIMITS.backingFiles.belowLevel4; count++) expect(await take(source)).toBeNull()
  await expect(take(source)).rejects.toThrow(NEEDS_LEVEL)
  // A clone of the current state needs a temporary snapshot.
  expect((await clone(source, { name: 'full', linked: false })).problem).toContain(NEEDS_LEVEL)
  const { vmId: linked } = await clone(source, { name: 'linked', linked: true, snapshotId: await newestOf(source) })
  await expect(take(linked)).rejects.toThrow(NEEDS_LEVEL)
  expect(await alertsAt(3)).toEqual([])

  setLevel(4)
  expect(await take(linked)).toBeNull()
  expect(await alertsAt(4)).toEqual([])

  // An earlier version may have left a VM this deep.
  setLevel(3)
  const snapshotId = await newestOf(linked)
  expect(await alertsAt(3)).toEqual(['linked depends on too many snapshots'])
  expect((await clone(linked, { name: 'deeper', linked: true, snapshotId })).problem).toContain(NEEDS_LEVEL)
  expect((await clone(linked, { name: 'flat', linked: false, snapshotId })).problem).toBeUndefined()
  expect((await t.ended(snapshots.remove(linked, snapshotId, BY))).error).toBeNull()
  expect(await alertsAt(3)).toEqual([])
}, 60_000)

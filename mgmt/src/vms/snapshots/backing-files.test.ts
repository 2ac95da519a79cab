import { expect, onTestFinished, test } from 'vitest'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import { VmClone } from '../../model/vms/vm.schema.ts'
import { deepChainProblems } from '../../monitoring/alerts/vm-health.rules.ts'
import { testCore } from '../../testing/core.ts'
import { BY, testVms } from '../../testing/vms.ts'
import { SnapshotCreate } from './snapshot.schema.ts'

const TOO_DEEP = 'at most 3 backing files'

test('nothing makes a chain deeper than the limit', async () => {
  const { backingFiles } = LIMITS
  const setLimit = (limit: number) => void Object.assign(LIMITS, { backingFiles: limit })
  onTestFinished(() => setLimit(backingFiles))
  const core = testCore()
  await using t = await testVms({ core })
  const { snapshots } = t.service
  const take = async (id: string) =>
    (await t.ended(snapshots.take(id, SnapshotCreate.parse({ name: 'one' }), BY))).error
  const newestOf = async (id: string) => (await snapshots.list(id)).currentId ?? ''
  const clone = async (id: string, wanted: object) => {
    const { task, vmId } = await t.service.clone(id, VmClone.parse(wanted), BY)
    return { vmId, problem: (await core.tasks.wait(task.id)).error?.message }
  }
  const alerts = async () => {
    const { list, view } = t.storage.volumes
    return deepChainProblems(await Promise.all((await list({})).map(view))).map(({ title }) => title)
  }

  setLimit(3)
  const source = await t.make({ name: 'source', disks: [{ sizeGiB: 1 }] })
  for (let count = 0; count < 3; count++) expect(await take(source)).toBeNull()
  await expect(take(source)).rejects.toThrow(TOO_DEEP)
  // A clone of the current state needs a temporary snapshot.
  expect((await clone(source, { name: 'full', linked: false })).problem).toContain(TOO_DEEP)
  const { vmId: linked } = await clone(source, { name: 'linked', linked: true, snapshotId: await newestOf(source) })
  await expect(take(linked)).rejects.toThrow(TOO_DEEP)
  expect(await alerts()).toEqual([])

  setLimit(4)
  expect(await take(linked)).toBeNull()
  expect(await alerts()).toEqual([])

  // Older data can have a VM this deep.
  setLimit(3)
  const snapshotId = await newestOf(linked)
  expect(await alerts()).toEqual(['linked depends on too many snapshots'])
  expect((await clone(linked, { name: 'deeper', linked: true, snapshotId })).problem).toContain(TOO_DEEP)
  expect((await clone(linked, { name: 'flat', linked: false, snapshotId })).problem).toBeUndefined()
  expect((await t.ended(snapshots.remove(linked, snapshotId, BY))).error).toBeNull()
  expect(await alerts()).toEqual([])
}, 60_000)

import { expect, test } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import type { Store } from '../../core/store/store.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { VmClone } from '../../model/vms/vm.schema.ts'
import { testCore } from '../../testing/core.ts'
import { BY, testVms } from '../../testing/vms.ts'
import { waitingVms } from '../power/vm.waiting.ts'
import { SnapshotCreate } from '../snapshots/snapshot.schema.ts'
import { snapshotRecords } from '../snapshots/snapshot.store.ts'

type Test = Awaited<ReturnType<typeof testVms>>

/** While `quorum.isLost`, these commits of every service after the first fail; by default all. */
async function withQuorum(refused = /./) {
  const core = testCore()
  const quorum = { isLost: true }
  const commit: Store['commit'] = async (...request) => {
    if (quorum.isLost && refused.test(JSON.stringify(request))) throw new ApiError('unavailable', 'There is no quorum.')
    return await core.store.commit(...request)
  }
  const get = (store: Store, key: string) => (key === 'commit' ? commit : Reflect.get(store, key).bind(store))
  return Object.assign(await testVms({ core, laterStore: new Proxy(core.store, { get }) }), { quorum })
}

const failing = ({ core }: Test) =>
  core.workers.states().flatMap(({ name, status }) => (status === 'failing' ? name : []))

async function snapshotOf(t: Test, id: string) {
  const [snapshot] = (await t.service.snapshots.list(id)).snapshots
  return snapshot?.id ?? expect.fail('no snapshot')
}

/** A VM whose snapshot was taken, but not yet recorded as complete. */
async function withInterruptedSnapshot(t: Test) {
  const id = await t.make({ name: 'interrupted' })
  await t.ended(t.service.snapshots.take(id, SnapshotCreate.parse({ name: 'one' }), BY))
  const snapshotId = await snapshotOf(t, id)
  await snapshotRecords(t.core).update(snapshotId, { phase: 'creating' })
  return { id, snapshotId }
}

test('the snapshot of a linked clone is kept once commits work again', async () => {
  await using t = await withQuorum()
  const id = await t.make()
  const { task } = await t.service.clone(id, VmClone.parse({ name: 'linked', linked: true }), BY)
  await t.core.tasks.wait(task.id)
  const snapshotId = await snapshotOf(t, id)
  await snapshotRecords(t.core).update(snapshotId, ({ config }) => ({ config: { ...config, forClones: true } }))

  const next = await t.again()
  await expect.poll(() => failing(t)).toEqual(['snapshot-merges'])
  t.quorum.isLost = false
  await t.core.workers.idle()
  expect(next.snapshots.stateOf(id, snapshotId).forClones).toBeUndefined()
})

test('an incomplete VM is removed once commits work again', async () => {
  await using t = await withQuorum()
  await openKind(t.core, vmKind).update(await t.make(), { phase: 'creating' })
  const next = await t.again()
  expect(failing(t)).toEqual(['vm-repairs'])
  t.quorum.isLost = false
  await t.core.workers.idle()
  expect(next.list()).toEqual([])
  expect(await t.pool.listVolumeIds()).toEqual([])
})

test('a VM does not start before its repair, and the others do not wait for it', async () => {
  await using t = await withQuorum()
  const { id } = await withInterruptedSnapshot(t)
  const healthy = await t.make({ name: 'healthy' })
  await waitingVms(t.core).add([id, healthy])

  const next = await t.again()
  await expect.poll(() => next.get(healthy).vm.state.power).toBe('running')
  await expect
    .poll(() => next.get(id).vm.state)
    .toMatchObject({ power: 'off', problem: expect.stringContaining('not been repaired') })
  await expect(next.power(id, 'start', BY)).rejects.toMatchObject({ code: 'locked' })
  t.quorum.isLost = false
  await t.core.workers.idle()
  t.core.events.resource('hosts', t.core.hostId, 'updated')
  await expect.poll(() => next.get(id).vm.state).toMatchObject({ power: 'running', problem: null })
})

test('a VM whose repair keeps failing is free again when its snapshot is deleted', async () => {
  await using t = await withQuorum(/^(?=.*"phase":"ready").*"title":"one"/)
  const { id, snapshotId } = await withInterruptedSnapshot(t)
  const next = await t.again()
  expect(failing(t)).toEqual(['vm-repairs'])
  await expect.poll(() => next.snapshots.remove(id, snapshotId, BY)).toBeDefined()
  await t.core.workers.idle()
  await next.power(id, 'start', BY)
  await expect.poll(() => next.get(id).vm.state.power).toBe('running')
})

test('no worker runs for VMs that are idle', async () => {
  await using t = await testVms({ failoverTimes: { roundMs: 1, lockedMs: 1, failingMs: 1, retryMs: 1, pollMs: 1 } })
  await t.make({ start: true })
  await t.core.workers.idle()
  const stateOf = (name: string) => t.core.workers.states().find(each => each.name === name)
  for (const name of ['protected-vms', 'waiting-vms', 'migration-queue'])
    expect(stateOf(name), name).toMatchObject({ status: 'unused', runs: 0 })
  for (const name of ['paused-vms', 'disk-removals', 'clone-customisation', 'migrations'])
    expect(stateOf(name), name).toMatchObject({ runs: 0 })
})

import { afterEach, expect, it, vi } from 'vitest'
import { openSqliteStore } from '../../core/store/sqlite.ts'
import { SnapshotSchedule } from '../../model/schedules/schedule.schema.ts'
import { VmClone } from '../../model/vms/vm.schema.ts'
import { testCore } from '../../testing/core.ts'
import { kindPrefix } from '../../testing/keys.ts'
import { testVms } from '../../testing/vms.ts'

afterEach(() => void vi.useRealTimers())

const hourly = (more = {}) => SnapshotSchedule.parse({ every: 'hour', keep: 2, ...more })

/** A VM with an hourly schedule, at ten o'clock. */
async function withSchedule(change = {}) {
  vi.useFakeTimers({ toFake: ['Date'], now: new Date('2026-12-21T10:00:30Z') })
  const t = await testVms()
  const id = await t.make(change)
  await t.service.schedules.set(id, hourly(), 0)
  const runs = () => t.core.tasks.list({ limit: 50 }).items.filter(task => task.kind === 'vm.scheduled-snapshot')
  return {
    t,
    id,
    runs,
    /** Runs the service at this time. */
    async at(time: string, service = t.service) {
      vi.setSystemTime(new Date(`2026-12-21T${time}Z`))
      await service.schedules.tick()
      const [newest] = runs()
      return newest && (await t.core.tasks.wait(newest.id))
    },
    names: async () => (await t.service.snapshots.list(id)).snapshots.map(({ name }) => name.slice(21, 26)),
  }
}

it('snapshots are taken when they are due, and the oldest are deleted', async () => {
  const { t, at, runs, names } = await withSchedule()
  await using _ = t
  expect(await at('10:59')).toBeUndefined()
  for (const time of ['11:00', '11:01', '12:00', '13:00']) expect((await at(time))?.error).toBeNull()
  expect(runs()).toHaveLength(3)
  expect(await names()).toEqual(['12:00', '13:00'])
})

it('a scheduled snapshot that a user renamed is kept', async () => {
  const { t, id, at } = await withSchedule()
  await using _ = t
  await at('11:00')
  const [first] = (await t.service.snapshots.list(id)).snapshots
  await t.service.snapshots.update(id, first?.id ?? '', { name: 'Before the update' })
  for (const time of ['12:00', '13:00', '14:00']) await at(time)
  const { snapshots } = await t.service.snapshots.list(id)
  expect(snapshots.map(({ config }) => config.scheduled)).toEqual([false, true, true])
})

it('each host stores its schedules itself, and keeps them when it joins or leaves a cluster', async () => {
  const core = { ...testCore(), hostStore: openSqliteStore(':memory:') }
  await using t = await testVms({ core })
  const id = await t.make()
  await t.service.schedules.set(id, hourly(), 0)
  const keys = (await core.hostStore.list(kindPrefix('settings'))).entries.map(({ key }) => key)
  expect(keys).toEqual([expect.stringContaining(id)])
  const shared = (await core.store.list(kindPrefix('settings'))).entries.map(({ key }) => key)
  expect(shared).toEqual([expect.stringContaining('layout-of-vm-')])
})

it('a schedule that was missed while the host was off is made up for once', async () => {
  const { t, at, runs, names } = await withSchedule()
  await using _ = t
  await at('18:20')
  await at('18:21')
  expect(runs()).toHaveLength(1)
  expect(await names()).toEqual(['18:20'])
})

it('a clock that was ahead does not stop the schedule', async () => {
  const { t, at, names } = await withSchedule()
  await using _ = t
  await at('20:00')
  await at('11:10')
  await at('12:00')
  expect(await names()).toEqual(['20:00', '12:00'])
})

it('snapshots that linked clones are based on are kept, and the others are deleted all the same', async () => {
  const { t, id, at, names } = await withSchedule()
  await using _ = t
  await at('11:00')
  const snapshotId = (await t.service.snapshots.list(id)).snapshots[0]?.id
  const wanted = VmClone.parse({ name: 'copy', linked: true, snapshotId })
  await t.ended(t.service.clone(id, wanted, { name: 'tester' }).then(({ task }) => task))
  for (const time of ['12:00', '13:00', '14:00', '15:00']) expect((await at(time))?.error).toBeNull()
  expect(await names()).toEqual(['11:00', '14:00', '15:00'])
})

it('a busy VM gets its snapshot afterwards', async () => {
  const { t, id, at, runs, names } = await withSchedule()
  await using _ = t
  const busy = Promise.withResolvers<void>()
  const spec = { kind: 'x', title: 'x', targets: [{ kind: 'vms', id, name: 'web-1' } as const], requestor: 'tester' }
  const task = await t.core.tasks.start(spec, () => busy.promise)
  await at('11:00')
  expect(runs()).toEqual([])
  busy.resolve()
  await t.core.tasks.wait(task.id)
  await at('11:05')
  expect(await names()).toEqual(['11:05'])
})

it('a snapshot that cannot be taken is a failed task, and not retried until the next is due', async () => {
  const { t, id, at, runs } = await withSchedule({ disks: [] })
  await using _ = t
  expect((await at('11:00'))?.error?.message).toContain('has no disks')
  await at('11:10')
  expect(runs()).toHaveLength(1)
  await t.service.schedules.set(id, hourly({ enabled: false }), (await t.service.schedules.get(id)).revision)
  await at('12:00')
  expect(runs()).toHaveLength(1)
  expect((await t.service.schedules.get(id)).view.state.nextAt).toBeNull()
})

it('the schedule is deleted with its VM', async () => {
  const { t, id } = await withSchedule()
  await using _ = t
  await t.ended(t.service.remove(id, true, { name: 'tester' }))
  expect((await t.core.store.list('/limiquantix/v1/settings/snapshot-schedule-')).entries).toEqual([])
})

import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import type { Principal } from '../../core/api/http.ts'
import { SnapshotSchedule } from '../../model/schedules/schedule.schema.ts'
import { VmScheduleCreate } from '../../model/schedules/vm-schedule.schema.ts'
import { protectedHosts, SOON } from '../../testing/protected-hosts.ts'
import { BY, testVms } from '../../testing/vms.ts'
import { createVmScheduleService } from './vm-schedule.service.ts'
import { workOfSchedules } from './vm-schedule.work.ts'

type Host = Pick<Awaited<ReturnType<typeof testVms>>, 'core' | 'service'>

const ADA: Principal = { id: 'ada', name: 'ada', role: 'administrator', via: 'session' }
/** 01:30 UTC in winter. This time does not exist on 28 March 2027, and occurs twice on 31 October. */
const NIGHTLY = { every: 'day', time: '02:30', timeZone: 'Europe/Berlin' }
const setClock = (time: string) => vi.setSystemTime(new Date(`2027-${time}Z`))

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: new Date('2027-03-26T12:00Z') }))
afterEach(() => void vi.useRealTimers())

function scheduling({ core, service: vms }: Host, isAllowed = () => true) {
  const service = createVmScheduleService(core, isAllowed)
  vms.schedules.include(workOfSchedules(core, service, vms))
  const tasks = () => core.tasks.list({ limit: 100 }).items.filter(({ requestor }) => requestor === 'system')
  return {
    service,
    async create(fields: object) {
      const body = VmScheduleCreate.parse({ name: 'nightly', tags: ['lab'], schedule: NIGHTLY, ...fields })
      const created = await service.create(body, undefined, ADA)
      await vms.schedules.tick()
      return created
    },
    /** The kinds of the tasks that begin at this time, or their errors. */
    async at(time: string) {
      const before = new Set(tasks().map(({ id }) => id))
      setClock(time)
      await vms.schedules.tick()
      const ended = await Promise.all(tasks().flatMap(({ id }) => (before.has(id) ? [] : core.tasks.wait(id))))
      return ended.map(({ kind, error }) => error?.message ?? kind)
    },
  }
}

it.each(['start', 'shutdown', 'reboot', 'stop', 'snapshot'])(
  '%s runs once across a migration, a restart and both changes of the clock',
  async action => {
    await using hosts = await protectedHosts()
    const { a, b } = hosts
    const isOn = action !== 'start'
    const id = await hosts.make('web', { tags: ['Lab'], start: isOn })
    await hosts.make('other', { start: isOn })
    const once = [action === 'snapshot' ? 'vm.scheduled-snapshot' : `vm.${action}`]
    /** A second run would have an effect again. */
    const undo = async ({ core, service }: Host) => {
      if ((service.get(id).vm.state.power === 'running') !== isOn)
        await core.tasks.wait((await service.power(id, isOn ? 'start' : 'stop', BY)).id)
    }
    const [alpha, bravo] = [scheduling(a), scheduling(b)]
    await alpha.create({ action })
    expect([await alpha.at('03-27T01:29'), await bravo.at('03-27T01:30'), await alpha.at('03-27T01:30')]).toEqual([
      [],
      [],
      once,
    ])
    await undo(a)

    await a.ended(a.service.migration.migrate(id, { live: isOn }, BY))
    await expect
      .poll(() => b.service.get(id).vm.state, SOON)
      .toMatchObject({ hostId: b.core.hostId, power: isOn ? 'running' : 'off', taskId: null })
    // The clock of the new host is a little behind.
    for (const time of ['03-27T01:29', '03-27T01:31', '03-28T00:30'])
      expect(await bravo.at(time)).not.toContain(once[0])
    expect([await alpha.at('03-28T01:30'), await bravo.at('03-28T01:30')]).toEqual([[], once])
    await undo(b)

    await b.service.close()
    const service = await b.again()
    // It has a task engine of its own.
    const next = { core: service.backups.context.core as Host['core'], service }
    const restarted = scheduling(next)
    expect([await restarted.at('03-28T01:31'), await restarted.at('10-31T00:30')]).toEqual([[], once])
    await undo(next)
    expect(await restarted.at('10-31T01:30')).toEqual([])
  },
)

it('waits for a host in maintenance mode, and reports a shutdown that is too late', async () => {
  await using t = await testVms()
  const id = await t.make({ tags: ['lab'], start: true })
  await t.service.schedules.set(id, SnapshotSchedule.parse({ every: 'hour', keep: 1 }), 0)
  const { create, at } = scheduling(t)
  await create({ action: 'shutdown' })
  t.platform.whyNoVms = 'alpha is in maintenance mode'
  expect(await at('03-27T01:30')).toEqual([])
  expect(await at('03-27T01:46')).toEqual([expect.stringContaining('It was skipped')])
  delete t.platform.whyNoVms
  expect([await at('03-27T01:47'), await at('03-27T01:48')]).toEqual([['vm.scheduled-snapshot'], []])
})

it('does not act for an author who has lost the permission', async () => {
  let isAllowed = true
  await using t = await testVms()
  await t.make({ tags: ['lab'], start: true })
  const { create, at } = scheduling(t, () => isAllowed)
  await create({ action: 'stop' })
  isAllowed = false
  expect(await at('03-27T01:30')).toEqual([expect.stringContaining('Its author, ada, no longer')])
  await expect(create({ name: 'other', action: 'stop' })).rejects.toMatchObject({ code: 'forbidden' })
})

it('a tag or a time that is set just after a run takes effect at the next one', async () => {
  await using t = await testVms()
  const id = await t.make({ tags: ['lab'], start: true })
  const { create, at, service } = scheduling(t)
  const created = await create({ action: 'stop' })
  const tag = (tags: string[]) => t.service.update(id, { tags }, t.service.get(id).revision)
  await tag([])
  await at('03-27T01:30')
  await tag(['lab'])
  expect([await at('03-27T01:31'), await at('03-27T01:40')]).toEqual([[], []])
  await service.update(created, { schedule: { ...created.config.schedule, time: '02:35' } }, ADA)
  expect([await at('03-27T01:41'), await at('03-28T01:35')]).toEqual([[], ['vm.stop']])
})

it("keeps its snapshots apart from those of the VM's own schedule", async () => {
  await using t = await testVms()
  const folder = await t.service.folders.create({ name: 'Lab', parentId: null })
  const id = await t.make({ folderId: folder.id })
  await t.service.schedules.set(id, SnapshotSchedule.parse({ every: 'day', time: '06:00', keep: 1 }), 0)
  const { create, at } = scheduling(t)
  await create({ action: 'snapshot', keep: 2, tags: [], folderIds: [folder.id] })
  for (const day of [27, 28, 29]) for (const time of ['02:00', '06:00']) await at(`03-${day}T${time}`)
  const { snapshots } = await t.service.snapshots.list(id)
  expect(snapshots.map(({ createdAt }) => createdAt.slice(8, 13))).toEqual(['28T02', '29T02', '29T06'])
})

it('refuses a schedule that would never act', async () => {
  await using t = await testVms()
  const { create } = scheduling(t)
  await expect(create({ action: 'stop', tags: [] })).rejects.toThrow('Select VMs')
  await expect(create({ action: 'stop', schedule: { every: 'once', date: '2027-01-01' } })).rejects.toThrow('passed')
})

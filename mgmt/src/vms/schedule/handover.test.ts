import { expect, it } from 'vitest'
import { SnapshotSchedule } from '../../model/schedules/schedule.schema.ts'
import { recordKey } from '../../testing/keys.ts'
import { protectedHosts, SOON } from '../../testing/protected-hosts.ts'
import { BY } from '../../testing/vms.ts'
import { scheduleStore } from './schedule.store.ts'

const DAY_MS = 86_400_000
/** Not due during the test. */
const daily = () =>
  SnapshotSchedule.parse({ every: 'day', keep: 2, time: new Date(Date.now() + DAY_MS / 2).toISOString().slice(11, 16) })

it.each([
  ['migration', 0],
  ['migration', 1],
  ['failover', 0],
  ['failover', 1],
])('after a %s, the new host makes up for %i missed snapshots', async (way, missed) => {
  await using hosts = await protectedHosts()
  const { a, b } = hosts
  const id = await hosts.make('web', { start: false })
  await scheduleStore(a.core.hostStore).put(id, { schedule: daily(), doneAt: Date.now() - missed * DAY_MS }, 0)
  await a.ended(a.service.power(id, 'start', BY))
  if (way === 'migration') await a.ended(a.service.migration.migrate(id, { live: true }, BY))
  else {
    const replicated = async () => (await hosts.store.get(recordKey('settings', `failover-state-${id}`)))?.value
    await expect.poll(replicated, SOON).toHaveProperty('schedule')
    hosts.isolate()
    await hosts.takeOver(id)
  }
  const isIdle = () =>
    expect.poll(() => b.service.get(id).vm.state, SOON).toMatchObject({ power: 'running', taskId: null })
  await isIdle()
  await b.service.schedules.tick()
  await isIdle()
  expect((await b.service.snapshots.list(id)).snapshots).toHaveLength(missed)
})

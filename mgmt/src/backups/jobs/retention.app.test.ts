import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { actionOn, type BackupSite, backupSite } from '../../testing/backups/site.ts'
import type { BackupEngine } from '../engine/engine.driver.ts'
import { failure } from '../engine/failure.rules.ts'

/** What a change of a job would make expire. The tests build on each other. */

const JOB = '/backup-jobs/all'
let t: BackupSite

const edit = (body: object, query = '') => t.send('PATCH', `${JOB}${query}`, body)
const idsOf = async (isWanted = (_: { expires?: boolean | undefined }) => true) =>
  (await t.backups()).filter(isWanted).map(({ id }) => id)

beforeAll(async () => {
  t = await backupSite('alpha')
  await t.done('/vms', { name: 'db', memoryMiB: 256, disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }] })
  const db: Vm = await t.send('GET', '/vms/db')
  const job = { name: 'all', backupTargetId: 'vault', allVms: true, schedule: { every: 'once', date: '2099-01-01' } }
  await t.send('POST', '/backup-jobs', { ...job, retention: { last: 9 } })
  for (const _ of [1, 2]) await t.done(`${JOB}/actions/run`)
  await edit({ excludedDisks: [{ vmId: db.id, id: db.config.disks[1]?.id }] })
  for (const _ of [3, 4, 5]) await t.done(`${JOB}/actions/run`)
  await t.done(actionOn((await t.backups())[1], 'hold'), {})
}, 120_000)
afterEach(() => void vi.restoreAllMocks())
afterAll(() => t.close())

it('is refused with the backups that it would cost, also when the job is enabled later', async () => {
  const loss = { kind: 'data', message: expect.stringContaining('would delete 2 of the 5 backups of "all"') }
  const refusal = { code: 'would_lose', details: { losses: [loss] } }
  expect((await edit({ retention: { last: 5 } })).config.retention.last).toBe(5)
  expect(await edit({ retention: { last: 1 } })).toMatchObject(refusal)
  expect((await edit({ enabled: false, retention: { last: 1 } })).config.retention.last).toBe(1)
  expect(await edit({ enabled: true })).toMatchObject(refusal)
  expect(await idsOf(({ expires }) => expires === true)).toEqual([])
})

it('is refused while the target cannot be read', async () => {
  vi.spyOn(t.service.engine as BackupEngine, 'list').mockRejectedValue(failure('unreachable'))
  await t.run('/backup-targets/vault/actions/rescan')
  expect(await edit({ enabled: true })).toMatchObject({
    code: 'would_lose',
    message: expect.stringContaining('cannot be read'),
  })
  expect((await edit({ quiesce: false })).config.quiesce).toBe(false)
})

it('once accepted, marks exactly the backups that the next maintenance deletes', async () => {
  await t.backups()
  await edit({ enabled: true }, '?acceptLoss=data')
  expect((await edit({ quiesce: true })).config, 'is not asked again').toMatchObject({ enabled: true, quiesce: true })
  const kept = await idsOf(({ expires }) => expires !== true)
  expect(await t.done('/backup-targets/vault/actions/maintain')).toContain(
    'Deleted 2 backups\nDeleted 4 settings reports',
  )
  expect(await idsOf()).toEqual(kept)
  expect(await idsOf(({ expires }) => expires === true)).toEqual([])
})

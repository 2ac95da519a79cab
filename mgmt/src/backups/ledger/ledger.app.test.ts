import { rmSync } from 'node:fs'
import { glob } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { openKind } from '../../core/kinds/kind-store.ts'
import { newId } from '../../core/lib/id.ts'
import { actionOn, type BackupSite, backupSite } from '../../testing/backups/site.ts'
import { targetKind } from '../backup.kind.ts'
import { backupStore } from '../backup.store.ts'
import type { Backup } from '../catalog/backup.schema.ts'
import type { BackupEngine } from '../engine/engine.driver.ts'
import { failure, failureIn } from '../engine/failure.rules.ts'

/** What stays on a target, and what is missed there. Each test has a VM and a job of its own, which keeps one backup. */

const TARGET = '/backup-targets/vault'
const MISSING = 'Backups are missing from the target vault'
let t: BackupSite
let engine: BackupEngine

const backupsOf = async (name: string) => (await t.backups()).filter(({ vmName }) => vmName === name)
const maintain = () => t.run(`${TARGET}/actions/maintain`)
const deleteVm = async (name: string) =>
  await t.deps.core.tasks.wait((await t.send('DELETE', `/vms/${name}?deleteVolumes=true`)).taskId)
const alertsAfterListing = () => t.backups().then(t.alertTitles)

async function backUp(name: string): Promise<Backup> {
  await t.done(`/backup-jobs/${name}/actions/run`)
  return (await backupsOf(name))[0] ?? expect.fail('there is no backup')
}

async function firstBackupOf(name: string): Promise<Backup> {
  await t.done('/vms', { name, memoryMiB: 256, disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }] })
  const schedule = { every: 'once', date: '2099-01-01' }
  await t.send('POST', '/backup-jobs', {
    name,
    backupTargetId: 'vault',
    vmIds: [name],
    schedule,
    retention: { last: 1 },
  })
  return await backUp(name)
}

async function vanish({ id }: { id: string }): Promise<void> {
  for await (const file of glob(join(t.storage, '*', `${id}.json`))) rmSync(file)
}

async function vanishHolds(targetId: string): Promise<void> {
  const { repository } = await t.service.open(targetId)
  const stored = await engine.list(repository, { signal: new AbortController().signal })
  for (const hold of stored.filter(({ subject }) => subject.startsWith('hold-'))) await vanish(hold)
}

/** The maintenance that falls due must not start at the scheduler's next tick, in the middle of a test. */
async function daysPass(days: number): Promise<void> {
  const later = new Date(Date.now() + days * 86_400_000)
  const { id } = await t.send('GET', TARGET)
  await backupStore(t.deps.core).noteStatus(id, { maintainedAt: later.toISOString() })
  vi.setSystemTime(later)
}

beforeAll(async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2040-03-01T13:00:00Z'), shouldAdvanceTime: true })
  t = await backupSite('alpha')
  engine = t.service.engine as BackupEngine
})
afterEach(async () => {
  vi.restoreAllMocks()
  await t.send('PATCH', TARGET, { readOnly: false })
  await t.done(`${TARGET}/actions/repair`)
  for (const { id } of (await t.send('GET', '/backup-jobs')).items) await t.send('DELETE', `/backup-jobs/${id}`)
})
afterAll(async () => {
  vi.useRealTimers()
  await t.close()
})

describe('retention keeps', () => {
  it('the last backup of a disk that the job has excluded since', async () => {
    await firstBackupOf('db')
    const complete = await backUp('db')
    const { id: vmId, config } = await t.send('GET', '/vms/db')
    const exclude = (disks: { id: string }[]) =>
      t.send('PATCH', '/backup-jobs/db', { excludedDisks: disks.map(({ id }) => ({ vmId, id })) })
    await exclude(config.disks.slice(1))
    await backUp('db')
    const partial = await backUp('db')
    expect(await t.done(`${TARGET}/actions/maintain`)).toMatch(/Keeping db of .*, the last backup of a disk/)
    expect(await backupsOf('db')).toMatchObject([{ id: partial.id }, { id: complete.id }])

    await exclude(config.disks.slice(0, 1))
    const ofOtherDisk = await backUp('db')
    await maintain()
    expect(await backupsOf('db')).toMatchObject([{ id: ofOtherDisk.id }, { id: partial.id }])
    await exclude([])
    await backUp('db')
    await maintain()
    expect(await backupsOf('db')).toHaveLength(1)
  })

  it('a backup whose hold has vanished, until it is released', async () => {
    const held = await firstBackupOf('audited')
    await t.done(actionOn(held, 'hold'), { reason: 'audit' })
    await backUp('audited')
    await vanishHolds(held.backupTargetId)
    expect((await maintain()).error).toBeNull()
    expect((await backupsOf('audited'))[1]).toMatchObject({ id: held.id, hold: { reason: 'audit' } })
    const deletion = await t.send('POST', `${TARGET}/actions/delete-backups`, { backupIds: [held.id] })
    expect(deletion.message).toContain('is on hold')
    await t.done(actionOn(held, 'release-hold'))
    await maintain()
    expect(await backupsOf('audited')).toHaveLength(1)
  })
})

describe('a backup that vanishes is missed', () => {
  it('when its VM was deleted, and a newer one remains', async () => {
    const older = await firstBackupOf('retired')
    await backUp('retired')
    await deleteVm('retired')
    await vanish(older)
    expect(await alertsAfterListing()).toEqual(['Backup job retired backs up nothing', MISSING])
  })

  it('when an earlier attempt to delete it has failed', async () => {
    const backup = await firstBackupOf('spared')
    vi.spyOn(engine, 'forget').mockRejectedValueOnce(failure('refused'))
    await t.run(`${TARGET}/actions/delete-backups`, { backupIds: [backup.id] })
    await daysPass(2)
    await t.backups()
    await vanish(backup)
    expect(await alertsAfterListing()).toEqual([MISSING])
  })

  it('when it was first listed before its VM came here', async () => {
    const other = await backupSite('bravo', t.storage)
    await other.done('/vms', { name: 'moved', memoryMiB: 256, disks: [{ sizeGiB: 1 }] })
    await other.done('/vms/moved/actions/back-up', { backupTargetId: 'vault' }).finally(other.close)
    const backup = (await backupsOf('moved'))[0] ?? expect.fail('there is no backup')
    await t.done(actionOn(backup, 'restore'), { identity: 'takeover' })
    await daysPass(9)
    expect(await backupsOf('moved')).toMatchObject([{ lineage: 'own' }])
    await vanish(backup)
    expect(await alertsAfterListing()).toEqual([MISSING])
  })

  it('also after the target has been made read-only to protect it', async () => {
    await vanish(await firstBackupOf('attacked'))
    await t.backups()
    await t.send('DELETE', '/backup-jobs/attacked')
    expect((await t.send('PATCH', TARGET, { readOnly: true })).config.readOnly).toBe(true)
    expect(await alertsAfterListing()).toEqual([MISSING])
    await t.send('PATCH', TARGET, { readOnly: false })
    expect((await maintain()).error?.message).toContain('These backups are gone')
  })
})

it('what was deleted while the target was read-only is not missed', async () => {
  const backup = await firstBackupOf('lent')
  await t.send('DELETE', '/backup-jobs/lent')
  await t.send('PATCH', TARGET, { readOnly: true })
  await vanish(backup)
  await t.send('PATCH', TARGET, { readOnly: false })
  expect(await alertsAfterListing()).toEqual([])
})

it('what was deleted through another target of the same repository is not missed', async () => {
  const { backupTargetId } = await firstBackupOf('joined')
  // The API refuses a second target, but a host that joins brings its own.
  const targets = openKind(t.deps.core, targetKind)
  await targets.create({ id: newId(), name: 'brought', config: (await targets.require(backupTargetId)).config })
  await t.done('/backup-targets/brought/actions/rescan')
  await backUp('joined')
  await maintain()
  await t.done('/backup-targets/brought/actions/rescan')
  const alerts = await t.alertTitles()
  await t.send('DELETE', '/backup-targets/brought')
  expect(alerts).toEqual([])
})

it('a file at which the disk fails stops expiry until it can be read again', async () => {
  await firstBackupOf('unlucky')
  await backUp('unlucky')
  const pack = 'a'.repeat(64)
  const { check } = engine
  vi.spyOn(engine, 'check').mockImplementation(async (repository, options, operation) => {
    const readsIt = options.readData?.of === 1 || repository.damagedPacks?.includes(pack)
    if (readsIt) throw failureIn([pack], 'io_error', 'the file data/aa cannot be read')
    return await check(repository, options, operation)
  })
  await t.run(`${TARGET}/actions/verify`)
  expect((await t.send('GET', TARGET)).state).toMatchObject({
    status: 'damaged',
    problem: expect.stringContaining('data/aa'),
  })
  expect((await maintain()).error?.message).toContain('I/O error')
  expect(await backupsOf('unlucky')).toHaveLength(2)
  vi.restoreAllMocks()
  await maintain()
  expect(await backupsOf('unlucky')).toHaveLength(1)
  expect(await t.alertTitles()).toEqual([])
})

it('a standby takes the newest backup that is not damaged', async () => {
  const intact = await firstBackupOf('followed')
  const damaged = await backUp('followed')
  await t.service.noteUnreadable(damaged.backupTargetId, [], damaged.id)
  const standby = { name: 'spare', backupTargetId: 'vault', sourceVmId: intact.vmId, enabled: false }
  await t.send('POST', '/standby-vms', standby)
  await t.done('/standby-vms/spare/actions/refresh')
  expect((await t.send('GET', '/standby-vms/spare')).state.backupTime).toBe(intact.time)
})

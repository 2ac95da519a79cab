import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { actionOn, type BackupSite, backupSite, PASSPHRASE } from '../../testing/backups/site.ts'

/** Two installations that write to one repository. The tests build on each other. */

const job = { name: 'all', backupTargetId: 'vault', allVms: true, schedule: { every: 'once', date: '2099-01-01' } }
const RUN = '/backup-jobs/all/actions/run'
const MAINTAIN = '/backup-targets/vault/actions/maintain'
const CHANGE = '/backup-targets/vault/actions/change-passphrase'
let a: BackupSite
let b: BackupSite
let prod: Vm

const lineagesAt = async (site: BackupSite) =>
  (await site.backups()).map(({ installation, lineage }) => `${installation?.name} ${lineage}`)
const refreshed = async (site: BackupSite) => {
  await site.done('/standby-vms/spare/actions/refresh')
  return (await site.send('GET', '/standby-vms/spare')).state
}

beforeAll(async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2040-03-01T13:00:00Z'), shouldAdvanceTime: true })
  a = await backupSite('alpha')
  b = await backupSite('bravo', a.storage)
  await a.done('/vms', { name: 'prod', memoryMiB: 256, disks: [{ sizeGiB: 1 }], nics: [{ networkId: 'uplink' }] })
  prod = await a.send('GET', '/vms/prod')
  await a.send('POST', '/backup-jobs', { ...job, retention: { last: 1 } })
  await a.done(RUN)
})
afterAll(async () => {
  vi.useRealTimers()
  for (const site of [b, a]) await site.close()
})

it('a copy at the other site has an identity of its own, and a takeover is refused beside its source', async () => {
  const [backup] = await b.backups()
  for (const body of [{ start: true }, { instant: true }])
    expect((await b.send('POST', actionOn(backup, 'restore'), body)).message).toContain('Set identity')
  await b.done(actionOn(backup, 'restore'), { name: 'copy', identity: 'copy' })
  const copy: Vm = await b.send('GET', '/vms/copy')
  expect(copy.id).not.toBe(prod.id)
  expect(copy.config.nics[0]?.mac).not.toBe(prod.config.nics[0]?.mac)
  await b.deps.core.tasks.wait((await b.send('DELETE', '/vms/copy?deleteVolumes=true')).taskId)
  const refusal = await a.send('POST', actionOn(backup, 'restore'), { name: 'twin', identity: 'takeover' })
  expect(refusal.message).toContain('"prod" still has the identity')
})

it('the backups of a rehearsal with the same id are not those of the production VM', async () => {
  const [original] = await b.backups()
  const takeover = { name: 'rehearsal', identity: 'takeover' }
  expect(await b.done(actionOn(original, 'restore'), takeover)).toContain('takes over the identity')
  // The restored job has the id of the first site's.
  const [report] = (await b.send('GET', '/backup-targets/vault/settings')).hosts
  await b.done(`/backup-targets/vault/settings/${report.id}/actions/restore`, {})
  await b.send('PATCH', '/backup-jobs/all', { enabled: true })
  await b.done(RUN)
  for (const site of [a, b]) await site.done(MAINTAIN)
  expect(await lineagesAt(a)).toEqual(['bravo other', 'alpha own'])
  expect(await lineagesAt(b)).toEqual(['bravo own', 'alpha inherited'])
  expect((await a.send('GET', '/backups/coverage')).items).toMatchObject([{ backups: 1, lastBackupAt: original?.time }])

  const inPlace = actionOn((await a.backups())[0], 'restore')
  expect((await a.send('POST', inPlace, { replaceVmId: 'prod' })).message).toContain('Another installation made')
  await a.done(inPlace, { replaceVmId: 'prod', allowOtherInstallation: true })
})

it('a standby stays with its installation, also when its backup has expired, until another is chosen', async () => {
  const standby = { name: 'spare', backupTargetId: 'vault', sourceVmId: prod.id, enabled: false }
  await b.send('POST', '/standby-vms', standby)
  expect(await refreshed(b)).toMatchObject({ installation: { name: 'alpha' } })
  await b.done(RUN)
  await a.done(RUN)
  await a.done(MAINTAIN)
  await b.done(RUN)
  const [ofBravo, ofAlpha] = await b.backups()
  expect(await refreshed(b)).toMatchObject({ backupTime: ofAlpha?.time })

  const choose = (id: string | undefined) => b.send('PATCH', '/standby-vms/spare', { sourceInstallationId: id })
  expect((await choose(prod.id)).message).toContain('from this installation')
  for (const backup of [ofBravo, ofAlpha]) {
    await choose(backup?.installation?.id)
    expect(await refreshed(b)).toMatchObject({ backupTime: backup?.time })
  }
})

it('a hold is respected by retention, and by the other site', async () => {
  const held = (await a.backups()).find(({ lineage }) => lineage === 'own')
  for (const reason of ['audit, 2040', 'again']) await a.done(actionOn(held, 'hold'), { reason })
  await a.done(RUN)
  await a.done(MAINTAIN)
  const find = async () => (await b.backups()).find(({ id }) => id === held?.id)
  expect((await find())?.hold).toMatchObject({ by: expect.stringContaining('administrator'), reason: 'audit, 2040' })
  const deletion = await b.send('POST', '/backup-targets/vault/actions/delete-backups', { backupIds: [held?.id] })
  expect(deletion.message).toContain('is on hold')

  await b.done(actionOn(held, 'release-hold'))
  await a.done(MAINTAIN)
  expect(await find(), 'the site of the VM has not released it yet').toBeDefined()
  await a.done(actionOn(held, 'release-hold'))
  await a.done(MAINTAIN)
  expect(await find()).toBeUndefined()
  expect(await a.alertTitles()).toEqual([])
})

it('a deletion notices a hold that its list does not show yet', async () => {
  const [backup] = await b.backups()
  await a.done(actionOn(backup, 'hold'), {})
  const { error } = await b.run('/backup-targets/vault/actions/delete-backups', { backupIds: [backup?.id] })
  expect(error?.message).toContain('is on hold')
})

it('the former passphrase serves the other site until it is revoked', async () => {
  const passphrase = 'the second passphrase'
  expect((await a.send('POST', CHANGE, { passphrase: 'short' })).code).toBe('invalid_request')
  expect((await a.send('POST', CHANGE, { passphrase: PASSPHRASE })).message).toContain('current passphrase')
  await a.done(CHANGE, { passphrase, keepFormer: true })
  await a.service.tick()
  await b.done(RUN)
  expect(await a.alertTitles()).toEqual(['The former passphrase of the backup target vault is still valid'])
  expect((await a.send('POST', CHANGE, { passphrase: 'the third passphrase' })).message).toContain('Revoke it first')
  expect(JSON.stringify([await a.send('GET', '/backup-targets'), await a.send('GET', '/tasks')])).not.toMatch(
    /for the tests|second passphrase/,
  )

  await a.done('/backup-targets/vault/actions/revoke-passphrase')
  expect(await a.alertTitles()).toEqual([])
  expect((await b.run(RUN)).error?.message).toContain('passphrase does not open')
  expect((await b.run(CHANGE, { passphrase: 'wrong', existing: true })).error?.message).toContain('does not open')
  await b.done(CHANGE, { passphrase, existing: true })
  for (const site of [a, b]) await site.done(RUN)
})

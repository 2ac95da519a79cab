import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import type { Task } from '../core/tasks/task.schema.ts'
import { type TestApp, testApp } from '../testing/app.ts'
import type { Backup, BackupCoverage } from './catalog/backup.schema.ts'

const SOON = { timeout: 20_000 }
const passphrase = 'a passphrase for the tests'
const s3 = (bucket: string) => ({
  type: 's3',
  endpoint: 's3.example',
  bucket,
  accessKeyId: 'id',
  secretAccessKey: 'very-secret',
})
const schedule = { every: 'day', time: '02:00' }
let t: TestApp

const send = async (method: 'GET' | 'POST' | 'PATCH' | 'DELETE', path: string, body?: object) => {
  const response = await t.send(
    method,
    `/api/v1${path}`,
    { ...(await t.token('administrator')), 'if-match': '*' },
    body,
  )
  return response.body && response.json()
}
const run = async (path: string, body?: object): Promise<Task> => {
  const response = await send('POST', path, body)
  expect(response.message).toBeUndefined()
  return await t.deps.core.tasks.wait(response.taskId)
}
const done = async (path: string, body?: object) => expect((await run(path, body)).error).toBeNull()
const addTarget = (name: string) => done('/backup-targets', { name, location: s3(name), passphrase })
const backups = async (query: string): Promise<Backup[]> => (await send('GET', `/backups?${query}`)).items
const namesOn = async (target: string) => (await backups(`backupTargetId=${target}`)).map(each => each.vmName).sort()
const problems = async () => (await t.deps.features.backups.service.problems()).map(({ title }) => title)
const running = () => t.deps.core.tasks.list({ limit: 20 }).items.filter(task => task.endedAt === null)
const idle = () => vi.waitFor(() => expect(running()).toEqual([]), SOON)
const tickAt = async (time: string) => {
  vi.setSystemTime(`2040-03-${time}:00Z`)
  await t.deps.features.backups.service.tick()
}

beforeAll(async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2040-03-01T13:00:00Z'), shouldAdvanceTime: true })
  t = await testApp({ host: 'alpha' })
  await t.logIn()
  await send('POST', '/folders', { name: 'shop' })
  await send('POST', '/folders', { name: 'data', parentId: 'shop' })
  for (const vm of [{ name: 'web', tags: ['Production'] }, { name: 'db', folderId: 'data' }, { name: 'lab' }])
    await done('/vms', { ...vm, memoryMiB: 256, disks: [{ sizeGiB: 1 }] })
}, 60_000)
afterAll(async () => {
  vi.useRealTimers()
  await t.close()
})

it('takes an address as it is pasted, and never returns a secret', async () => {
  const location = { ...s3(' s3://near/ '), endpoint: ' HTTPS://S3.example/ ', prefix: '/site//a/' }
  await done('/backup-targets', { name: 'near', location, passphrase })
  const target = await send('GET', '/backup-targets/near')
  expect(target.state).toMatchObject({ status: 'healthy', address: 's3:https://s3.example/near/site/a' })
  const support = await t.deps.features.backups.supportData?.['backup-targets']?.('')
  const shown = [
    target,
    support,
    await send('GET', '/tasks'),
    await send('PATCH', '/backup-targets/near', { location }),
  ]
  expect(JSON.stringify(shown)).not.toMatch(/very-secret|for the tests/)
  const asOperator = await t.send('POST', '/api/v1/backup-targets/near/actions/maintain', await t.token('operator'))
  expect(asOperator.statusCode).toBe(403)
})

it('refuses unusable targets, and stores nothing of them', async () => {
  const near = { ...s3('near'), prefix: 'site/a' }
  const wanted = { name: 'bad', location: near, passphrase }
  for (const bad of [
    { endpoint: 'ftp://x' },
    { endpoint: 'https://u:p@x' },
    { prefix: 'a/../b' },
    { caCertificate: 'x' },
  ])
    expect((await send('POST', '/backup-targets', { ...wanted, location: { ...near, ...bad } })).code).toBe(
      'invalid_request',
    )
  expect((await send('POST', '/backup-targets', { ...wanted, passphrase: 'short' })).code).toBe('invalid_request')
  const failureOf = async (more: object) => (await run('/backup-targets', { ...wanted, ...more })).error?.message
  expect(await failureOf({})).toContain('"near" already uses this repository')
  expect(await failureOf({ existing: true, passphrase: 'wrong' })).toContain('does not open')
  expect(await failureOf({ passphrase: 'quite another passphrase' })).toContain('This location is not empty')
  expect(await failureOf({ existing: true, location: s3('empty') })).toContain('no repository')
  expect(await failureOf({ location: { type: 'nfs', server: 'nas:/private' } })).toContain('denies')
  expect((await send('PATCH', '/backup-targets/near', { location: s3('other') })).message).toContain('not at this')
  expect((await send('GET', '/backup-targets')).total).toBe(1)
})

it('runs a job once each time that it is due, copies its backups, and lets old ones expire', async () => {
  await addTarget('far')
  const copy = { copyBackupTargetId: 'far', copyRetention: { last: 2 } }
  const job = { name: 'nightly', backupTargetId: 'near', schedule, retention: { last: 1 }, ...copy }
  expect((await send('POST', '/backup-jobs', job)).message).toContain('Select VMs')
  const { state } = await send('POST', '/backup-jobs', { ...job, tags: ['production'], folderIds: ['shop'] })
  expect(state).toMatchObject({ vms: 2, nextAt: '2040-03-02T02:00:00.000Z' })
  await done('/vms/web/actions/back-up', { backupTargetId: 'near' })
  for (const time of ['02T01:50', '02T02:01', '02T02:30']) await tickAt(time).then(idle)
  expect(await namesOn('near')).toEqual(['db', 'web', 'web'])
  await done('/backup-jobs/nightly/actions/run')
  await tickAt('02T12:01').then(idle)
  expect([await namesOn('near'), await namesOn('far')].map(String)).toEqual(['db,web,web', 'db,db,web,web'])
  expect((await send('GET', '/backup-targets/near')).state.verifiedAt).toMatch(/^2040-03-02T12/)
  const rows: BackupCoverage[] = (await send('GET', '/backups/coverage')).items
  expect(rows.map(row => `${row.name} ${row.status} ${row.backups}`)).toEqual([
    'web current 3',
    'db current 2',
    'lab no-job 0',
  ])
  expect((await send('DELETE', '/backup-targets/far')).code).toBe('in_use')
}, 60_000)

it('waits for a busy VM, stays cancelled, and reports the backup that is then missing', async () => {
  const { id, name } = await send('GET', '/vms/web')
  const busy = Promise.withResolvers<void>()
  const spec = { kind: 'vm.test', title: 'Busy', targets: [{ kind: 'vms', id, name }], requestor: 'test' }
  await t.deps.core.tasks.start(spec, () => busy.promise)
  await tickAt('03T02:01')
  const job = () => running().find(({ kind }) => kind === 'backup-job.run')
  await vi.waitFor(() => expect(job()?.log.at(-1)?.message).toBe('Waiting for other tasks to finish: web'), SOON)
  t.deps.core.tasks.cancel(job()?.id ?? '')
  busy.resolve()
  await idle()
  expect(await problems()).toEqual([])
  await tickAt('03T14:01').then(idle)
  expect(await problems()).toEqual(['No recent backup of web'])
  await done('/backup-jobs/nightly/actions/run')
  expect(await problems()).toEqual([])
}, 60_000)

it('raises alerts for a failed job, a full target and a damaged one', async () => {
  await done('/backup-targets', { name: 'full', location: { type: 'nfs', server: 'nas:/error-nospace' }, passphrase })
  await addTarget('error-damaged')
  await send('POST', '/backup-jobs', { name: 'lab', backupTargetId: 'full', vmIds: ['lab'], schedule })
  expect((await run('/backup-jobs/lab/actions/run')).error?.message).toContain('lab: The backup target is full')
  expect((await run('/backup-targets/error-damaged/actions/verify')).error?.code).toBe('verification_failed')
  const alerts = () => t.deps.features.alerts.service.list().filter(each => each.kind === 'backup' && !each.endedAt)
  const titles = [
    'Backup job lab failed for lab',
    'Backup target error-damaged is damaged',
    'Backup target full is nearly full',
  ]
  await vi.waitFor(
    () =>
      expect(
        alerts()
          .map(({ title }) => title)
          .sort(),
      ).toEqual(titles),
    SOON,
  )
}, 60_000)

it('frees space whenever maintenance is requested', async () => {
  for (let time = 0; time < 2; time++)
    expect((await run('/backup-targets/near/actions/maintain')).log.at(-1)?.message).toBe('Freeing unused space')
}, 60_000)

it('boot-tests the backup of a running VM once in each interval', async () => {
  await done('/vms/lab/actions/start')
  await send('PATCH', '/backup-jobs/lab', { backupTargetId: 'near', bootTestDays: 7 })
  await done('/backup-jobs/lab/actions/run')
  await done('/backup-jobs/lab/actions/run')
  const [second, first] = await backups('vmId=lab')
  expect([first?.bootTest?.hasScreenshot, second?.bootTest]).toEqual([true, undefined])
  const path = `/api/v1/backup-targets/near/backups/${first?.id}/screenshot`
  expect((await t.send('GET', path, await t.token('operator'))).rawPayload.toString('ascii', 1, 4)).toBe('PNG')
}, 60_000)

it('finds its backups again in a repository that is connected read-only', async () => {
  const before = await namesOn('far')
  await send('DELETE', '/backup-jobs/nightly')
  await send('DELETE', '/backup-targets/far')
  await done('/backup-targets', { name: 'old', location: s3('far'), passphrase, existing: true, readOnly: true })
  expect(await namesOn('old')).toEqual(before)
  const backupIds = (await backups('backupTargetId=old')).map(({ id }) => id)
  await done(`/backup-targets/old/backups/${backupIds[0]}/actions/restore`, { name: 'restored' })
  expect((await send('POST', '/backup-targets/old/actions/delete-backups', { backupIds })).message).toContain(
    'read-only',
  )
  await send('PATCH', '/backup-targets/old', { readOnly: false })
  await done('/backup-targets/old/actions/delete-backups', { backupIds })
  expect(await namesOn('old')).toEqual([])
}, 60_000)

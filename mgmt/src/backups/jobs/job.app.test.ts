import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { actionOn, type BackupSite, backupSite } from '../../testing/backups/site.ts'
import { mailReceiver, SIGNING_SECRET, webReceiver } from '../../testing/receivers.ts'
import { failure } from '../engine/failure.rules.ts'

const JOB = '/backup-jobs/all'
const RUN = `${JOB}/actions/run`
let t: BackupSite
let db: Vm

const spyOnBackups = () => vi.spyOn(t.service.engine, 'backup')
const volumesOf = async (name: string) =>
  ((await t.send('GET', `/vms/${name}`)) as Vm).config.disks.map(({ volumeId }) => volumeId)

beforeAll(async () => {
  t = await backupSite('alpha')
  await t.done('/vms', { name: 'db', memoryMiB: 256, disks: [{ sizeGiB: 1 }, { sizeGiB: 2 }, { sizeGiB: 3 }] })
  await t.done('/vms', { name: 'web', memoryMiB: 256, disks: [{ sizeGiB: 1 }] })
  db = await t.send('GET', '/vms/db')
  const schedule = { every: 'once', date: '2099-01-01' }
  await t.send('POST', '/backup-jobs', { name: 'all', backupTargetId: 'vault', allVms: true, schedule })
})
afterEach(() => void vi.restoreAllMocks())
afterAll(() => t.close())

it('tries a VM again after the others when its error may pass', async () => {
  spyOnBackups().mockRejectedValueOnce(failure('unreachable'))
  expect(await t.done(RUN)).toMatch(/db will be tried again.*\nweb: backed up.*\nRetry 1 of 2\ndb: backed up/)
  expect(await t.alertTitles()).toEqual([])
})

it.each([
  ['an error that lasts', 'unreachable', 2, 6],
  ['a full target', 'full', 2, 2],
  ['a job without retries', 'unreachable', 0, 2],
] as const)('gives up on %s', async (_, kind, retries, attempts) => {
  await t.send('PATCH', JOB, { retries })
  const backup = spyOnBackups().mockRejectedValue(failure(kind))
  expect((await t.run(RUN)).error?.message).toBe(`2 of 2 VMs failed. db: ${failure(kind).message}`)
  expect(backup).toHaveBeenCalledTimes(attempts)
})

it('sends its report by email and to chats', async () => {
  await using web = await webReceiver()
  await using mail = await mailReceiver({ disabledCommands: ['STARTTLS', 'AUTH'] })
  const chats = ['slack', 'teams', 'ntfy'].map(type => ({ name: type, type, url: `${web.url}/${type}` }))
  const channels = [{ name: 'mail', type: 'email', email: { ...mail.settings, security: 'none', user: '' } }, ...chats]
  for (const channel of channels) await t.send('POST', '/notification-channels', channel)
  await t.send('PATCH', JOB, { reportChannelIds: channels.map(({ name }) => name) })
  await t.done(RUN)
  const received = [
    mail.mails.map(({ content }) => content),
    ...chats.map(({ type }) => web.requests(type === 'ntfy' ? '/' : `/${type}`).map(({ body }) => body)),
  ]
  // The channels also get the alerts of the host.
  const report = expect.stringMatching(/backed up 2 of 2 VMs on alpha.*db: backed up.*web: backed up/s)
  for (const messages of received) expect(messages).toContainEqual(report)
  await t.send('PATCH', JOB, { reportChannelIds: [] })
  for (const { name } of channels) await t.send('DELETE', `/notification-channels/${name}`)
})

it('reports each run, and raises an alert when the report is refused', async () => {
  await using web = await webReceiver()
  const channel = { url: `${web.url}/hook`, secret: SIGNING_SECRET, minSeverity: 'critical' }
  await t.send('POST', '/notification-channels', { ...channel, name: 'ops', type: 'webhook' })
  await t.send('POST', '/notification-channels', { ...channel, name: 'pager', type: 'pagerduty', enabled: false })
  expect((await t.send('PATCH', JOB, { reportChannelIds: ['pager'] })).message).toContain('cannot receive reports')
  await t.send('PATCH', JOB, { reportChannelIds: ['ops'] })
  await t.done(RUN)
  spyOnBackups().mockRejectedValueOnce(failure('full'))
  await t.run(RUN)
  expect(web.webhooks('/hook').filter(({ type }) => type === 'report')).toMatchObject([
    { summary: '[alpha] Backup job all backed up 2 of 2 VMs on alpha', report: { succeeded: true } },
    {
      report: {
        succeeded: false,
        lines: [`db: ${failure('full').message}`, expect.stringContaining('web: backed up')],
      },
    },
  ])

  web.accepts = () => false
  expect((await t.run(RUN)).error?.message).toContain('The backup was stored. The report was not sent to "ops".')
  expect(await t.alertTitles()).toEqual(['Backup job all failed for db and web'])
  await t.send('DELETE', '/notification-channels/ops')
  expect(await t.done(RUN)).toContain('No report is sent to a deleted channel')
})

it('leaves a disk out, which a restore in place keeps and everything else lacks', async () => {
  const diskId = db.config.disks[1]?.id
  expect((await t.send('PATCH', JOB, { excludedDisks: [{ vmId: 'web', id: diskId }] })).message).toContain(
    'has no disk',
  )
  expect((await t.send('PATCH', JOB, { excludedDisks: [{ vmId: 'db', id: 'data' }] })).code).toBe('invalid_request')
  await t.send('PATCH', JOB, { excludedDisks: [{ vmId: 'db', id: diskId }] })
  expect(await t.done(RUN)).toContain('db: backed up without 1 of its disks')
  const backup = (await t.backups()).find(({ vmId }) => vmId === db.id)
  expect(backup).toMatchObject({ excludedDisks: 1, sizeBytes: 4 * 1024 ** 3 })
  const { vm } = await t.send('GET', `/backup-targets/vault/backups/${backup?.id}`)
  expect(vm).toMatchObject({ disks: [{}, {}], excludedDisks: [{ id: diskId }] })

  const before = await volumesOf('db')
  expect(await t.done(actionOn(backup, 'restore'), { replaceVmId: 'db' })).toContain('keeps its current data')
  expect((await volumesOf('db')).map(id => before.indexOf(id))).toEqual([-1, 1, -1])
  expect(await t.done(actionOn(backup, 'restore'), { name: 'db-2' })).toContain('so the VM lacks it')
  expect(await volumesOf('db-2')).toHaveLength(2)
  expect(await t.done(actionOn(backup, 'boot-test'), { timeoutSeconds: 1 })).toContain('without its excluded disks')
  await t.send('POST', '/standby-vms', { name: 'spare', backupTargetId: 'vault', sourceVmId: db.id, enabled: false })
  await t.done('/standby-vms/spare/actions/refresh')
  const { state } = await t.send('GET', '/standby-vms/spare')
  expect(state).toMatchObject({ disks: [{}, {}], excludedDisks: [vm.excludedDisks[0].name] })
})

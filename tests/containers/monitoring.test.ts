import { once } from 'node:events'
import { connect } from 'node:tls'
import { beforeAll, expect, it } from 'vitest'
import type { Forward } from '../../mgmt/src/host/logs/forward.schema.ts'
import type { NotificationChannel } from '../../mgmt/src/model/alerts/channel.schema.ts'
import { freePort } from '../../mgmt/src/testing/ports.ts'
import { ACCESS_TOKEN, OAUTH_CLIENT, tokenServer, webReceiver } from '../../mgmt/src/testing/receivers.ts'
import { BackupRequests } from '../system/backup-requests.ts'
import { hostPath } from '../system/changes.ts'
import type { StageContext } from '../system/context.ts'
import { tolerate } from './lab/health.ts'
import { startNfs } from './lab/nfs.ts'
import { onContainer } from './lab/suite.ts'
import { startExim, startRsyslog, startZabbix } from './monitoring/servers.ts'

const TESTER = '10.0.2.2'
const CHANNELS = '/api/v1/notification-channels'
const slowly = { interval: 2_000 }
const anyRevision = { 'if-match': '*' }

function channelsStage(context: StageContext): void {
  beforeAll(async () => {
    const rule = { target: 'hosts', metric: 'memoryPercent', threshold: 0, minutes: 0 }
    await context.api.post('/api/v1/alert-rules', { name: 'Busy "Zürich"', ...rule })
  })

  it('mails through Exim with OAuth, and repeats a message only for the greylisted recipient, also after a restart', async () => {
    await using exim = await startExim(ACCESS_TOKEN)
    await using login = await tokenServer(exim.tls)
    const { secret, ...client } = OAUTH_CLIENT
    const email = {
      server: `${TESTER}:${exim.port}`,
      security: 'starttls',
      from: 'lqx@example.test',
      to: ['ops@example.test', 'slow@example.test'],
      oauth: { ...client, authority: `https://${TESTER}:${login.port}` },
    }
    await context.api.post(CHANNELS, { name: 'mail', type: 'email', email, secret, ca: exim.tls.cert })
    const state = async () => (await context.api.get<NotificationChannel>(`${CHANNELS}/mail`)).state
    await expect.poll(async () => (await state()).failure, slowly).not.toBeNull()
    expect((await state()).failure?.message).toContain('"451 4.2.0 Greylisted; try again later"')
    const [first = ''] = await exim.received()
    expect(first).toMatch(/H=.*\(\[10\.0\.2\.\d+\]\).* A=xoauth2.* for ops@example.test$/)

    await context.run('systemctl restart limiquantixd')
    await exim.endGreylisting()
    await expect.poll(async () => (await state()).status, slowly).toBe('healthy')
    const [id = ''] = / id=\S+/.exec(first) ?? []
    const copies = (await exim.received()).filter(line => line.includes(id))
    expect(copies.map(line => line.split(' for ').at(-1))).toEqual(email.to)
    await context.api.ok('DELETE', `${CHANNELS}/mail`, { headers: anyRevision })
  })

  it('sends an alert to each chat provider, and to a webhook with a template from the UI', async () => {
    await using web = await webReceiver()
    const url = `http://${TESTER}:${web.port}`
    const { page } = context.visitor
    const field = (label: string) => page.getByRole('dialog').getByLabel(label, { exact: true })
    await page.goto('/alerts?tab=notifications')
    await page.getByRole('button', { name: 'Create channel' }).click()
    await page.getByRole('switch', { name: 'OAuth' }).check()
    await context.visitor.screenshot('an email channel with OAuth')
    await field('Type').selectOption('webhook')
    await field('Name').fill('webhook')
    await field('Webhook URL').fill(`${url}/tickets`)
    await field('Body format').selectOption('json')
    await page.getByRole('switch', { name: 'Send custom headers' }).check()
    await field('Headers').fill('X-Key: 12345')
    await context.visitor.screenshot('a webhook with a template')
    await page.getByRole('button', { name: 'Create', exact: true }).click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    await page.goto('about:blank')

    const providers = {
      discord: { url: `${url}/discord` },
      mattermost: { url: `${url}/mattermost` },
      telegram: { url, secret: '1:abc', chat: '-42' },
      gotify: { url, secret: 'abc' },
    }
    for (const [type, rest] of Object.entries(providers))
      await context.api.post(CHANNELS, { name: type, type, ...rest })
    for (const path of ['/tickets', '/discord', '/mattermost', '/bot1:abc/sendMessage', '/message']) {
      const texts = () => web.requests(path).flatMap(({ body }) => Object.values(JSON.parse(body)))
      await expect.poll(() => texts().join(), { message: path }).toContain('Busy "Zürich"')
    }
    expect(web.requests('/tickets')[0]?.headers['x-key']).toBe('12345')
    for (const name of ['webhook', ...Object.keys(providers)])
      await context.api.ok('DELETE', `${CHANNELS}/${name}`, { headers: anyRevision })
  })
}

function syslogStage(context: StageContext): void {
  it.each(['udp', 'tcp'])('forwards the audit log to rsyslog over %s, once that listens', async protocol => {
    tolerate(/No service is listening/)
    const path = `${await hostPath(context)}/log-forwarding`
    const set = (body: object) => context.api.ok('PUT', path, { body, headers: anyRevision })
    const state = async () => (await context.api.get<Forward>(path)).state
    const port = await freePort()
    await set({ enabled: true, server: `${TESTER}:${port}`, protocol })
    await expect
      .poll(async () => {
        await context.run('echo waiting | systemd-cat')
        return (await state()).lastError?.message
      }, slowly)
      .toContain('No service is listening')
    await context.api.post('/api/v1/projects', { name: `over-${protocol}` })

    await using rsyslog = await startRsyslog(port)
    await expect
      .poll(rsyslog.messages, slowly)
      .toMatch(new RegExp(`^im${protocol}\\|.*\\|info\\|.*"audit".*over-${protocol}`, 'm'))
    expect((await state()).status).toBe('connected')
    await set({ enabled: false, server: '' })
  })
}

async function certificateOf(url: string): Promise<string> {
  const socket = connect({ host: new URL(url).hostname, port: 443, rejectUnauthorized: false })
  await once(socket, 'secureConnect')
  const certificate = String(socket.getPeerX509Certificate())
  socket.destroy()
  return certificate
}

function zabbixStage(context: StageContext): void {
  const backups = new BackupRequests(context)
  const download = async (path: string) => (await context.api.ok('GET', `/api/v1${path}`, {})).bytes.toString()

  it('exports the last backup of a VM, and the quota of its project', async () => {
    await backups.addTarget((await startNfs()).source)
    await context.createVm({ name: 'shop', memoryMiB: 128, disks: [{ sizeGiB: 1, bus: 'virtio' }] })
    const schedule = { every: 'once', date: '2099-01-01' }
    await backups.post('/backup-jobs', { name: 'nightly', backupTargetId: backups.targetId, allVms: true, schedule })
    const sample = async (series: string) =>
      Number(
        (await download('/metrics'))
          .split('\n')
          .find(line => line.startsWith(`limiquantix_${series}`))
          ?.split(' ')
          .at(-1),
      )
    const lastBackup = () => sample('vm_backup_last_success_time_seconds{vm="shop"')
    expect(await lastBackup()).toBe(0)
    const before = Date.now() / 1000
    await backups.post('/backup-jobs/nightly/actions/run', {})
    await expect.poll(lastBackup, slowly).toBeGreaterThan(before)

    await context.api.ok('PUT', '/api/v1/projects/default/quota', { body: { vms: 5 }, headers: anyRevision })
    expect(await sample('project_quota_vms{project="default"')).toBe(5)
    expect(await sample('project_used_memory_bytes{project="default"')).toBe(128 * 2 ** 20)
  })

  it('fills each item of its template in Zabbix, where an alert is a problem until it is silenced or ends', async () => {
    await using servers = new AsyncDisposableStack()
    const { url } = context.machine
    const zabbix = await startZabbix(servers, await certificateOf(url))
    const parts = ['template_groups', 'templates', 'items', 'triggers', 'discoveryRules']
    const rules = Object.fromEntries(parts.map(part => [part, { createMissing: true, updateExisting: true }]))
    const file = { format: 'yaml', source: await download('/metrics/zabbix-template'), rules }
    // The second import is what an update does.
    for (let round = 0; round < 2; round++) await zabbix('configuration.import', file)
    const vm = await context.createVm({
      name: 'web',
      memoryMiB: 128,
      disks: [{ sizeGiB: 1, bus: 'virtio' }],
      nics: [{ networkId: 'nat', model: 'virtio' }],
      start: true,
    })
    const { secret } = await context.api.post<{ secret: string }>('/api/v1/tokens', { name: 'zabbix', role: 'viewer' })
    const macros = { URL: new URL(url).origin, TOKEN: secret, INTERVAL: '5s' }
    await zabbix('host.create', {
      host: 'alpha',
      groups: await zabbix('hostgroup.get', { output: ['groupid'], limit: 1 }),
      templates: await zabbix('template.get', { output: ['templateid'] }),
      macros: Object.entries(macros).map(([name, value]) => ({ macro: `{$LIMIQUANTIX.${name}}`, value })),
    })

    const items = () => zabbix('item.get', { host: 'alpha', output: ['name', 'error', 'lastclock', 'lastvalue'] })
    const values = async () =>
      Object.fromEntries((await items()).map(item => [item.name, item.error || item.lastvalue]))
    const expected = {
      'Get metrics': '',
      'VM web: Running': '1',
      'Backup job nightly: VMs': '2',
      'Pool local: Online': '1',
      'Project default: Memory': `${256 * 2 ** 20}`,
    }
    await expect.poll(values, slowly).toMatchObject(expected)
    // The first item keeps no history, and a VM that is off has no counters.
    const empty = async () =>
      (await items()).filter(
        ({ name = '', error, lastclock }) => error || (lastclock === '0' && !/^(Get metrics|VM shop)/.test(name)),
      )
    await expect.poll(empty, slowly).toEqual([])
    await context.act(vm.id, 'stop')

    const problems = async () => (await zabbix('problem.get', {})).map(({ name }) => name).join()
    await expect.poll(problems, slowly).toContain('Busy "Zürich"')
    const silence = await context.api.post<{ id: string }>('/api/v1/silences', {
      name: 'All',
      endsAt: '2099-01-01T00:00:00Z',
    })
    await expect.poll(problems, slowly).not.toContain('Busy')
    await context.api.ok('DELETE', `/api/v1/silences/${silence.id}`, { headers: anyRevision })
    await expect.poll(problems, slowly).toContain('Busy')
    await context.api.ok('DELETE', `/api/v1/alert-rules/${encodeURIComponent('Busy "Zürich"')}`, {
      headers: anyRevision,
    })
    await expect.poll(problems, slowly).not.toContain('Busy')
  })
}

onContainer({
  title: 'a monitored host',
  name: 'monitoring',
  browser: true,
  stages: [channelsStage, syslogStage, zabbixStage],
})

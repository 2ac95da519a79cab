import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import type { BackedUpSettings, RestorableSetting } from '../../../mgmt/src/backups/settings/settings.schema.ts'
import {
  mailReceiver,
  receiverCertificate,
  SIGNING_SECRET,
  SMTP_LOGIN,
  webReceiver,
} from '../../../mgmt/src/testing/receivers.ts'
import { tinyproxy } from '../../../mgmt/src/testing/tinyproxy.ts'
import { DIRECTORY_PASSWORD, startOpenLdap } from '../../lib/identity/openldap.ts'
import { startSamlProvider } from '../../lib/identity/simplesamlphp.ts'
import { OidcProvider } from '../../lib/oidc-provider.ts'
import { administratorAt } from '../../system/administrator.ts'
import { BackupRequests } from '../../system/backup-requests.ts'
import { becomes, hostPath, US } from '../../system/changes.ts'
import { StageContext } from '../../system/context.ts'
import { OUTSIDE, UPLINK } from '../../system/routed-site.ts'
import { setUp } from '../../system/saved-host.ts'
import { BRAVO, CHARLIE, type NfsExport } from '../../system/three-hosts.ts'
import { SHARED } from '../lab/container.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'
import { logIn } from '../logins/users.ts'

/** Where hosts reach the loopback interface of the test. */
const HERE = OUTSIDE.gateway
const PROXY_PASSWORD = 'proxy-secret-7'
const HOOK = '/hook-with-a-credential'
const HA = '/api/v1/cluster/high-availability'

/** charlie is a site with every setting changed. It is lost, and rebuilt as a cluster of the other two. */
export function wholeSiteStage(hosts: ContainerHosts): void {
  const [lost, rebuilt] = [new BackupRequests(new StageContext()), new BackupRequests(new StageContext())]
  const servers = new AsyncDisposableStack()
  const stopLater = <T extends { stop(): unknown }>(server: T) =>
    servers.adopt(server, async () => void (await server.stop()))
  afterAll(() => servers.disposeAsync())

  /** By path, as the lost site had them. */
  const expected = new Map<string, unknown>()
  /** By the beginning of their labels. */
  const credentials: Record<string, string> = {}
  let target: NfsExport
  let web: Awaited<ReturnType<typeof webReceiver>>
  let vmId: string

  const urlOf = async ({ context }: BackupRequests, path: string) =>
    path.startsWith('/')
      ? `/api/v1${path}`
      : `/api/v1/hosts/${(await context.api.get<{ hostId: string }>('/api/v1/cluster')).hostId}/${path}`
  const read = async (site: BackupRequests, path: string) => {
    const found = await site.context.api.get<{ config?: unknown }>(await urlOf(site, path))
    return 'config' in found ? found.config : found
  }
  /** A relative path is one of the host. */
  const set = async (path: string, body: object, method: 'PUT' | 'PATCH' = 'PUT') => {
    const before = await read(lost, path)
    await lost.context.api.change(method, await urlOf(lost, path), body)
    expected.set(path, await read(lost, path))
    expect(expected.get(path), path).not.toEqual(before)
  }
  const newestReport = async () => {
    const path = `/backup-targets/${rebuilt.targetId}/settings`
    const [report] = (await hosts.api.get<BackedUpSettings>(`/api/v1${path}`)).hosts
    const { items } = await hosts.api.get<{ items: RestorableSetting[] }>(`/api/v1${path}/${report?.id}/preview`)
    const named = (name: string) => items.find(each => each.name === name)
    const restore = (name?: string) =>
      rebuilt.done(rebuilt.post(`${path}/${report?.id}/actions/restore`, name ? { items: [named(name)?.id] } : {}))
    return { report, items, named, restore }
  }
  const expectNoCredentialsIn = (text: string) => {
    for (const each of Object.values(credentials)) expect(text).not.toContain(each)
  }

  it('has settings of its host and its cluster', async () => {
    lost.context.machine = await hosts.boot(CHARLIE)
    await setUp(lost.context.machine)
    lost.context.api = await hosts.loggedIn(CHARLIE)
    await set('time', { timeZone: 'Europe/Oslo', ntpServers: [HERE] })
    await set('guest-shutdown', { timeoutSeconds: 45 })
    await set('log-forwarding', { enabled: false, server: HERE, priority: 4 })
    await set('/settings/downloads', { allowPrivateAddresses: true })
    await set('/settings/audit-retention', { days: 400 })
    await set('/prices', { currency: 'EUR', cpu: 0.02 })
    await set('/projects/default/quota', { vms: 30 })
    await set('/cluster/migration', { maxOutgoing: 2 }, 'PATCH')
    await set('/cluster/balancing', { threshold: 'small' }, 'PATCH')
    await set('/cluster/failover-capacity', { admissionControl: true }, 'PATCH')
    const config = { sources: [US] }
    const { id } = await lost.context.api.change<{ id: string }>('PUT', `${await hostPath(lost.context)}/firewall`, {
      config,
    })
    await becomes(lost.context, id, 'waiting', lost.context.taskMs)
    await lost.post(`/changes/${id}/actions/confirm`)
    expected.set('firewall', config)
  })

  it('has identity providers, a proxy and notification channels', async () => {
    const ldap = stopLater(await startOpenLdap())
    await set('/settings/ldap', {
      enabled: true,
      servers: [`ldap://${HERE}:${ldap.port}`],
      otherwise: 'viewer',
      ...ldap.settings,
    })
    const { issuer, ca, clientId, clientSecret } = stopLater(await OidcProvider.start(HERE))
    await set('/settings/single-sign-on', {
      enabled: true,
      name: 'Keycloak',
      issuer,
      ca,
      clientId,
      clientSecret,
      otherwise: 'viewer',
    })
    const { metadata } = stopLater(await startSamlProvider(`${hosts.api.url}/api/v1/session/saml/acs`))
    await set('/settings/saml', { enabled: true, name: 'SAML', metadata, otherwise: 'viewer' })
    const proxy = servers.use(await tinyproxy(PROXY_PASSWORD))
    const login = { user: 'ada', password: PROXY_PASSWORD }
    await set('/settings/proxy', { url: `${HERE}:${proxy.port}`, ...login, exceptions: [HERE] })
    const { ca: mailCa, ...tls } = await receiverCertificate()
    const { settings: email } = servers.use(await mailReceiver(tls))
    web = servers.use(await webReceiver())
    const url = `http://${HERE}:${web.port}${HOOK}`
    await lost.post('/notification-channels', {
      name: 'mail',
      type: 'email',
      email,
      secret: SMTP_LOGIN.password,
      ca: mailCa,
    })
    await lost.post('/notification-channels', {
      name: 'hook',
      type: 'webhook',
      url,
      secret: SIGNING_SECRET,
      useProxy: false,
    })
    Object.assign(credentials, {
      'Bind password for': ldap.settings.bindPassword,
      'Client secret for': clientSecret,
      'Password of ada': PROXY_PASSWORD,
      'Password for': SMTP_LOGIN.password,
      'URL at': url,
      'Signing secret for': SIGNING_SECRET,
    })
  })

  it('has a VM behind a router with a VPN, is backed up, and is lost', async () => {
    await lost.post('/networks', { name: 'lan', config: { type: 'overlay', subnet: '10.89.0.0/24' } })
    await lost.post('/projects', { name: 'acme', poolIds: [await lost.localPoolId()] })
    vmId = (
      await lost.done(
        lost.post('/vms', { name: 'shop', memoryMiB: 128, disks: [{ sizeGiB: 1 }], nics: [{ networkId: 'lan' }] }),
      )
    ).id
    const time = new Date(Date.now() - 3_600_000).toISOString().slice(11, 16)
    await set('/vms/shop/snapshot-schedule', { every: 'day', time, keep: 3 })
    const published = { floatingIps: [{ address: OUTSIDE.floating, vmId }], portForwards: [{ port: 8080, vmId }] }
    await lost.post('/routers', { name: 'edge', networkIds: ['lan'], uplink: UPLINK, ...published })
    await lost.post('/vpns', {
      name: 'office',
      routerId: 'edge',
      subnet: '10.99.0.0/24',
      peers: [{ name: 'ada', publicKey: Buffer.alloc(32, 8).toString('base64') }],
    })
    expected.set('/vpns/office', await read(lost, '/vpns/office'))
    target = stopLater(await hosts.startNfs())
    await lost.addTarget(target.source)
    await lost.post('/backup-jobs', {
      name: 'all',
      backupTargetId: lost.targetId,
      allVms: true,
      includeSettings: true,
      schedule: { every: 'day', time },
    })
    const { secret } = await lost.context.api.post<{ secret: string }>('/api/v1/tokens', {
      name: 'test',
      role: 'administrator',
    })
    // Sessions without a second factor are of no use from here on.
    lost.context.api = lost.context.api.as(secret)
    await lost.context.api.change('PUT', '/api/v1/settings/two-factor', { requiredFor: 'everyone' })
    await lost.done(lost.post('/backup-jobs/all/actions/run'))
    await lost.context.machine.off()
  })

  it('has left a report without credentials, and a blank host says what it still needs', async () => {
    Object.assign(rebuilt.context, { machine: hosts.first, api: hosts.api })
    await rebuilt.addTarget(target.source, { existing: true })
    const { report, named, restore } = await newestReport()
    expectNoCredentialsIn(JSON.stringify(report))
    expect([named('Load balancing')?.note, named('shop')?.note]).toEqual([
      'It requires a cluster. Add a host first.',
      'Restore its VM first.',
    ])
    await expect(restore('LDAP')).rejects.toThrow('Bind password for')
    await restore()
    expect(await read(rebuilt, '/projects/acme')).toMatchObject({ poolIds: [await rebuilt.localPoolId()] })
    expect(await read(rebuilt, 'time')).toMatchObject({ timeZone: 'UTC' })
  })

  it('gets its VM back from a standby in an NFS pool', async () => {
    const { id: poolId } = await rebuilt.done(
      rebuilt.post('/pools', { name: 'nas', source: stopLater(await hosts.startNfs()).source }),
    )
    await rebuilt.post('/standby-vms', {
      name: 'shop',
      backupTargetId: rebuilt.targetId,
      sourceVmId: vmId,
      poolId,
      enabled: false,
    })
    await rebuilt.done(rebuilt.post('/standby-vms/shop/actions/refresh'))
    await rebuilt.done(rebuilt.post('/standby-vms/shop/actions/fail-over', { update: false }))
    expect(await rebuilt.context.virsh(`domblklist ${vmId}`)).toContain(poolId)
    await rebuilt.context.act(vmId, 'stop')
  })

  it('is restored in the browser, which asks for the credentials', async () => {
    await hosts.bootAndJoin(BRAVO)
    await using visitor = await administratorAt(hosts.api.url)
    const { page } = visitor
    await page.goto('/backups?tab=targets')
    await page.getByRole('button', { name: 'Actions for of-vms' }).click()
    await page.getByRole('menuitem', { name: 'Restore settings…' }).click()
    await page.getByRole('checkbox', { name: 'Select all' }).check()
    await page.getByRole('checkbox', { name: 'Two-factor policy' }).uncheck()
    const button = page.getByRole('button', { name: 'Restore', exact: true })
    expect(await button.getAttribute('aria-disabled')).toBe('true')
    for (const [label, value] of Object.entries(credentials)) await page.getByLabel(new RegExp(`^${label}`)).fill(value)
    await visitor.screenshot('restore with credentials')
    expect(await visitor.accessibilityFindings()).toEqual([])
    const [response] = await Promise.all([page.waitForResponse(/actions\/restore$/), button.click()])
    await rebuilt.done(await response.json())
    await page.getByRole('button', { name: 'Confirm change' }).click()
    for (const [path, config] of expected)
      await expect.poll(() => read(rebuilt, path), { message: path }).toEqual(config)
    const absent = (await newestReport()).items.filter(({ status }) => status !== 'present')
    expect(absent.map(({ name }) => name)).toEqual(['Two-factor policy'])
    expect(visitor.problems).toEqual([])
  })

  it('works again, and has recorded no credential', async () => {
    const { api } = hosts
    expect((await logIn(api, { username: 'grace', password: DIRECTORY_PASSWORD })).body).toMatchObject({
      role: 'viewer',
    })
    for (const name of ['mail', 'hook'])
      expect(await api.post(`/api/v1/notification-channels/${name}/actions/test`)).toEqual({ error: null })
    expect(web.webhooks(HOOK)).not.toEqual([])
    expect(await read(rebuilt, '/routers/edge')).toMatchObject({ floatingIps: [{ vmId }], portForwards: [{ vmId }] })
    await expect.poll(() => api.get('/api/v1/vpns/office')).toMatchObject({ state: { status: 'active' } })
    for (const path of ['timeline', 'audit', 'tasks'])
      expectNoCredentialsIn(JSON.stringify(await api.get(`/api/v1/${path}`)))
    expectNoCredentialsIn(await rebuilt.context.run('journalctl --unit=limiquantixd --output=cat'))
  })

  it('restores high availability and the two-factor policy, and warns of a filling target', async () => {
    const former = await newestReport()
    const directory = join(SHARED, 'exports', target.source.server.split(':')[1] ?? '')
    execFileSync('mount', ['-o', 'remount,size=512m', directory])
    execFileSync('fallocate', ['--length=470m', join(directory, 'other-data')])
    await hosts.api.change('PATCH', HA, { enabled: true })
    await expect
      .poll(() => hosts.api.get(HA))
      .toMatchObject({ hosts: [{ watchdog: 'software' }, { watchdog: 'software' }] })
    await rebuilt.done(rebuilt.post('/backup-jobs/all/actions/run'))
    const alerts = async () => (await hosts.list<{ title: string }>('alerts')).map(({ title }) => title).join('\n')
    await expect.poll(alerts).toContain('Backup target of-vms is filling up')
    await hosts.api.change('PATCH', HA, { enabled: false })
    await (await newestReport()).restore('High availability')
    expect(await hosts.api.get(HA)).toMatchObject({ enabled: true })

    const { secret } = await hosts.api.post<{ secret: string }>('/api/v1/tokens', {
      name: 'test',
      role: 'administrator',
    })
    rebuilt.context.api = hosts.api.as(secret)
    await former.restore('Two-factor policy')
    expect(await read(rebuilt, '/settings/two-factor')).toEqual({ requiredFor: 'everyone' })
  })
}

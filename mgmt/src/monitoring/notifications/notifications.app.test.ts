import { createHmac } from 'node:crypto'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { type ApiClient, apiClient } from '../../testing/api-client.ts'
import { type TestApp, testApp } from '../../testing/app.ts'
import {
  mailReceiver,
  OAUTH_CLIENT,
  receiverCertificate,
  SIGNING_SECRET,
  SMTP_LOGIN,
  tokenServer,
  webReceiver,
} from '../../testing/receivers.ts'
import { tinyproxy } from '../../testing/tinyproxy.ts'

const PATH = '/notification-channels'
const soon = { timeout: 60_000, interval: 100 }
let host: TestApp
let api: ApiClient
let web: Awaited<ReturnType<typeof webReceiver>>
let tls: Awaited<ReturnType<typeof receiverCertificate>>

beforeAll(async () => {
  host = await testApp({ host: 'alpha' })
  await host.logIn()
  api = apiClient(host, await host.token('administrator'))
  ;[web, tls] = [await webReceiver(), await receiverCertificate()]
}, 60_000)
afterEach(async () => {
  for (const path of [PATH, '/alert-rules'])
    for (const { id } of (await api.get(path)).items) await api.send('DELETE', `${path}/${id}`)
})
afterAll(async () => {
  await host.close()
  await web[Symbol.asyncDispose]()
})

let count = 0
async function create(path: string, body: object): Promise<string> {
  const response = await api.send('POST', path, { name: `item ${++count}`, ...body })
  expect(response.statusCode, response.body).toBe(201)
  return `${path}/${response.json().id}`
}
const errorOf = async (channel: object) =>
  (await api.send('POST', `${await create(PATH, { enabled: false, ...channel })}/actions/test`)).json().error
const webhook = (path: string) => ({ type: 'webhook', url: `${web.url}${path}`, secret: SIGNING_SECRET })
const email = (settings: object) => ({ type: 'email', email: settings, secret: SMTP_LOGIN.password, ca: tls.ca })

describe('a test message', () => {
  it.each([SIGNING_SECRET, `whsec_${btoa(SIGNING_SECRET)}`])('to a webhook is signed with %s', async secret => {
    expect(await errorOf({ ...webhook('/signed'), secret })).toBeNull()
    const { headers, body } = web.requests('/signed').at(-1) ?? expect.fail()
    const signed = `${headers['webhook-id']}.${headers['webhook-timestamp']}.${body}`
    expect(headers['webhook-signature']).toBe(
      `v1,${createHmac('sha256', SIGNING_SECRET).update(signed).digest('base64')}`,
    )
    expect(JSON.parse(body)).toMatchObject({ type: 'test', summary: '[alpha] Information: Test notification' })
  })

  it('to ntfy goes to the root of its server, with the token', async () => {
    expect(await errorOf({ type: 'ntfy', url: ` ${web.url}/ntfy/ops/ `, secret: 'tk_1\n' })).toBeNull()
    expect(web.requests('/ntfy/')).toMatchObject([
      { headers: { authorization: 'Bearer tk_1' }, body: expect.stringContaining('"topic":"ops"') },
    ])
  })

  it('to PagerDuty leaves no open incident', async () => {
    expect(await errorOf({ type: 'pagerduty', url: `${web.url}/v2/enqueue`, secret: 'key' })).toBeNull()
    const [trigger, resolve] = web.requests('/v2/enqueue').map(({ body }) => JSON.parse(body))
    expect(trigger).toMatchObject({ event_action: 'trigger', payload: { severity: 'info', source: 'alpha' } })
    expect(resolve).toEqual({ event_action: 'resolve', routing_key: 'key', dedup_key: trigger.dedup_key })
  })

  it('by email works with each type of encryption, and is never downgraded', async () => {
    await using implicit = await mailReceiver({ ...tls, secure: true })
    await using plain = await mailReceiver({ disabledCommands: ['STARTTLS', 'AUTH'] })
    expect(await errorOf(email({ ...implicit.settings, security: 'tls', to: [' Ops <ops@example.test>'] }))).toBeNull()
    expect(implicit.mails).toMatchObject([{ isEncrypted: true, to: ['ops@example.test'] }])
    expect(implicit.mails[0]?.content).toContain('Subject: [alpha] Information: Test notification\r\n')
    for (const security of ['starttls', 'tls'])
      expect(await errorOf(email({ ...plain.settings, security }))).toContain('Check the port and the encryption')
    expect(await errorOf({ type: 'email', email: { ...plain.settings, security: 'none', user: '' } })).toBeNull()
    expect(plain.mails).toHaveLength(1)
  })

  it('says what is wrong', async () => {
    await using mail = await mailReceiver(tls)
    await using secure = await webReceiver(tls)
    expect(await errorOf({ ...email(mail.settings), secret: 'wrong' })).toContain(
      'refused the login: "535 Invalid login"',
    )
    expect(await errorOf({ ...email(mail.settings), ca: null })).toContain('Check the CA certificate')
    const to = ['ops@example.test', 'unknown@example.test']
    expect(await errorOf(email({ ...mail.settings, to }))).toContain('does not accept email for unknown@example.test')
    expect(await errorOf({ type: 'slack', url: secure.url })).toContain('not issued by a CA that is trusted')
    expect(await errorOf({ type: 'slack', url: secure.url, ca: tls.ca })).toBeNull()
  })

  it('by email logs in with OAuth, and quotes a refusal of the token', async () => {
    await using mail = await mailReceiver({ ...tls, authMethods: ['XOAUTH2'] })
    await using login = await tokenServer(tls)
    const { secret, ...client } = OAUTH_CLIENT
    const channel = email({ ...mail.settings, to: ['ops@müller.test'], oauth: { ...client, authority: login.url } })
    expect(await errorOf({ ...channel, secret })).toBeNull()
    expect(mail.mails[0]?.content).toContain('To: ops@xn--mller-kva.test')
    expect(await errorOf(channel)).toContain('"AADSTS7000215: Bad secret"')
  })

  it.each(['Must issue STARTTLS first; see the manual', 'No client certificate'])(
    'quotes the reply "%s"',
    async reply => {
      await using mail = await mailReceiver({
        ...tls,
        onMailFrom: (_address, { hostNameAppearsAs }, done) => done(new Error(`${reply}, ${hostNameAppearsAs}`)),
      })
      expect(await errorOf(email({ ...mail.settings, heloName: 'lqx.test' }))).toContain(`"550 ${reply}, lqx.test"`)
    },
  )

  it('quotes the reply of a web server, without the credentials that it repeats', async () => {
    await using echo = await webReceiver()
    echo.accepts = () => false
    echo.reply = ({ path, headers }) => `Unknown: ${path}, ${headers.authorization}`
    const channel = {
      type: 'webhook',
      url: `${echo.url}/hooks/token-in-path`,
      headers: 'Authorization: Bearer token-in-header\r\n',
    }
    expect(await errorOf(channel)).toContain('"Unknown: /hooks/[hidden], Bearer [hidden]"')
    const path = await create(PATH, { ...channel, enabled: false })
    expect(JSON.stringify(await api.get(path))).not.toContain('token-in')
    expect((await api.send('PATCH', path, { url: web.url })).json().message).toContain('Enter the headers again')
  })

  it('goes through the proxy, unless the channel opts out', async () => {
    await using proxy = await tinyproxy('pass')
    await using mail = await mailReceiver(tls)
    await using secure = await webReceiver(tls)
    await api.send('PUT', '/settings/proxy', { url: proxy.url, user: 'ada', password: 'pass' })
    const channels = [email(mail.settings), { type: 'teams', url: secure.url, ca: tls.ca }, webhook('/proxied')]
    for (const channel of [...channels, { ...webhook('/direct'), useProxy: false }])
      expect(await errorOf(channel)).toBeNull()
    await api.send('PUT', '/settings/proxy', { url: null })
    expect(await proxy.requests()).toEqual([
      `CONNECT 127.0.0.1:${mail.port}`,
      `CONNECT 127.0.0.1:${secure.port}`,
      `POST ${web.url}/proxied`,
    ])
    expect(web.webhooks('/proxied')).toMatchObject([{ type: 'test' }])
  })
})

it('secrets are kept by a change, but never returned or sent to another server', async () => {
  await using other = await webReceiver()
  const path = await create(PATH, webhook('/private-token'))
  const { body } = await api.send('PATCH', path, { name: 'renamed' })
  expect(body).not.toMatch(new RegExp(`private-token|${SIGNING_SECRET}`))
  expect(JSON.parse(body).state).toMatchObject({ hasSecret: true, server: `127.0.0.1:${web.port}` })
  expect((await api.send('PATCH', path, { url: other.url })).json().message).toContain('again')
  expect((await api.send('GET', PATH, undefined, await host.token('operator'))).statusCode).toBe(403)
})

it('invalid input is refused with its field', async () => {
  const settings = { server: `127.0.0.1:${web.port}`, security: 'tls', user: 'a', from: 'a@b.test', to: ['a@b.test'] }
  const rule = { target: 'vms', metric: 'cpuPercent', threshold: 90 }
  for (const [path, body, field] of [
    [PATH, { type: 'gotify', secret: 'key' }, 'url'],
    [PATH, { type: 'telegram', url: web.url, secret: '1:a' }, 'chat'],
    [PATH, { ...webhook('/'), headers: 'Content-Length: 1' }, 'headers'],
    [PATH, { ...webhook('/'), template: { format: 'json', body: '{"a": {{text}} }' } }, 'template.body'],
    [PATH, { ...webhook('/'), template: { format: 'text', body: '{{title}}' } }, 'template.body'],
    [PATH, { type: 'slack', url: 'not a URL' }, 'url'],
    [PATH, { type: 'ntfy', url: web.url }, 'url'],
    [PATH, { ...webhook('/'), secret: 'short' }, 'secret'],
    [PATH, { ...webhook('/'), ca: 'text' }, 'ca'],
    [PATH, email({ ...settings, security: 'none' }), 'email.security'],
    [PATH, email({ ...settings, from: 'a@b.test\r\nBcc: c@b.test' }), 'email.from'],
    ['/silences', { endsAt: '2020-01-01T00:00:00+02:00' }, 'endsAt'],
    ['/alert-rules', { ...rule, metric: 'freeBytes' }, 'metric'],
    ['/alert-rules', { ...rule, threshold: 100 }, 'threshold'],
    ['/alert-rules', { ...rule, target: 'hosts', tags: ['a'] }, 'tags'],
  ] as const) {
    const response = await api.send('POST', path, { name: 'refused', ...body })
    expect(response.json().details?.issues, response.body).toMatchObject([{ path: field }])
  }
})

it('alerts are routed by tag, grouped, retried and resolved, and a failing channel is an alert', async () => {
  for (const [name, tag] of [
    ['db-1', 'db'],
    ['db-2', 'DB'],
    ['web-1', 'web'],
  ])
    await api.createVm({ name, tags: [tag], memoryMiB: 256, start: true })
  web.accepts = ({ path }) => path !== '/db'
  const channel = await create(PATH, { ...webhook('/db'), name: 'DBA', tags: ['db'] })
  await create(PATH, webhook('/all'))
  const rule = await create('/alert-rules', {
    name: 'Memory',
    target: 'vms',
    metric: 'memoryPercent',
    threshold: 0,
    minutes: 0,
  })
  const received = (path: string) =>
    web.webhooks(path).map(({ alerts }) => alerts.map(each => `${each.status}: ${each.title}`).sort())
  await vi.waitFor(() => expect(received('/all').flat()).toHaveLength(4), soon)
  expect(received('/all').flat()).toContain('active: Notifications to DBA are failing')
  expect((await api.get(channel)).state).toMatchObject({
    status: 'failing',
    failure: { message: expect.stringContaining('503') },
  })

  web.accepts = () => true
  await vi.waitFor(async () => expect((await api.get(channel)).state.status).toBe('healthy'), soon)
  await api.send('PATCH', rule, { enabled: false })
  await vi.waitFor(() => expect(received('/db')).toHaveLength(2), soon)
  expect(received('/db')).toEqual([
    ['active: Memory on db-1', 'active: Memory on db-2'],
    ['resolved: Memory on db-1', 'resolved: Memory on db-2'],
  ])
}, 180_000)

it('a deferred recipient is retried alone, and a refused one fails the channel until it is removed', async () => {
  const codes = new Map([
    ['slow@example.test', 450],
    ['gone@example.test', 550],
  ])
  await using mail = await mailReceiver({
    ...tls,
    onRcptTo: ({ address }, _session, done) =>
      done(codes.has(address) ? Object.assign(new Error('No'), { responseCode: codes.get(address) }) : null),
  })
  await api.createVm({ name: 'mailed', tags: ['mail'], memoryMiB: 256, start: true })
  const channel = await create(PATH, {
    ...email({ ...mail.settings, to: ['ops@example.test', ...codes.keys()] }),
    tags: ['mail'],
  })
  await create('/alert-rules', { target: 'vms', metric: 'memoryPercent', threshold: 0, minutes: 0 })
  const failure = async () => (await api.get(channel)).state.failure?.message
  await expect.poll(failure, soon).toContain('slow@example.test: "450 No"')

  codes.delete('slow@example.test')
  await expect.poll(() => mail.mails.map(({ to }) => to), soon).toEqual([['ops@example.test'], ['slow@example.test']])
  await expect.poll(failure, soon).toBe('127.0.0.1 does not accept email for gone@example.test: "550 No".')
  await api.send('PATCH', channel, { email: mail.settings })
  await expect.poll(failure, soon).toBeUndefined()
}, 180_000)

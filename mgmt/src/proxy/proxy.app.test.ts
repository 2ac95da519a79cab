import { createHash } from 'node:crypto'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { OidcProvider } from '../../../tests/lib/oidc-provider.ts'
import type { Task } from '../core/tasks/task.schema.ts'
import { type TestApp, testApp } from '../testing/app.ts'
import { clusterCertificates } from '../testing/cluster-ca.ts'
import { fileServer } from '../testing/file-server.ts'
import { freePorts } from '../testing/ports.ts'
import { tinyIso } from '../testing/storage.ts'
import { tinyproxy } from '../testing/tinyproxy.ts'

const PASSWORD = 'open-sesame'
const ISO = tinyIso()
const FILES = {
  '/a.iso': { content: ISO },
  '/SHA256SUMS': { content: Buffer.from(`${createHash('sha256').update(ISO).digest('hex')}  a.iso\n`) },
}

const resources = new AsyncDisposableStack()
let t: TestApp
let headers: object
let proxy: Awaited<ReturnType<typeof tinyproxy>>
let plain: Awaited<ReturnType<typeof fileServer>>
let secure: typeof plain
let ca: string

const put = (path: string, body: object) =>
  t.send('PUT', `/api/v1/settings/${path}`, { ...headers, 'if-match': '*' }, body)

async function useProxy(change: object = {}): Promise<void> {
  const response = await put('proxy', { url: proxy.url, user: 'ada', password: PASSWORD, ca, ...change })
  expect(response.statusCode, response.body).toBe(200)
}

/** The ended task of a request, and what the proxy was asked for meanwhile. */
async function run(path: string, body: object): Promise<Task & { proxied: (string | undefined)[] }> {
  const before = (await proxy.requests()).length
  const { taskId } = (await t.send('POST', `/api/v1/${path}`, headers, body)).json()
  return { ...(await t.deps.core.tasks.wait(taskId)), proxied: (await proxy.requests()).slice(before) }
}

let images = 0
const download = (server: string) => run('images/actions/import', { name: `image-${++images}`, url: `${server}/a.iso` })

beforeAll(async () => {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-proxy-ca-'))
  resources.defer(() => rm(directory, { recursive: true }))
  const files = (await clusterCertificates(directory, ['files']))('files')
  ca = await readFile(files.ca, 'utf8')
  plain = resources.use(await fileServer(FILES))
  secure = resources.use(await fileServer(FILES, { cert: await readFile(files.cert), key: await readFile(files.key) }))
  proxy = resources.use(await tinyproxy(PASSWORD, [`ConnectPort ${secure.port}`]))
  t = await testApp()
  resources.defer(() => t.close())
  await t.logIn()
  headers = await t.token('administrator')
})
afterAll(() => resources.disposeAsync())

it('private addresses are refused before the proxy is asked', async () => {
  await useProxy()
  const { error, proxied } = await download(plain.url)
  expect([error?.message, proxied]).toEqual([expect.stringContaining('private network'), []])
  expect((await put('downloads', { allowPrivateAddresses: true })).statusCode).toBe(200)
})

it('an image and its checksum list are requested through the proxy', async () => {
  const { status, proxied, log } = await download(plain.url)
  expect(status).toBe('succeeded')
  expect(proxied).toEqual(expect.arrayContaining([`GET ${plain.url}/SHA256SUMS`, `GET ${plain.url}/a.iso`]))
  expect(log.map(line => line.message)).toContain('Found the checksum in SHA256SUMS')
})

it('HTTPS passes through a tunnel, and the certificate of the server is verified', async () => {
  const { status, proxied } = await download(secure.url)
  expect([status, new Set(proxied)]).toEqual(['succeeded', new Set([`CONNECT 127.0.0.1:${secure.port}`])])
  await useProxy({ ca: null })
  expect((await download(secure.url)).error?.message).toContain('certificate')
})

it('the description of an OVA and an update are requested through it', async () => {
  await useProxy()
  await t.send('POST', '/api/v1/vms/actions/preview-import', headers, { url: `${plain.url}/vm.ova` })
  expect(await proxy.requests()).toContain(`GET ${plain.url}/vm.ova`)
  const { proxied } = await run(`hosts/${t.deps.core.hostId}/update/actions/fetch`, { url: `${plain.url}/update` })
  expect(proxied).toEqual([`GET ${plain.url}/update`])
})

it('an exception is reached directly', async () => {
  await useProxy({ exceptions: ['example.org, 127.0.0.0/8'] })
  expect(await download(plain.url)).toMatchObject({ status: 'succeeded', proxied: [] })
})

it('a failure names the proxy as its cause', async () => {
  const reason = async (change: object, server: string) => {
    await useProxy(change)
    return (await download(server)).error?.message
  }
  expect(await reason({ password: 'wrong' }, secure.url)).toMatch(/proxy .* rejects the user name or password/)
  expect(await reason({ user: '', password: '' }, plain.url)).toMatch(/proxy .* requires a user name/)
  expect(await reason({}, `https://127.0.0.1:${plain.port}`)).toMatch(/proxy .* could not connect to .* \(403\)/)
  const [unused] = await freePorts(1)
  expect(await reason({ url: `127.0.0.1:${unused}` }, plain.url)).toMatch(
    /proxy cannot be used. No service is listening/,
  )
})

it('the password is never returned, and is kept only for the same proxy and user', async () => {
  const saved = await put('proxy', { url: `http://ada:open%2Dsesame@127.0.0.1:${proxy.port}/` })
  expect(saved.json()).toEqual({ url: proxy.url, user: 'ada', hasPassword: true, exceptions: [], ca: null })
  expect((await put('proxy', saved.json())).json()).toEqual(saved.json())
  expect((await download(plain.url)).status).toBe('succeeded')
  expect((await put('proxy', { url: plain.url, user: 'ada' })).json().message).toContain('password again')
  expect((await t.send('GET', '/api/v1/settings/proxy', headers)).json()).toEqual(saved.json())
  expect((await put('proxy', { url: null })).json()).toMatchObject({ url: null, user: '', hasPassword: false })
})

it.each([{ url: 'socks5://127.0.0.1:1080' }, { url: 'http://127.0.0.1/proxy.pac' }, { url: '127.0.0.1', ca: 'text' }])(
  '%j is refused',
  async body => expect((await put('proxy', body)).statusCode).toBe(400),
)

it('an OpenID Connect provider is reached through the proxy, unless it is an exception', async () => {
  const provider = await OidcProvider.start('127.0.0.1')
  await using _ = { [Symbol.asyncDispose]: () => provider.stop() }
  await using open = await tinyproxy(PASSWORD)
  const { issuer, clientId, clientSecret } = provider
  const groups = [{ group: 'admins', role: 'administrator' }]
  const save = () =>
    put('single-sign-on', { enabled: true, name: 'Company', issuer, ca: provider.ca, clientId, clientSecret, groups })

  await useProxy({ url: open.url, password: 'wrong' })
  expect((await save()).json().message).toMatch(/rejects the user name or password.*add 127.0.0.1 to its exceptions/)
  await useProxy({ url: open.url, password: 'wrong', exceptions: ['127.0.0.1'] })
  expect((await save()).statusCode).toBe(200)
  expect(await open.requests()).toHaveLength(1)
  await useProxy({ url: open.url })
  expect((await save()).statusCode).toBe(200)
  expect((await open.requests()).slice(1)).toContain(`CONNECT ${new URL(issuer).host}`)
})

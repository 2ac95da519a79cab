import type { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { mkdtemp, readdir, readFile, rm, stat } from 'node:fs/promises'
import type { Server as HttpServer } from 'node:http'
import { createServer as createTlsServer, type Server as TlsServer } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { DnsServer } from '../../../../tests/lib/dns.ts'
import { Pebble, type PebbleOptions } from '../../../../tests/lib/pebble.ts'
import { createRedirectServer } from '../../core/http/redirect.ts'
import type { WorkerSpec } from '../../core/workers/workers.ts'
import { createProxyService } from '../../proxy/proxy.service.ts'
import * as openssl from '../../system/openssl.ts'
import { testCore } from '../../testing/core.ts'
import { tinyproxy } from '../../testing/tinyproxy.ts'
import { createChangeService } from '../changes/change.service.ts'
import { createChallenges } from './acme.challenges.ts'
import { createHttpAcmeDriver } from './acme.driver.http.ts'
import type { AcmeUpdate } from './acme.schema.ts'
import { createAcmeService } from './acme.service.ts'
import { certificateExecutor, createCertificateService } from './certificate.service.ts'
import { certificateStore } from './certificate.ts'

const NAME = 'host.lqx.test'
const KEY = Buffer.from('a secret that both sides know, 32+ bytes').toString('base64url')
const HOUR = 3_600_000
const admin = { name: 'admin' }
const anyRevision = () => {}

const portOf = (server: HttpServer | TlsServer): number => {
  const address = server.address()
  return typeof address === 'object' && address !== null ? address.port : 0
}

/** The real parts of the service for certificates, and a CA that sends challenges to its HTTP port. */
async function setUp(pebbleOptions: Partial<PebbleOptions> = {}) {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-acme-'))
  const core = testCore()
  const proxies = createProxyService(core)
  const store = certificateStore({
    directory: join(directory, 'tls'),
    signer: openssl,
    hostName: () => 'host',
    fullNames: async () => [],
    log: core.log,
  })
  const pair = await store.load()
  const executor = certificateExecutor(store)
  const executors = {
    certificate: executor,
    'host-name': executor,
    'management-network': executor,
    firewall: executor,
    'host-networks': executor,
    'interface-tuning': executor,
    kernel: executor,
  }
  const changes = createChangeService(core, {
    bootId: 'boot',
    hostIds: () => [core.hostId],
    executors,
    graceMs: 0,
    suspendFailover: async () => () => {},
  })
  await changes.start()
  const certificates = createCertificateService(store, changes, core.hostId)
  const challenges = createChallenges()
  const plain = createRedirectServer(443, challenges.response).listen(0, '127.0.0.1')
  const tls = createTlsServer(pair).listen(0, '127.0.0.1')
  store.onChange(fresh => tls.setSecureContext(fresh))
  await Promise.all([plain, tls].map(async server => server.listening || (await once(server, 'listening'))))
  const dns = await DnsServer.listen(name => (name.endsWith('lqx.test') ? '127.0.0.1' : undefined))
  const pebble = await Pebble.start({ dnsPort: dns.port, httpPort: portOf(plain), ...pebbleOptions })

  const clock = { aheadMs: 0 }
  /** The renewal is run by the test instead of by time. */
  const renewals = new Map<string, WorkerSpec>()
  const add = (name: string, spec: WorkerSpec) => {
    renewals.set(name, spec)
    return { wake() {}, async run() {} }
  }
  /** Resolves with the time until the next check. */
  const checkRenewal = async () => {
    const again = vi.fn()
    await renewals.get('acme-renewal')?.run({ signal: core.workers.signal, again })
    return again.mock.lastCall?.[0]
  }
  const service = createAcmeService(
    { ...core, workers: { ...core.workers, group: () => ({ ...core.workers.group(), add }) } },
    createHttpAcmeDriver({ directory: join(directory, 'acme'), proxies }),
    { hostName: () => 'host', certificates, challenges },
    { now: () => new Date(Date.now() + clock.aheadMs) },
  )
  const settings: AcmeUpdate = {
    enabled: true,
    directory: pebble.directoryAt(),
    contact: null,
    names: [NAME],
    termsAgreed: true,
    ca: pebble.ca,
    externalAccount: null,
  }
  const order = async () => await core.tasks.wait((await service.order(120, admin)).id)
  return {
    directory,
    core,
    proxies,
    store,
    changes,
    certificates,
    challenges,
    plain,
    pebble,
    clock,
    checkRenewal,
    service,
    settings,
    order,
    async state() {
      return (await service.get()).acme.state
    },
    /** Confirms the change, as an administrator who reaches the host does. */
    async orderAndKeep() {
      const task = await order()
      expect(task.error).toBeNull()
      const waiting = () => changes.list().find(change => change.status === 'waiting')
      const change = await vi.waitFor(() => waiting() ?? Promise.reject(new Error('nothing waits')), 30_000)
      await changes.confirm(change.id, Number.MAX_SAFE_INTEGER)
      return task
    },
    /** The certificate that a client is shown. */
    async shown(): Promise<X509Certificate> {
      const socket = connect({ port: portOf(tls), host: '127.0.0.1', rejectUnauthorized: false })
      await once(socket, 'secureConnect')
      const certificate = socket.getPeerX509Certificate()
      socket.destroy()
      if (certificate === undefined) throw new Error('no certificate was shown')
      return certificate
    },
    async close() {
      await service.close()
      await changes.close()
      await core.close()
      await pebble.stop()
      dns.close()
      for (const server of [plain, tls]) server.close()
      await rm(directory, { recursive: true })
    },
  }
}

it('the CA is reached through the proxy, unless it is an exception', async () => {
  const at = await setUp()
  await using _ = { [Symbol.asyncDispose]: at.close }
  await using proxy = await tinyproxy('secret')
  const directory = at.pebble.directoryAt('127.0.0.1')
  const useProxy = async (password: string, exceptions: string[] = []) =>
    at.proxies.change(
      { url: proxy.url, user: 'ada', password, exceptions, ca: null },
      (await at.proxies.get()).revision,
    )
  await at.service.set({ ...at.settings, directory }, anyRevision)

  await useProxy('wrong')
  expect((await at.order()).error?.message).toMatch(
    /rejects the user name or password.*add 127.0.0.1 to its exceptions/,
  )
  await useProxy('wrong', ['127.0.0.0/8'])
  await at.orderAndKeep()
  expect(await proxy.requests()).toHaveLength(1)
  await useProxy('secret')
  await at.orderAndKeep()
  expect((await proxy.requests()).slice(1)).toContain(`CONNECT ${new URL(directory).host}`)
})

describe.each([undefined, { 'kid-7': KEY }])('a CA with external accounts %j', externalKeys => {
  let at: Awaited<ReturnType<typeof setUp>>
  beforeEach(async () => {
    at = await setUp(externalKeys && { externalKeys })
  })
  afterEach(() => at.close())

  const settings = (): AcmeUpdate => ({
    ...at.settings,
    externalAccount: externalKeys === undefined ? null : { kid: 'kid-7', hmacKey: KEY },
  })

  it('issues a certificate, which is confirmed and then permanent; the challenges are removed', {
    timeout: 60_000,
  }, async () => {
    const before = await at.shown()
    await at.service.set({ ...settings(), contact: 'ops@example.org' }, anyRevision)
    const task = await at.order()
    expect(task).toMatchObject({ status: 'succeeded', error: null })
    await vi.waitFor(async () => expect((await at.shown()).subjectAltName).toBe(`DNS:${NAME}`), 30_000)
    const shown = await at.shown()
    expect(shown.issuer).toContain('Pebble')
    const change = at.changes.list()[0]
    expect(change).toMatchObject({ kind: 'certificate', status: 'waiting', requestor: 'admin' })
    await at.changes.revert(change?.id ?? '', admin)
    await vi.waitFor(async () => expect((await at.shown()).fingerprint256).toBe(before.fingerprint256), 30_000)
    await vi.waitFor(() => expect(at.changes.list()[0]?.status).toBe('reverted'), 30_000)
    expect(await at.state()).toMatchObject({ inPlace: false, nextRenewal: null })

    await at.orderAndKeep()
    const kept = await readFile(join(at.directory, 'tls/server.pem'), 'utf8')
    expect(kept).toContain((await at.shown()).toString().trim())
    // The chain goes with it: the issuer is not the client's to find.
    expect(kept.match(/BEGIN CERTIFICATE/g)?.length).toBeGreaterThan(1)
    expect(await at.state()).toMatchObject({ inPlace: true, problem: null, lastOrder: { outcome: 'issued' } })
    const [, token = ''] = /acme-challenge\/([A-Za-z0-9_-]+)/.exec(at.pebble.said) ?? []
    expect(token).not.toBe('')
    expect(at.challenges.response(`/.well-known/acme-challenge/${token}`)).toBeUndefined()
  })

  it('stores keys in separate files, and never returns them', { timeout: 60_000 }, async () => {
    await at.service.set(settings(), anyRevision)
    await at.orderAndKeep()
    for (const name of await readdir(join(at.directory, 'acme'))) {
      expect((await stat(join(at.directory, 'acme', name))).mode & 0o777, name).toBe(0o600)
    }
    const told = JSON.stringify([await at.service.get(), at.core.tasks.list({ limit: 100 })])
    const stored = JSON.stringify((await at.core.store.list('/')).entries)
    for (const text of [told, stored]) {
      expect(text).toContain(NAME)
      expect(text).not.toContain(KEY)
      expect(text).not.toContain('PRIVATE')
    }
  })
})

describe('a CA', () => {
  let at: Awaited<ReturnType<typeof setUp>>
  beforeEach(async () => {
    at = await setUp()
  })
  afterEach(() => at.close())

  it('is contacted again automatically when a third of the lifetime is left', { timeout: 90_000 }, async () => {
    await at.service.set(at.settings, anyRevision)
    await at.orderAndKeep()
    const first = await at.shown()
    const lifetime = first.validToDate.getTime() - first.validFromDate.getTime()
    await at.service.start()
    at.clock.aheadMs = lifetime * 0.6
    expect(await at.checkRenewal()).toBeLessThan(13.3 * HOUR)
    expect((await at.shown()).fingerprint256).toBe(first.fingerprint256)
    at.clock.aheadMs = lifetime * 0.67
    await at.checkRenewal()
    await vi.waitFor(async () => expect((await at.shown()).fingerprint256).not.toBe(first.fingerprint256), 30_000)
    expect((await at.shown()).subjectAltName).toBe(`DNS:${NAME}`)
    expect(await at.state()).toMatchObject({ inPlace: true, lastOrder: { outcome: 'issued', requestor: 'system' } })
    const [task] = at.core.tasks.list({ limit: 1 }).items
    expect(task).toMatchObject({ kind: 'certificate.order', requestor: 'system', status: 'succeeded' })
  })

  it('is contacted again later after a failure, and the current certificate stays', { timeout: 90_000 }, async () => {
    await at.service.set(at.settings, anyRevision)
    await at.orderAndKeep()
    const first = await at.shown()
    await at.pebble.stop()
    at.clock.aheadMs = (first.validToDate.getTime() - first.validFromDate.getTime()) * 0.7
    await at.service.start()
    await at.checkRenewal()
    await at.checkRenewal()
    await vi.waitFor(async () => expect((await at.state()).problem).not.toBeNull(), 30_000)
    const { problem, nextRenewal } = await at.state()
    expect(problem?.message).toMatch(
      /cannot be reached at https:\/\/localhost:\d+\/dir: No service is listening on localhost/,
    )
    expect(Date.parse(nextRenewal ?? '') - Date.parse(problem?.at ?? '')).toBeGreaterThanOrEqual(HOUR)
    expect((await at.shown()).fingerprint256).toBe(first.fingerprint256)
    // Only one request was made, although it was checked again.
    expect(at.core.tasks.list({ limit: 100 }).items.filter(task => task.requestor === 'system')).toHaveLength(1)
  })

  it('reports that it does not reach this host, with the address that it checked', { timeout: 60_000 }, async () => {
    const names = ['nowhere.example.test']
    await at.service.set({ ...at.settings, names }, anyRevision)
    const task = await at.order()
    expect(task.status).toBe('failed')
    expect(task.error?.message).toContain('http://nowhere.example.test/.well-known/acme-challenge/')
    expect(task.error?.message).toContain('No request for it reached this host')
    expect((await at.state()).problem).toMatchObject({ attempts: 1, message: task.error?.message })
    expect(at.changes.list()).toEqual([])
  })

  it('is quoted when it refuses', { timeout: 60_000 }, async () => {
    at.plain.removeAllListeners('request')
    at.plain.on('request', (_request, response) => response.writeHead(404).end())
    await at.service.set(at.settings, anyRevision)
    const task = await at.order()
    expect(task.error?.message).toMatch(/The CA reports: .*404.*\(unauthorized\)/)
  })

  it('is not used when it is not trusted', { timeout: 60_000 }, async () => {
    await at.service.set({ ...at.settings, ca: null }, anyRevision)
    expect((await at.order()).error?.message).toContain('was not issued by a CA that is trusted')
  })

  it('may turn out not to be an ACME server', { timeout: 60_000 }, async () => {
    await at.service.set({ ...at.settings, directory: at.pebble.directoryAt().replace('/dir', '/x') }, anyRevision)
    expect((await at.order()).error?.message).toMatch(/status 404 at .* Check the directory URL/)
  })

  it('is no longer contacted when it is turned off; the certificate stays', { timeout: 60_000 }, async () => {
    await at.service.set(at.settings, anyRevision)
    await at.orderAndKeep()
    const { fingerprint256 } = await at.shown()
    expect((await at.state()).nextRenewal).not.toBeNull()
    await at.service.set({ ...at.settings, enabled: false }, anyRevision)
    expect(await at.state()).toMatchObject({ inPlace: true, nextRenewal: null })
    await expect(at.service.order(120, admin)).rejects.toMatchObject({ code: 'illegal_state' })
    expect((await at.shown()).fingerprint256).toBe(fingerprint256)
  })
})

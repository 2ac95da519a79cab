import { generateKeyPairSync } from 'node:crypto'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { SUPPORTED_LEVEL } from '../../core/level/level.rules.ts'
import { pemOf } from '../../core/lib/signatures.ts'
import type { Alert } from '../../model/alerts/alert.schema.ts'
import { type TestApp, testApp } from '../../testing/app.ts'
import { daysFromNow, FEED_PATH, type FeedServer, feedServer } from '../../testing/feed-server.ts'
import { tinyproxy } from '../../testing/tinyproxy.ts'
import { KEYS, testBundle } from '../../testing/update-bundle.ts'
import type { Release, UpdateFeed } from './feed.schema.ts'

const spare = generateKeyPairSync('ed25519')
const stolen = generateKeyPairSync('ed25519')
const stranger = generateKeyPairSync('ed25519')

let directory: string
let t: TestApp
let server: FeedServer
let admin: object
let runs = 0

const api = async (method: 'GET' | 'POST' | 'PUT', path: string, body?: object) =>
  await t.send(method, `/api/v1${path}`, { ...admin, 'if-match': '*' }, body)

const check = async (): Promise<UpdateFeed> => (await api('POST', '/cluster/update-feed/actions/check')).json()
const release = (version: string, change?: Partial<Release>) => server.add(version, testBundle(version), change)
const update = () => t.deps.features.updates.service.get(t.deps.core.hostId)
const startInstall = (version: string) => api('POST', '/cluster/update-feed/actions/install', { version })
const install = async (version: string) => await t.deps.core.tasks.wait((await startInstall(version)).json().taskId)

async function alerts(): Promise<string[]> {
  const { items } = (await api('GET', '/alerts?present=true')).json<{ items: Alert[] }>()
  return items.filter(({ kind }) => kind === 'update').map(({ severity, title }) => `${severity}: ${title}`)
}

async function restart(): Promise<void> {
  await t.close()
  t = await testApp({ directory, host: 'alpha' })
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-feed-'))
  await writeFile(join(directory, 'update.pub'), pemOf([KEYS.publicKey, spare.publicKey, stolen.publicKey]))
  server = await feedServer(KEYS.privateKey)
  t = await testApp({ directory, host: 'alpha' })
  await t.logIn()
  admin = await t.token('administrator')
})
afterAll(async () => {
  await t.close()
  await server[Symbol.asyncDispose]()
  await rm(directory, { recursive: true })
})

it('follows no feed by default, and that of the image if it has one', async () => {
  expect(await check()).toMatchObject({ status: 'off', url: null, checkedAt: null })
  server.publish([])
  await writeFile(join(directory, 'feed-url'), `${server.urlAt('127.0.0.1')}\n`)
  await restart()
  await expect.poll(async () => (await api('GET', '/cluster/update-feed')).json().status).toBe('current')
  await api('PUT', '/settings/update-feed', { enabled: false })
  expect(await check()).toMatchObject({ status: 'off', defaultUrl: server.urlAt('127.0.0.1') })
})

it.each(['ftp://example.org/feed', 'example.org', 'https://ada:secret@example.org/'])(
  'refuses the URL %s',
  async url => {
    expect((await api('PUT', '/settings/update-feed', { url })).statusCode).toBe(400)
  },
)

describe('with a feed', () => {
  // A host forgets the feed of another URL.
  beforeEach(async () => {
    server.files.clear()
    await api('PUT', '/settings/update-feed', { url: ` ${server.urlAt('127.0.0.1')}#${runs++} ` })
  })

  it('raises an alert for a new version, and a critical one if a skipped version has security fixes', async () => {
    const old = release('0.0.1', { hasSecurityFixes: true })
    server.publish([old, release('9.0.0'), release('9.9.0', { architecture: 'arm64' })])
    expect(await check()).toMatchObject({ status: 'current', available: { version: '9.0.0', hasSecurityFixes: false } })
    await expect.poll(alerts).toEqual(['info: Version 9.0.0 is available'])
    const tooFar = release('11.0.0', { level: SUPPORTED_LEVEL + 2 })
    server.publish([tooFar, release('9.10.0'), release('9.2.0', { hasSecurityFixes: true })], {}, spare.privateKey)
    await check()
    await expect.poll(alerts).toEqual(['critical: A security update is available: version 9.10.0'])
  })

  it.each<[string, () => unknown, string, RegExp]>([
    ['another key', () => server.publish([], {}, stranger.privateKey), 'invalid', /not signed with a key/],
    ['a change', () => server.files.set(FEED_PATH, `${server.publish([])} `), 'invalid', /was changed/],
    ['a login page', () => server.files.set(FEED_PATH, '<html>'), 'invalid', /did not send an update feed/],
    ['a huge file', () => server.files.set(FEED_PATH, Buffer.alloc(2 ** 24)), 'invalid', /did not send/],
    ['a later format', () => server.publish([], { issuedAt: 'today' }), 'invalid', /format/],
    ['a date in the future', () => server.publish([], { issuedAt: daysFromNow(3) }), 'invalid', /Check the clock/],
    ['a missing file', () => server.files.delete(FEED_PATH), 'unreachable', /404 Not Found/],
    [
      'a broken connection',
      () => server.files.set(FEED_PATH, response => response.write('limi', () => response.destroy())),
      'unreachable',
      /interrupted/,
    ],
  ])('reports %s, keeps what it knew, and recovers', async (_, damage, status, problem) => {
    const good = server.publish([release('9.0.0')])
    await check()
    damage()
    expect(await check()).toMatchObject({
      status,
      problem: expect.stringMatching(problem),
      available: { version: '9.0.0' },
    })
    server.files.set(FEED_PATH, good)
    expect(await check()).toMatchObject({ status: 'current', problem: null })
  })

  it('notices a replayed feed, also after a restart', async () => {
    const old = server.publish([], { issuedAt: daysFromNow(-2) })
    server.publish([release('9.0.0')])
    await check()
    server.files.set(FEED_PATH, old)
    await restart()
    expect(await check()).toMatchObject({ status: 'replayed', available: { version: '9.0.0' } })
    await expect.poll(alerts).toContain('warning: The update feed cannot be trusted')
  })

  it('notices an expired feed, and reads a new one although its own copy is damaged', async () => {
    server.publish([], { issuedAt: daysFromNow(-40), expiresAt: daysFromNow(-10) })
    expect(await check()).toMatchObject({ status: 'expired', problem: expect.stringContaining('expired on') })
    await writeFile(join(directory, 'update-feed.json'), '{"url')
    await restart()
    server.publish([])
    expect(await check()).toMatchObject({ status: 'current', available: null })
  })

  it('forgets and refuses the feed of a key that has been withdrawn', async () => {
    server.publish([release('6.6.6')], { issuedAt: daysFromNow(0.5) }, stolen.privateKey)
    expect((await check()).available?.version).toBe('6.6.6')
    await writeFile(join(directory, 'withdrawn.pub'), pemOf([stolen.publicKey]))
    await restart()
    expect(await check()).toMatchObject({ problem: expect.stringContaining('withdrawn'), available: null })
    server.publish([])
    expect((await check()).status).toBe('current')
  })

  const file = testBundle('9.0.0')
  const serve = (content: Parameters<FeedServer['files']['set']>[1]) => () =>
    server.files.set('/releases/9.0.0', content)
  it.each<[string, Partial<Release>, () => unknown, RegExp]>([
    ['a wrong checksum', { sha256: '0'.repeat(64) }, () => {}, /checksum that the feed states/],
    ['a missing file', {}, () => server.files.delete('/releases/9.0.0'), /404 Not Found/],
    ['a truncated file', {}, serve(file.subarray(0, 5000)), /ended after 5000 of/],
    [
      'a broken connection',
      {},
      serve(response => response.write(file.subarray(0, 5000), () => response.destroy())),
      /The download ended after/,
    ],
    ['a damaged file', {}, serve(Buffer.from(file).fill(0, 5000, 5001)), /damaged/],
    ['an older version', {}, serve(testBundle('8.0.0')), /sent version 8.0.0 instead/],
    ['a withdrawn key', {}, serve(testBundle('9.0.0', {}, stolen.privateKey)), /withdrawn/],
    ['another key', {}, serve(testBundle('9.0.0', {}, stranger.privateKey)), /another key/],
  ])('installs nothing from a download with %s', async (_, change, damage, message) => {
    server.publish([release('9.0.0', change)])
    await check()
    damage()
    expect(await install('9.0.0')).toMatchObject({
      status: 'failed',
      error: { message: expect.stringMatching(message) },
    })
    expect(await update()).toMatchObject({ staged: null, other: null })
  })

  it('refuses an older version, and one that the feed does not list', async () => {
    server.publish([release('0.0.1')])
    await check()
    expect((await startInstall('0.0.1')).statusCode).toBe(409)
    expect((await startInstall('9.0.0')).statusCode).toBe(404)
  })

  it('cancels a download', async () => {
    server.publish([release('9.0.0')])
    await check()
    serve(response => response.write(file.subarray(0, 5000)))()
    const { taskId } = (await startInstall('9.0.0')).json()
    await expect.poll(() => t.deps.core.tasks.get(taskId).progress?.done).toBe(5000)
    expect((await install('9.0.0')).error?.code).toBe('locked')
    t.deps.core.tasks.cancel(taskId)
    expect((await t.deps.core.tasks.wait(taskId)).status).toBe('cancelled')
  })

  it('reads the feed and installs its version through the proxy', async () => {
    await using proxy = await tinyproxy('sesame')
    await api('PUT', '/settings/proxy', { url: proxy.url, user: 'ada', password: 'sesame' })
    server.publish([release('9.0.0')])
    await check()
    expect(await install('9.0.0')).toMatchObject({ status: 'succeeded' })
    expect((await update()).next).toBe('9.0.0')
    expect(await proxy.requests()).toEqual(
      expect.arrayContaining([expect.stringContaining(FEED_PATH), expect.stringContaining('/releases/9.0.0')]),
    )
    expect((await startInstall('9.0.0')).json().message).toContain('Restart the host')
  })
})

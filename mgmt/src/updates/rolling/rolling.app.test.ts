import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { TaskAccepted } from '../../core/api/common.schema.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { feedServer } from '../../testing/feed-server.ts'
import { accessTo, type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'
import { KEYS, testBundle } from '../../testing/update-bundle.ts'
import type { UpdateFeed } from '../feed/feed.schema.ts'
import type { RollingCheck, RollingRestart, RollingState } from './rolling.schema.ts'

/** Whole services on simulated machines, which reboot without them. A service notices that within five seconds. */

const PATH = '/cluster/rolling-restart'
const SOON = { timeout: 90_000 }
let directory: string
let alpha: SimulatedHost
let bravo: SimulatedHost
const start = async (name: string, port?: number) => {
  const own = join(directory, name)
  await mkdir(own, { recursive: true })
  await writeFile(join(own, 'update.pub'), KEYS.publicKey.export({ type: 'spki', format: 'pem' }))
  return await simulatedHost(name, { directory: own, rebootMs: 1_000, ...(port && { port }) })
}
const current = async (host = bravo): Promise<RollingRestart | null> =>
  ((await host.api('GET', PATH)).body as RollingState).current
const check = async (update: boolean) => (await alpha.api('GET', `${PATH}/check?update=${update}`)).body as RollingCheck
const versionOf = async ({ deps, id }: SimulatedHost) => (await deps.features.updates.service.get(id)).running
const stepOf = async (name: string) => (await current())?.hosts.find(host => host.name === name)?.step

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-rolling-'))
  alpha = await start('alpha')
  bravo = await start('bravo')
  expect(await alpha.run('POST', '/cluster/members', accessTo(bravo))).toMatchObject({ error: null })
}, 300_000)
afterAll(async () => {
  await bravo.close()
  await alpha.close()
  await rm(directory, { recursive: true })
}, 60_000)

test('one upload updates all hosts, the one that has it last', async () => {
  await expect.poll(async () => (await check(false)).obstacles, SOON).toEqual([])
  expect((await check(true)).obstacles).toEqual(['Upload the update first.'])
  expect(await alpha.api('POST', PATH, { update: true })).toMatchObject({ status: 409 })
  const { service } = alpha.deps.features.updates
  await service.receive(alpha.id, Readable.from([testBundle('9.0.0')]))
  expect(await check(true)).toMatchObject({
    version: '9.0.0',
    obstacles: [],
    hosts: [{ name: 'bravo' }, { name: 'alpha' }],
    warnings: [expect.stringContaining('only voting host')],
  })
  const { error, log, progress } = await alpha.run('POST', PATH, { update: true, moveVms: true })
  expect(error).toBeNull()
  expect(progress).toMatchObject({ done: 10, total: 10 })
  expect(await Promise.all([alpha, bravo].map(versionOf))).toEqual(['9.0.0', '9.0.0'])
  const lines = log.map(({ message }) => message)
  expect(lines.indexOf('bravo is done')).toBeLessThan(lines.indexOf('alpha restarts'))
  await bravo.caughtUp()
  expect(await current()).toMatchObject({ status: 'succeeded', error: null })
  expect((await check(true)).obstacles).toEqual(['Upload the update first.'])
}, 300_000)

test('one request downloads a version of the update feed and updates all hosts', async () => {
  await using server = await feedServer(KEYS.privateKey)
  server.publish([server.add('9.1.0', testBundle('9.1.0'))])
  expect((await alpha.api('PUT', '/settings/update-feed', { url: server.urlAt('127.0.0.1') })).status).toBe(200)
  // The other host reads the feed without a request.
  const offered = async () => ((await bravo.api('GET', '/cluster/update-feed')).body as UpdateFeed).available?.version
  await expect.poll(offered, SOON).toBe('9.1.0')
  await expect.poll(async () => (await check(false)).obstacles, SOON).toEqual([])
  const install = ['POST', '/cluster/update-feed/actions/install', { version: '9.1.0' }] as const
  expect((await bravo.run(...install)).error).toBeNull()
  expect((await bravo.api(...install)).body).toMatchObject({ message: expect.stringContaining('in progress') })
  await expect.poll(async () => (await current(alpha))?.version, SOON).toBe('9.1.0')
  for (const host of [alpha, bravo])
    await expect.poll(async () => (await current(host))?.status, SOON).toBe('succeeded')
  expect(await Promise.all([alpha, bravo].map(versionOf))).toEqual(['9.1.0', '9.1.0'])
}, 300_000)

test('the same task continues when the service that shows it has restarted', async () => {
  const { taskId } = TaskAccepted.parse((await alpha.api('POST', PATH, {})).body)
  expect((await bravo.api('POST', PATH, {})).body).toMatchObject({ message: expect.stringContaining('in progress') })
  await expect.poll(() => stepOf('bravo'), SOON).not.toBe('waiting')
  const { port } = alpha.deps.config.listen
  await alpha.close()
  alpha = await start('alpha', port)
  await expect.poll(async () => (await current())?.status, SOON).toBe('succeeded')
  const task = async () => (await alpha.api('GET', `/tasks/${taskId}`)).body as Task
  await expect.poll(async () => (await task()).status, SOON).toBe('succeeded')
}, 300_000)

test('it stops on request, can be continued, and is discarded', async () => {
  expect((await bravo.api('POST', PATH, {})).status).toBe(202)
  // The other host may learn of it a moment later.
  await expect.poll(async () => (await alpha.api('POST', `${PATH}/actions/stop`)).status, SOON).toBe(200)
  await expect.poll(async () => (await current())?.status, SOON).toBe('stopped')
  expect(await bravo.run('POST', `${PATH}/actions/continue`)).toMatchObject({ status: 'succeeded' })
  await alpha.caughtUp()
  expect((await alpha.api('DELETE', PATH)).status).toBe(204)
  await expect.poll(() => current(), SOON).toBeNull()
  const states = [alpha, bravo].map(({ deps, id }) => deps.features.maintenance.service.stateOf(id))
  expect(states).toEqual(['off', 'off'])
}, 300_000)

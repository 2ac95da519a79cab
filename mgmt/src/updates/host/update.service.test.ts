import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { SUPPORTED_LEVEL } from '../../core/level/level.rules.ts'
import { testCore } from '../../testing/core.ts'
import { confirmedAt } from '../../testing/level.ts'
import { TRUSTED, testBundle } from '../../testing/update-bundle.ts'
import { download } from './download.ts'
import { createSimUpdateDriver } from './update.driver.sim.ts'
import { createUpdateService, type UpdateService } from './update.service.ts'

const RUNNING = '1.0.0'
const who = { name: 'admin' }

let directory: string
let core: ReturnType<typeof testCore>
let driver: ReturnType<typeof createSimUpdateDriver>
let service: UpdateService
let confirmed: ReturnType<typeof confirmedAt>
let server: Server | undefined
/** A system extension that the host uses, and that the update lacks. */
let missing: string | undefined
const make = (keys = TRUSTED) => {
  const hosts = { hostIds: () => [core.hostId], hostName: () => 'alpha' }
  const requireFor = async (version: string) => {
    if (missing !== undefined) throw new ApiError('illegal_state', `${missing} for ${version}`)
  }
  const options = { keys, architecture: 'x86-64', extensions: () => ({ requireFor }), download }
  return createUpdateService(core, driver, hosts, { ...options, confirmed })
}
const receive = (bytes: Buffer) => service.receive(core.hostId, Readable.from([bytes]))
const get = () => service.get(core.hostId)
const install = async (allowOlder = false) =>
  await core.tasks.wait((await service.install(core.hostId, allowOlder, who)).id)

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-updates-'))
  core = testCore()
  driver = createSimUpdateDriver({ directory, version: RUNNING })
  confirmed = confirmedAt()
  service = make()
  await service.start()
})
afterEach(async () => {
  server?.close()
  missing = undefined
  server = undefined
  await core.close()
  await rm(directory, { recursive: true })
})

describe('an update', () => {
  it('is staged, installed, booted and found healthy', async () => {
    expect(await get()).toEqual({
      running: RUNNING,
      isOnTrial: false,
      other: null,
      next: RUNNING,
      staged: null,
      last: null,
      level: { current: SUPPORTED_LEVEL, supported: SUPPORTED_LEVEL, confirmed: SUPPORTED_LEVEL },
    })
    expect(await receive(testBundle('1.1.0'))).toMatchObject({ staged: { version: '1.1.0', isOlder: false } })
    expect(await install()).toMatchObject({ status: 'succeeded', kind: 'host.install-update', requestor: 'admin' })
    expect(await get()).toMatchObject({
      running: RUNNING,
      next: '1.1.0',
      staged: null,
      other: { version: '1.1.0', state: 'on-trial', triesLeft: 3 },
      last: { from: RUNNING, to: '1.1.0', outcome: 'pending' },
    })
    driver.restart(core.hostId)
    expect(await get()).toMatchObject({
      running: '1.1.0',
      next: '1.1.0',
      other: { version: RUNNING, state: 'ready' },
      last: { outcome: 'succeeded', reason: null },
    })
  })

  it('that is older is installed after a confirmation, and boots', async () => {
    await receive(testBundle('0.9.0'))
    await expect(service.install(core.hostId, false, who)).rejects.toMatchObject({ code: 'illegal_state' })
    expect(await get()).toMatchObject({ staged: { version: '0.9.0', isOlder: true }, other: null })
    expect(await install(true)).toMatchObject({ status: 'succeeded' })
    driver.restart(core.hostId)
    expect(await get()).toMatchObject({ running: '0.9.0', last: { outcome: 'succeeded' } })
  })

  it('is not installed without a system extension that the host uses', async () => {
    await receive(testBundle('1.1.0'))
    missing = 'no programs'
    await expect(service.install(core.hostId, false, who)).rejects.toMatchObject({ message: 'no programs for 1.1.0' })
    expect(await get()).toMatchObject({ staged: { version: '1.1.0' }, next: RUNNING, last: null })
  })

  it('is not installed while the running version is unproven, because there would be no version to roll back to', async () => {
    await receive(testBundle('1.1.0.error'))
    await install()
    driver.restart(core.hostId)
    await receive(testBundle('1.2.0'))
    expect(await get()).toMatchObject({ running: '1.1.0.error', isOnTrial: true, staged: { version: '1.2.0' } })
    await expect(service.install(core.hostId, false, who)).rejects.toMatchObject({
      code: 'illegal_state',
      message: expect.stringContaining('Wait until 1.1.0.error is healthy'),
    })
    driver.restart(core.hostId)
    expect(await get()).toMatchObject({ running: RUNNING, isOnTrial: false })
    expect(await install()).toMatchObject({ status: 'succeeded' })
  })

  it('is refused for another architecture, for the running version, and with a name that the boot loader does not find', async () => {
    await expect(receive(testBundle('1.1.0', { architecture: 'arm64' }))).rejects.toMatchObject({
      code: 'verification_failed',
      message: expect.stringContaining('arm64'),
    })
    await expect(receive(testBundle(RUNNING))).rejects.toMatchObject({ code: 'illegal_state' })
    await expect(receive(testBundle('1.1.0.RC1'))).rejects.toMatchObject({
      code: 'verification_failed',
      message: expect.stringContaining('as version 1.1.0.rc1'),
    })
    expect((await get()).staged).toBeNull()
  })

  it('is refused without a key to verify it', async () => {
    service = make({ trusted: [], withdrawn: [] })
    await expect(receive(testBundle('1.1.0'))).rejects.toMatchObject({ code: 'illegal_state' })
  })

  it('is not received while another is being written, and not installed if there is none', async () => {
    await expect(service.install(core.hostId, false, who)).rejects.toMatchObject({ code: 'illegal_state' })
    await receive(testBundle('1.1.0'))
    const written = Promise.withResolvers<void>()
    driver = createSimUpdateDriver({ directory, version: RUNNING, midway: () => written.promise })
    service = make()
    const task = await service.install(core.hostId, false, who)
    await expect(receive(testBundle('1.2.0'))).rejects.toMatchObject({ code: 'locked' })
    await expect(service.discard(core.hostId)).rejects.toMatchObject({ code: 'locked' })
    core.tasks.cancel(task.id)
    written.resolve()
    expect(await core.tasks.wait(task.id)).toMatchObject({ status: 'cancelled' })
    expect(await get()).toMatchObject({ next: RUNNING, staged: { version: '1.1.0' }, last: null })
  })

  it('is received once when two arrive at the same time', async () => {
    const both = await Promise.allSettled([receive(testBundle('1.1.0')), receive(testBundle('1.2.0'))])
    expect(both.map(({ status }) => status)).toEqual(['fulfilled', 'rejected'])
    expect(both[1]).toMatchObject({ reason: { code: 'locked' } })
    expect((await get()).staged?.version).toBe('1.1.0')
  })

  it('is recorded before it is written, so that the result is known after the service was killed', async () => {
    await receive(testBundle('1.1.0'))
    let recorded: unknown
    const install = driver.install
    driver.install = async (...args) => {
      recorded = (await get()).last
      await install(...args)
    }
    await core.tasks.wait((await service.install(core.hostId, false, who)).id)
    expect(recorded).toMatchObject({ from: RUNNING, to: '1.1.0', outcome: 'pending' })
  })

  it('that is older boots although the service was killed while it was written', async () => {
    await receive(testBundle('0.9.0'))
    const { install } = driver
    // The unit completes its work without the service.
    driver.install = async (...args) => {
      await install(...args)
      await once(args[2].signal, 'abort')
    }
    await service.install(core.hostId, true, who)
    service = make()
    await service.start()
    await expect.poll(get).toMatchObject({ next: '0.9.0', staged: null, last: { to: '0.9.0', outcome: 'pending' } })
    driver.restart(core.hostId)
    expect(await get()).toMatchObject({ running: '0.9.0', last: { outcome: 'succeeded' } })
  })

  it('that is still being written when the service is killed becomes a task of the next service', async () => {
    await receive(testBundle('1.1.0'))
    const written = Promise.withResolvers<void>()
    driver = createSimUpdateDriver({ directory, version: RUNNING, midway: () => written.promise })
    service = make()
    await service.install(core.hostId, false, who)
    const isInstalling = () => driver.isInstalling(core.hostId)
    await expect.poll(isInstalling).toBe(true)
    driver.install = async () => await expect.poll(isInstalling).toBe(false)
    const { store, hostStore, hostId, close } = core
    core = { ...testCore(), store, hostStore, hostId }
    service = make()
    await service.start()
    const task = core.tasks.holder(hostId)
    expect(task).toMatchObject({ title: 'Install version 1.1.0 on alpha', requestor: 'admin', cancellable: true })
    await expect(receive(testBundle('1.2.0'))).rejects.toMatchObject({ code: 'locked' })
    written.resolve()
    expect(await core.tasks.wait(task?.id ?? '')).toMatchObject({ status: 'succeeded' })
    expect(await get()).toMatchObject({ next: '1.1.0', staged: null, last: { to: '1.1.0', outcome: 'pending' } })
    await close()
  })

  it('that could not be written keeps the previous record', async () => {
    await receive(testBundle('1.1.0'))
    await install()
    driver.restart(core.hostId)
    const { last } = await get()
    await receive(testBundle('1.2.0'))
    driver.install = async () => {
      throw new Error('the disk is broken')
    }
    expect(await install()).toMatchObject({ status: 'failed' })
    expect((await get()).last).toEqual(last)
  })

  it('can be discarded', async () => {
    await receive(testBundle('1.1.0'))
    await service.discard(core.hostId)
    expect((await get()).staged).toBeNull()
  })

  it('is downloaded from a URL, and errors are reported', async () => {
    const bundle = testBundle('1.1.0')
    server = createServer((request, response) => {
      if (request.url === '/good') response.end(bundle)
      else response.writeHead(404).end()
    })
    await new Promise<void>(resolve => server?.listen(0, '127.0.0.1', resolve))
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    const fetched = async (path: string) =>
      await core.tasks.wait((await service.fetch(core.hostId, url + path, who)).id)
    expect(await fetched('/bad')).toMatchObject({ status: 'failed', error: { message: expect.stringMatching(/404/) } })
    expect(await fetched('/good')).toMatchObject({ status: 'succeeded' })
    expect((await get()).staged?.version).toBe('1.1.0')
  })
})

describe('the other version', () => {
  it('is booted on request, and stays if it is healthy', async () => {
    await expect(service.startOther(core.hostId, who)).rejects.toMatchObject({ code: 'illegal_state' })
    await receive(testBundle('1.1.0'))
    await install()
    driver.restart(core.hostId)
    expect(await service.startOther(core.hostId, who)).toMatchObject({ running: '1.1.0', next: RUNNING })
    driver.restart(core.hostId)
    expect(await get()).toMatchObject({ running: RUNNING, last: { to: RUNNING, outcome: 'succeeded' } })
    driver.restart(core.hostId)
    expect(await get()).toMatchObject({ running: RUNNING, next: RUNNING })
  })

  it('that was healthy before needs no further proof while the running one is unproven', async () => {
    await receive(testBundle('1.1.0.error'))
    await install()
    driver.restart(core.hostId)
    expect(await service.startOther(core.hostId, who)).toMatchObject({
      running: '1.1.0.error',
      next: RUNNING,
      other: { state: 'ready' },
    })
    driver.restart(core.hostId)
    expect(await get()).toMatchObject({ running: RUNNING, last: { to: RUNNING, outcome: 'succeeded' } })
  })

  it('that failed is reported with the reason, and can be tried once more', async () => {
    await receive(testBundle('0.9.0.error'))
    await install(true)
    const other = { version: '0.9.0.error', state: 'on-trial', triesLeft: 1 }
    expect(await get()).toMatchObject({ next: '0.9.0.error', other })
    driver.restart(core.hostId)
    expect(await get()).toMatchObject({ running: '0.9.0.error', next: RUNNING, last: { outcome: 'pending' } })
    driver.restart(core.hostId)
    expect(await get()).toMatchObject({
      running: RUNNING,
      next: RUNNING,
      other: { ...other, state: 'failed', triesLeft: 0 },
      last: { to: '0.9.0.error', outcome: 'failed', reason: expect.stringContaining('it is called so') },
    })
    expect(await service.startOther(core.hostId, who)).toMatchObject({
      next: '0.9.0.error',
      last: { outcome: 'pending' },
    })
  })

  it('that failed is known as soon as the service starts, until another one is tried', async () => {
    await receive(testBundle('1.1.0.error'))
    await install()
    driver.restart(core.hostId)
    driver.restart(core.hostId)
    service = make()
    expect(service.rolledBackVersion(core.hostId)).toBeUndefined()
    await service.start()
    expect(service.rolledBackVersion(core.hostId)).toBe('1.1.0.error')
    await receive(testBundle('1.2.0'))
    await install()
    expect(service.rolledBackVersion(core.hostId)).toBeUndefined()
  })

  it('does not delay the start when its result cannot be determined', async () => {
    await receive(testBundle('1.1.0'))
    await install()
    driver.read = async () => {
      throw new Error('the boot partition does not respond')
    }
    await make().start()
  })
})

describe('the feature level', () => {
  const BELOW = { code: 'illegal_state', message: expect.stringContaining('0.9.0 supports only feature level 1') }
  const rollBack = () => service.startOther(core.hostId, who)
  const confirm = () => service.confirm(core.hostId)

  /** As a version of a lower level leaves the host: it has installed the running one. */
  async function afterUpdateFromLevel(level: number, to = RUNNING) {
    driver = createSimUpdateDriver({ directory, version: '0.9.0', level })
    await driver.area(core.hostId).receive(Readable.from([testBundle(to)]), { keys: TRUSTED, accept() {} })
    await driver.install(core.hostId, 1, { progress() {}, signal: new AbortController().signal })
    driver.restart(core.hostId)
    confirmed = confirmedAt(level)
    service = make()
  }

  it.each([1, 2])(
    'allows a rollback to level %i before the confirmation, and no confirmation after it',
    async level => {
      await afterUpdateFromLevel(level)
      expect(await rollBack()).toMatchObject({ next: '0.9.0', level: { confirmed: level } })
      await expect(confirm()).rejects.toThrow('A rollback to version 0.9.0 takes effect at the next restart')
      expect(confirmed.get()).toBe(level)
    },
  )

  it('refuses a rollback after the confirmation, and says why', async () => {
    await afterUpdateFromLevel(1)
    expect(await confirm()).toMatchObject({ level: { confirmed: SUPPORTED_LEVEL }, other: { obstacle: BELOW.message } })
    await expect(rollBack()).rejects.toMatchObject(BELOW)
    expect(await get()).toMatchObject({ next: RUNNING, last: null })
  })

  it.each([
    ['confirmation', [confirm, rollBack], { next: RUNNING, level: { confirmed: SUPPORTED_LEVEL } }],
    ['rollback', [rollBack, confirm], { next: '0.9.0', level: { confirmed: 1 } }],
  ])('lets only the first of a confirmation and a rollback succeed: the %s', async (_, requests, result) => {
    await afterUpdateFromLevel(1)
    const outcomes = await Promise.allSettled(requests.map(request => request()))
    expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected'])
    expect(await get()).toMatchObject(result)
  })

  it('cannot be confirmed before the version is healthy', async () => {
    await afterUpdateFromLevel(1, '1.0.0-error')
    await expect(confirm()).rejects.toThrow('has not passed its health check')
  })

  it('refuses to install a version of a lower level, whatever its number', async () => {
    expect(await receive(testBundle('0.9.0', { level: 1 }))).toMatchObject({ staged: { obstacle: BELOW.message } })
    await expect(install(true)).rejects.toMatchObject(BELOW)
    await receive(testBundle('2.0.0', { level: 1 }))
    await expect(install()).rejects.toThrow('2.0.0 supports only feature level 1')
  })

  it('allows a rollback to an older version of the same level', async () => {
    await receive(testBundle('1.1.0'))
    await install()
    driver.restart(core.hostId)
    expect(await rollBack()).toMatchObject({ running: '1.1.0', next: RUNNING })
  })

  it('allows it after a factory reset too, which deletes everything that the host has stored', async () => {
    await receive(testBundle('1.1.0'))
    await install()
    driver.restart(core.hostId)
    const { hostId } = core
    await core.close()
    core = { ...testCore(), hostId }
    service = make()
    expect(await get()).toMatchObject({ last: null })
    expect(await rollBack()).toMatchObject({ running: '1.1.0', next: RUNNING })
  })
})

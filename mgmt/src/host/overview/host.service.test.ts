import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { ApiEvent } from '../../core/events/event.schema.ts'
import { newId } from '../../core/lib/id.ts'
import { testCore } from '../../testing/core.ts'
import type { GuestShutdownPort } from '../guest-shutdown/guest-shutdown.port.ts'
import { createSimHostDriver } from './host.driver.sim.ts'
import type { HostDriver } from './host.driver.ts'
import { Host } from './host.schema.ts'
import { createHostService, type HostService } from './host.service.ts'

const requestor = { name: 'admin' }
let core: ReturnType<typeof testCore>
let service: HostService
let driver: HostDriver
let clock: { now: number }
let running: { id: string; name: string }[]

const guests = { running: async () => [], startAgain: async () => {} }
const guestShutdown: Pick<GuestShutdownPort, 'end'> = {
  async end(_hostId, task) {
    task.signal.throwIfAborted()
    running = []
  },
}
const maintenance = { stateOf: () => 'off' as const }
const ledger = { promisedMiB: 0, fixedMiB: 0, budgetMiB: 1, limitPercent: null, reservedMiB: 0, cephMiB: 0 }
const memory = { stateOf: () => ({ ...ledger, killedVms: [], ksmBlockedBy: [] }), reclaimed: () => undefined }
const usage = { vmsOnHost: () => ({ total: 4, running: running.length }) }

const coreOf = (hosts: readonly { id: string }[]) => ({
  ...core,
  hostId: hosts[0]?.id ?? '',
  owns: ({ hostId }: { hostId: string }) => hosts.some(({ id }) => id === hostId),
})

async function startService(names = ['alpha', 'bravo', 'charlie']): Promise<HostService> {
  driver = createSimHostDriver({ version: '1', now: () => clock.now, downMs: 20_000, names })
  const hosts = await driver.hosts()
  const options = { sampleMs: 0, graceMs: 0 }
  const made = createHostService(coreOf(hosts), driver, { usage, guests, guestShutdown, maintenance, memory }, options)
  await made.start()
  return made
}

/** One more sample, five seconds later for the simulation and for the service. */
async function next(seconds = 5): Promise<void> {
  clock.now += seconds * 1000
  vi.setSystemTime(clock.now)
  await service.tick()
}

const bravo = () => service.list()[1]

beforeEach(async () => {
  clock = { now: Date.parse('2026-11-20T12:00:00Z') }
  vi.useFakeTimers({ toFake: ['Date'], now: clock.now })
  running = []
  core = testCore()
  service = await startService()
})
afterEach(async () => {
  await service.close()
  await core.close()
  vi.useRealTimers()
})

describe('hosts', () => {
  it('are listed in the format of the API, with their VMs', async () => {
    await next()
    const hosts = service.list()
    expect(hosts.map(host => host.name)).toEqual(['alpha', 'bravo', 'charlie'])
    for (const host of hosts) expect(() => Host.parse(host)).not.toThrow()
    expect(hosts[0]?.state).toMatchObject({
      status: 'online',
      addresses: ['192.0.2.10'],
      vms: { total: 4, running: 0 },
    })
    expect(hosts[0]?.state.usage.cpuPercent).toBeGreaterThan(0)
  })

  it('have digits of their id in the name when it is in use', async () => {
    const id = newId()
    const hosts = [{ id, name: 'alpha', isEmulated: false }]
    const second = createHostService(
      coreOf(hosts),
      { ...driver, hosts: async () => hosts },
      { usage, guests, guestShutdown, maintenance, memory },
    )
    await second.start()
    expect(second.hostName(id)).toBe(`alpha-${id.slice(-6)}`)
    await second.close()
  })

  it('return 404 if they do not exist', () => {
    expect(() => service.get(core.hostId)).toThrow(expect.objectContaining({ code: 'not_found' }))
  })

  it('have a history that grows with each sample', async () => {
    for (let count = 0; count < 4; count++) await next()
    const metrics = service.metrics(bravo()?.id ?? '', 600)
    expect(metrics.timestamps).toHaveLength(4)
    expect(metrics.series.cpuPercent?.every(value => value !== null && value > 0 && value < 100)).toBe(true)
  })

  it('keep the name that they were given, also after a restart', async () => {
    await service.setHostName('delta')
    expect(service.list()[0]).toMatchObject({ name: 'delta', config: { hostName: 'delta' } })
    expect((await driver.hosts())[0]?.name).toBe('delta')
    await service.close()
    service = await startService()
    expect(service.list()[0]?.name).toBe('delta')
    expect(service.hostName(service.hostIds()[0] ?? '')).toBe('delta')
    expect((await driver.hosts())[0]?.name).toBe('delta')
  })

  it('have the name that was set in their shell, if it is valid', async () => {
    const stored = vi.spyOn(driver, 'storedHostName')
    stored.mockImplementation(async id => (id === bravo()?.id ? 'Rack7.example.org' : undefined))
    await next()
    expect(bravo()).toMatchObject({ name: 'rack7', config: { hostName: 'rack7' } })
    // It is applied only once: a name that was set here since then is kept.
    await service.setHostName('delta', bravo()?.id)
    await next()
    expect(bravo()?.name).toBe('delta')
  })

  it('cannot have the same name', async () => {
    await expect(service.setHostName('bravo')).rejects.toMatchObject({ code: 'name_taken' })
  })

  it('keep a name that the machine refuses', async () => {
    await service.setHostName('new-error-503')
    expect(service.list()[0]?.name).toBe('new-error-503')
  })
})

describe('events', () => {
  it('publish visible changes, not each sample', async () => {
    const seen: ApiEvent[] = []
    core.events.subscribe(
      undefined,
      event => seen.push(event),
      () => {},
    )
    for (let count = 0; count < 5; count++) await next()
    expect(seen).toEqual([])
    await driver.act(bravo()?.id ?? '', 'reboot')
    await next()
    expect(seen).toMatchObject([{ type: 'resource', kind: 'hosts', id: bravo()?.id, change: 'updated' }])
    expect(bravo()?.state.status).toBe('offline')
    await next(30)
    expect(bravo()?.state.status).toBe('online')
    expect(seen).toHaveLength(2)
  })
})

describe('power', () => {
  it('requires the exact name, and does nothing without it', async () => {
    const id = bravo()?.id ?? ''
    await expect(service.act(id, 'reboot', 'alpha', requestor)).rejects.toMatchObject({
      code: 'invalid_request',
      message: 'To reboot this host and stop its virtual machines, confirm with its name: bravo',
    })
    expect(core.tasks.holder(id)).toBeUndefined()
    await next()
    expect(bravo()?.state.status).toBe('online')
  })

  it('shuts down the guests, then the host, and the host returns', async () => {
    running = [{ id: 'vm-1', name: 'web' }]
    const id = bravo()?.id ?? ''
    const task = await service.act(id, 'reboot', 'bravo', requestor)
    expect(task).toMatchObject({ kind: 'host.reboot', title: 'Reboot host bravo', requestor: 'admin' })
    expect((await core.tasks.wait(task.id)).status).toBe('succeeded')
    expect(running).toEqual([])
    expect(bravo()?.state.status).toBe('shutting-down')
    await vi.waitFor(() => expect(driver.sample(id)).rejects.toMatchObject({ code: 'unavailable' }), 30_000)
    await expect(service.act(id, 'reboot', 'bravo', requestor)).rejects.toMatchObject({ code: 'illegal_state' })
    await next()
    expect(bravo()?.state.status).toBe('offline')
    await next(30)
    expect(bravo()?.state.status).toBe('online')
  })

  it('notices a reboot that was over between two samples', async () => {
    const id = bravo()?.id ?? ''
    await service.act(id, 'reboot', 'bravo', requestor)
    await vi.waitFor(() => expect(driver.sample(id)).rejects.toMatchObject({ code: 'unavailable' }), 30_000)
    await next(30)
    await next()
    expect(bravo()?.state.status).toBe('online')
  })

  it('leaves the host usable when it fails', async () => {
    await service.setHostName('bravo-error-503', bravo()?.id)
    // The simulated machine refused the name, so its own name still has to trigger the failure.
    await service.close()
    service = await startService(['alpha', 'bravo-error-503', 'charlie'])
    const id = bravo()?.id ?? ''
    const act = vi.spyOn(driver, 'act')
    await service.act(id, 'power-off', 'bravo-error-503', requestor)
    await vi.waitFor(() => expect(act.mock.settledResults[0]?.type).toBe('rejected'), 30_000)
    await vi.waitFor(() => expect(bravo()?.state.status).toBe('online'), 30_000)
  })
})

import { pino } from 'pino'
import { afterEach, expect, it, onTestFinished, vi } from 'vitest'
import { NO_WITNESSES } from '../../core/api/roles.ts'
import { newId } from '../../core/lib/id.ts'
import { openSqliteStore } from '../../core/store/sqlite.ts'
import { hostNetworkProblems } from '../../monitoring/alerts/problems.rules.ts'
import { testWorkers } from '../../testing/core.ts'
import { createSimHostNetworks } from './host-network.driver.sim.ts'
import { HostNetworkConfig } from './host-network.schema.ts'
import { hostNetworkStore } from './host-network.store.ts'
import { localHosts } from './local-hosts.ts'

const hostId = newId()
const settings = (address: string) => ({
  hostIds: [hostId],
  config: HostNetworkConfig.parse({
    networks: [{ name: 'storage', purposes: ['storage'], subnet: '10.30.0.0/24', hosts: [{ hostId, address }] }],
  }),
})

afterEach(() => void vi.useRealTimers())

function newHost() {
  const database = openSqliteStore(':memory:')
  onTestFinished(() => database.close())
  const store = hostNetworkStore(database)
  const driver = createSimHostNetworks(() => [])
  const start = async () => {
    const local = localHosts(
      { hostId, log: pino({ level: 'silent' }), roles: NO_WITNESSES, workers: testWorkers() },
      { driver, store, hostIds: () => [hostId] },
    )
    await local.start()
    onTestFinished(local.close)
    return local
  }
  return { store, driver, start }
}

/** A host with a confirmed address, on which another one is pending. */
async function hostWithTrial() {
  const { store, driver, start } = newHost()
  const hasAddress = (cidr: string) =>
    vi.waitFor(async () => expect((await driver.observe(hostId)).ports).toMatchObject([{ cidr }]), 30_000)
  await store.change(() => ({ format: 1, ...settings('10.30.0.1') }))
  const local = await start()
  await store.change(stored => ({ ...stored, trial: { id: newId(), seconds: 600, ...settings('10.30.0.2') } }))
  await hasAddress('10.30.0.2/24')
  return { local, start, hasAddress }
}

it('a host ends a trial by its own clock, although the record still has it', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true })
  const { local, hasAddress } = await hostWithTrial()
  vi.advanceTimersByTime(600_000)
  await hasAddress('10.30.0.1/24')
  expect(local.trial()).toBeUndefined()
})

it('a host without host networks notices a management bond within a minute, and its links at once', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
  const { driver, start } = newHost()
  const local = await start()
  const problems = () => hostNetworkProblems({ id: hostId, name: 'alpha' }, local.lastState(hostId))
  expect(problems()).toEqual([])
  const observed = await driver.observe(hostId)
  observed.management.interfaces.push('eno9')
  driver.observe = async () => structuredClone(observed)
  await vi.advanceTimersByTimeAsync(30_000)
  expect(problems()).toEqual([])
  await vi.advanceTimersByTimeAsync(30_000)
  expect(problems()).toMatchObject([{ title: 'The management uplink is degraded on alpha' }])
  observed.management.interfaces.pop()
  await vi.advanceTimersByTimeAsync(5_000)
  expect(problems()).toEqual([])
})

it('a host whose links cannot be read does not report their old state as current', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
  const { driver, start } = newHost()
  const local = await start()
  const broken = vi.spyOn(driver, 'observe').mockRejectedValue(new Error('no switch'))
  await vi.advanceTimersByTimeAsync(60_000)
  expect(() => local.currentState(hostId)).toThrow('no switch')
  broken.mockRestore()
  await vi.advanceTimersByTimeAsync(5_000)
  expect(local.currentState(hostId)?.management.status).toBe('active')
})

it('a restart of the service ends a trial', async () => {
  const { local, start, hasAddress } = await hostWithTrial()
  await local.close()
  await start()
  await hasAddress('10.30.0.1/24')
})

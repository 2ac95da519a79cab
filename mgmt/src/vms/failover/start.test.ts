import { expect, test } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { Availability, failingFast } from '../../storage/driver/pool.availability.ts'
import { ExecError } from '../../system/exec.ts'
import { VirshError } from '../../system/libvirt/virsh-error.ts'
import { protectedHosts, SOON } from '../../testing/protected-hosts.ts'
import { testVms } from '../../testing/vms.ts'
import { asApiError } from '../libvirt/messages.ts'
import type { VmDriver } from '../vm.driver.ts'

function connectTo(problem: ApiError | undefined): Promise<never> {
  const presence = new Availability()
  presence.note(problem)
  const connect = () => Promise.reject(new ExecError({ command: 'qemu-img', reason: 'too slow', timedOut: true }))
  return failingFast({ connect }, presence).connect()
}
const fromQemu = (reason: string) => () => Promise.reject(asApiError(new VirshError('start', reason)))

/** Each error comes from the code that produces it on a host. */
const OBSTACLES: [string, () => Promise<never>][] = [
  ['an offline pool', () => connectTo(new ApiError('unavailable', 'The server is not responding.'))],
  ['a program that times out in an online pool', () => connectTo(undefined)],
  ['the lock of a failed host', fromQemu('Failed to get "write" lock')],
  ['a server that grants no locks', fromQemu('Failed to lock byte 100: No locks available')],
  ['a server that opens no files', fromQemu("Could not open '/pool/a.qcow2': Resource temporarily unavailable")],
]

/** The first two starts fail. */
function obstructedBy(obstacle: () => Promise<never>) {
  let attempts = 0
  return (driver: VmDriver): VmDriver => ({
    ...driver,
    act: (id, action) => (action === 'start' && ++attempts <= 2 ? obstacle() : driver.act(id, action)),
  })
}

test.each(OBSTACLES)('a failover waits out %s', async (_, obstacle) => {
  // These hosts give up at the first error of any other kind.
  await using hosts = await protectedHosts({ b: obstructedBy(obstacle) })
  const id = await hosts.make('web')
  hosts.isolate()
  await hosts.takeOver(id)
  await expect.poll(async () => (await hosts.b.driver.get(id))?.power, SOON).toBe('running')
})

test.each(OBSTACLES)('autostart waits out %s, and keeps the start order', async (_, obstacle) => {
  await using t = await testVms({ wrapDriver: obstructedBy(obstacle) })
  const first = await t.make({ name: 'first', startOrder: { position: 1 } })
  const second = await t.make({ name: 'second', startOrder: { position: 2 } })
  await t.service.startAgain([first, second], new AbortController().signal)
  const powerOfSecond = () => {
    t.core.events.resource('pools', t.storage.localPoolId(), 'updated')
    return t.service.get(second).vm.state.power
  }
  await expect.poll(powerOfSecond, SOON).toBe('running')
  expect(t.service.get(first).vm.state.power).toBe('running')
})

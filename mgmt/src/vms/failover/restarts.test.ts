import { expect, test } from 'vitest'
import { protectedRecord, restartRecord } from '../../cluster/failover/vm-failover.kind.ts'
import { ApiError } from '../../core/api/errors.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { protectedHosts, SOON } from '../../testing/protected-hosts.ts'
import { BY } from '../../testing/vms.ts'
import type { VmDriver } from '../vm.driver.ts'
import { nextStep, recent } from './restart.rules.ts'

type Hosts = Awaited<ReturnType<typeof protectedHosts>>

const untilRunning = ({ service }: Hosts['a'], id: string) =>
  expect
    .poll(() => service.list().find(vm => vm.id === id)?.state, SOON)
    .toMatchObject({ power: 'running', taskId: null })
const crash = ({ driver }: Hosts['a'], id: string) => driver.simulate.power(id, 'crashed')
const restartsOn = ({ core }: Hosts['a']) =>
  core.tasks.list({ limit: 100 }).items.filter(({ kind, endedAt }) => kind === 'vm.restart' && endedAt !== null).length

test('a crashed VM restarts three times, then on another host, and finally waits for a user', async () => {
  await using hosts = await protectedHosts()
  const { a, b, store } = hosts
  const id = await hosts.make('web')
  for (const host of [a, b]) {
    for (let count = host === a ? 1 : 2; count <= 3; count++) {
      crash(host, id)
      await expect.poll(() => restartsOn(host), SOON).toBe(count)
      await untilRunning(host, id)
    }
    crash(host, id)
    if (host === a) await untilRunning(b, id)
  }
  const record = async () => (await openRecords(store, restartRecord).get(id))?.value.state
  await expect.poll(record, SOON).toBe('abandoned')
  expect([await a.driver.get(id), (await b.driver.get(id))?.power]).toEqual([undefined, 'crashed'])
  await b.ended(b.service.power(id, 'start', BY))
  expect(await record()).toBeUndefined()
})

test('VMs that are unprotected, shut down, or powered off by their watchdog stay off', async () => {
  await using hosts = await protectedHosts()
  const { a, cluster } = hosts
  const ids = [
    await hosts.make('excluded'),
    await hosts.make('watched', { watchdog: 'poweroff' }),
    await hosts.make('off'),
  ]
  const [excluded = '', watched = '', off = ''] = ids
  const control = await hosts.make('control')
  cluster.reasons.set(excluded, 'It is excluded.')
  for (const id of [excluded, watched]) crash(a, id)
  a.driver.simulate.power(off, 'off')
  for (const id of ids) await expect.poll(() => hosts.powerOf(id), SOON).toBe(false)
  crash(a, control)
  await expect.poll(() => restartsOn(a), SOON).toBe(1)
  expect((await a.driver.list()).filter(vm => vm.power === 'running').map(vm => vm.id)).toEqual([control])
})

test('a VM that cannot start after a failover tries another host', async () => {
  const refusing = (driver: VmDriver): VmDriver => ({
    ...driver,
    act: (id, action) =>
      action === 'start' ? Promise.reject(new ApiError('illegal_state', 'No memory.')) : driver.act(id, action),
  })
  await using hosts = await protectedHosts({ b: refusing })
  const { a, b } = hosts
  const id = await hosts.make('web')
  await a.service.failover.end(id)
  await hosts.takeOver(id)
  await expect.poll(() => restartsOn(a), SOON).toBe(1)
  await untilRunning(a, id)
  expect(await b.driver.get(id)).toBeUndefined()
})

test('attempts count for an hour', () => {
  const attempts = [0, 1, 2].map(minute => ({ hostId: 'a', at: new Date(minute * 60_000).toISOString() }))
  expect(nextStep(recent(attempts, 59 * 60_000), 'a')).toBe('relocate')
  expect(nextStep(recent(attempts, 60 * 60_000), 'a')).toBe('restart')
})

test('only a running VM that was protected, and is meant to be, is reported as unprotected', async () => {
  await using hosts = await protectedHosts()
  const { a, store, cluster } = hosts
  const marks = openRecords(store, protectedRecord)
  const id = await hosts.make('web')
  await expect.poll(() => marks.has(id), SOON).toBe(true)
  cluster.reasons.set(id, 'It has a local disk.')
  const expected = [{ id, name: 'web', risk: 'unprotected', reason: 'It has a local disk.' }]
  expect(await a.service.failover.atRisk()).toEqual(expected)
  expect(await (await a.again()).failover.atRisk()).toEqual(expected)
  await a.service.update(id, { restartElsewhere: false }, a.service.get(id).revision)
  await expect.poll(() => marks.has(id), SOON).toBe(false)
  await a.service.update(id, { restartElsewhere: true }, a.service.get(id).revision)
  expect(await a.service.failover.atRisk()).toEqual([])
})

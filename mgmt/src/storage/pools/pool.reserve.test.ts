import { once } from 'node:events'
import { expect, it, vi } from 'vitest'
import { testStorage } from '../../testing/storage.ts'
import { poolProblem, usableBytesIn } from '../storage.rules.ts'
import { aboveReserve } from './pool.reserve.ts'
import { createPoolWatch } from './pool.watch.ts'

const GIB = 1024 ** 3
const MIB = 1024 ** 2
const never = new AbortController().signal

it('5 % of a pool are reserved for running VMs, and at most 100 GiB', () => {
  expect(usableBytesIn({ capacityBytes: 100 * GIB, availableBytes: 30 * GIB })).toBe(25 * GIB)
  expect(usableBytesIn({ capacityBytes: 100 * GIB, availableBytes: 4 * GIB })).toBe(0)
  expect(usableBytesIn({ capacityBytes: 20_000 * GIB, availableBytes: 300 * GIB })).toBe(200 * GIB)
})

it.each([
  [21, 'none'],
  [20, 'warning'],
  [6, 'warning'],
  [5, 'critical'],
  [0, 'critical'],
])('with %d of 100 GiB left, the alert is %s', (left, alert) => {
  expect(poolProblem({ capacityBytes: 100 * GIB, availableBytes: left * GIB }).alert).toBe(alert)
})

it('a copy that fills a pool is aborted when others have used the free space', async () => {
  let availableBytes = 50 * GIB
  const space = async () => ({ capacityBytes: 100 * GIB, availableBytes })
  const copy = aboveReserve(space, never, async signal => {
    availableBytes = 5 * GIB
    await once(signal, 'abort')
    signal.throwIfAborted()
  })
  await expect(copy).rejects.toMatchObject({ code: 'no_space' })
  const cancelled = AbortSignal.abort(new Error('cancelled'))
  await expect(aboveReserve(space, cancelled, async signal => signal.throwIfAborted())).rejects.toThrow('cancelled')
})

it('a pool that is filling up is reported once', async () => {
  await using t = await testStorage({ capacityBytes: 100 * MIB })
  const watch = createPoolWatch({ core: t.core, pools: t.storage.pools })
  const warn = vi.spyOn(t.core.log, 'warn')
  const reports = () =>
    warn.mock.calls.filter(([about]) => about !== null && typeof about === 'object' && 'pool' in about)
  await watch()
  expect(reports()).toEqual([])
  // A simulated volume takes 30 % of its size.
  const input = { name: 'large', sizeBytes: 280 * MIB, imageId: null, description: '' }
  const { task } = await t.storage.volumes.create(input, { name: 'tester' })
  await t.core.tasks.wait(task.id)
  await watch()
  await watch()
  expect((await t.storage.pools.list())[0]?.state.alert).toBe('warning')
  expect(reports()).toHaveLength(1)
})

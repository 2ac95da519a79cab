import { afterEach, beforeEach, expect, test } from 'vitest'
import type { Lease } from '../../../model/members/failover.schema.ts'
import { TIMES } from '../failover.rules.ts'
import type { GuardState, Instruction, Order } from './guard.rules.ts'
import { createGuard } from './guard.ts'

/** Changes of the membership, and the order of the guard's steps. `../random-runs.test.ts` has the failures. */

let world: {
  now: number
  order?: Order
  state: GuardState
  canSave: boolean
  hasQuorum: boolean
  leases: Map<string, { lease: Lease; revision: number }>
  vms: Record<string, 'running' | 'paused' | 'killed'>
  touched?: string
  ticks: number
}
let stop: AbortController

const renewal = (vmIds: string[], cluster = 'first'): Instruction => ({
  action: 'renew',
  cluster,
  lease: { format: 1, hostId: 'host', generation: 1, yields: true, vmIds, problem: null },
})

/** Lets this much time pass at once, and the guard finish what it does then. */
async function after(ms: number, instruction?: Instruction): Promise<void> {
  world.now += ms
  if (instruction !== undefined) world.order = { ...instruction, id: `order-${world.ticks}` }
  const end = world.ticks + 5
  await expect.poll(() => world.ticks, { interval: 2 }).toBeGreaterThan(end)
}

beforeEach(async () => {
  const vms = { a: 'running', b: 'running' } as const
  const own: typeof world = { now: 0, state: {}, canSave: true, hasQuorum: true, leases: new Map(), vms, ticks: 0 }
  world = own
  stop = new AbortController()
  const set = (to: 'running' | 'paused' | 'killed') => (ids: readonly string[]) => {
    for (const id of ids) if (own.vms[id] !== 'killed') own.vms = { ...own.vms, [id]: to }
    return true
  }
  const revisionIn = (cluster: string) => {
    if (!own.hasQuorum) throw new Error('no quorum')
    return own.leases.get(cluster)?.revision ?? 0
  }
  const guard = createGuard({
    times: { ...TIMES, tickMs: 2 },
    log() {},
    host: {
      now: () => own.now,
      hasAny: ids => ids.some(id => own.vms[id] !== 'killed'),
      pause: set('paused'),
      resume: set('running'),
      kill: set('killed'),
      modified: async ids => ids.filter(id => own.touched === id),
      watchdog: { timeoutMs: 10_000, isHardware: true, feed: () => void own.ticks++ },
      reset: () => expect.fail('the host is reset'),
    },
    mailbox: {
      order: () => own.order,
      heartbeat: () => own.now,
      state: () => own.state,
      save(state) {
        if (!own.canSave) throw new Error('ENOSPC')
        own.state = state
      },
    },
    link: {
      read: async cluster => ({ revision: revisionIn(cluster), isFenced: false }),
      async replace(cluster, lease, revision) {
        if (revision !== revisionIn(cluster)) return undefined
        own.leases.set(cluster, { lease, revision: revision + 1 })
        return revision + 1
      },
      revisionOfVm: async () => 1,
    },
  })
  void guard.run(stop.signal)
  await after(0, renewal(['a']))
})
afterEach(() => stop.abort())

const leased = (cluster = 'first') => world.leases.get(cluster)?.lease.vmIds
const expire = async () => {
  world.hasQuorum = false
  await after(TIMES.pauseMs)
  expect(world.vms).toEqual({ a: 'paused', b: 'running' })
  world.hasQuorum = true
}

test('a VM is not offered to other hosts before a restarted guard would know of it', async () => {
  world.canSave = false
  await after(TIMES.renewMs, renewal(['a', 'b']))
  expect(leased()).toEqual(['a'])
  world.canSave = true
  await after(TIMES.renewMs)
  expect([leased(), world.state.term?.vmIds]).toEqual([
    ['a', 'b'],
    ['a', 'b'],
  ])
})

test('the service learns of a fencing that could not be saved at first', async () => {
  await expire()
  world.canSave = false
  await after(0, renewal(['a'], 'second'))
  world.canSave = true
  await after(0)
  expect(world.state.fencing?.vmIds).toEqual(['a'])
})

test('a VM that the others never knew of does not join an expired term', async () => {
  await expire()
  await after(0, renewal(['a', 'b']))
  expect([leased(), world.vms]).toEqual([['a'], { a: 'running', b: 'running' }])
  await after(TIMES.renewMs)
  expect(leased()).toEqual(['a', 'b'])
})

test('a paused VM is killed when another host needs its locks', async () => {
  await expire()
  Object.assign(world, { hasQuorum: false, touched: 'a' })
  await expect.poll(() => world.vms).toEqual({ a: 'killed', b: 'running' })
})

test('paused VMs do not resume in a cluster that has replaced theirs', async () => {
  await expire()
  await after(0, renewal(['a'], 'second'))
  expect([world.vms, leased('second')]).toEqual([{ a: 'killed', b: 'running' }, undefined])
})

test('VMs keep running when quorum is forced within their term', async () => {
  await after(TIMES.renewMs, renewal(['a'], 'second'))
  expect([world.vms.a, leased('second')]).toEqual(['running', ['a']])
})

test('paused VMs do not resume when their lease was deleted', async () => {
  await expire()
  world.leases.clear()
  await after(TIMES.renewMs)
  expect([world.vms.a, leased()]).toEqual(['killed', undefined])
})

test.each([
  [true, false, 'running'],
  [true, true, 'killed'],
  [false, false, 'killed'],
])(
  'a host that has left in order (%s), with an expired lease (%s): %s',
  async (hasLeftInOrder, isExpired, expected) => {
    if (isExpired) await expire()
    await after(0, { action: 'end', hasLeftInOrder })
    await after(TIMES.renewMs)
    expect([world.vms.a, world.state.term, world.state.fulfilled]).toEqual([expected, undefined, world.order?.id])
  },
)

import { afterEach, beforeEach, expect, test } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { CopyBehindError, type Entry, OutcomeUnknownError, type Store } from '../../core/store/store.ts'
import { type TestCore, testCore } from '../../testing/core.ts'
import type { FailoverPort, OwnVm } from '../../vms/failover/failover.port.ts'
import { TIMES } from './failover.rules.ts'
import { failoverStore } from './failover.store.ts'
import type { GuardOrder } from './guard.driver.ts'
import { createSelfFencing, type SelfFencing } from './self-fencing.ts'

const [VM, OTHER] = [newId(), newId()]
let core: TestCore
let now: number
let order: GuardOrder | undefined
let hypervisorResponds: boolean
let suspension: string | undefined
let isMember: boolean
let on: Set<string>
let resumed: string[]
let voters: string[]
/** Thrown by a commit, before or after it was stored. `onlyWrites` lets those without a change succeed. */
let failure: { error: Error; isStored: boolean; onlyWrites?: boolean } | undefined
let canEnd: boolean
/** Why only this host can run the VM. */
let bound: string | null
let fencing: SelfFencing

/** A service on this host; another one after it was restarted. */
function start(): SelfFencing {
  const copy = new Map<string, Entry | undefined>()
  const store: Store = {
    ...core.store,
    async get(key) {
      // A copy that cannot be written keeps what it had.
      if (!(failure?.error instanceof CopyBehindError) || !copy.has(key)) copy.set(key, await core.store.get(key))
      return copy.get(key)
    },
    async commit(...change) {
      if (failure?.onlyWrites && change[0].length === 0) return await core.store.commit(...change)
      if (failure === undefined || failure.isStored) {
        const result = await core.store.commit(...change)
        if (failure === undefined) return result
      }
      throw failure.error
    },
  }
  const vms: Partial<FailoverPort> = {
    ownVms() {
      if (!hypervisorResponds) throw new ApiError('unavailable', 'libvirt does not respond')
      return [VM, OTHER].map(id => ({ id, isOn: on.has(id) }) as OwnVm)
    },
    async end(id) {
      if (!canEnd) throw new Error('the process does not end')
      on.delete(id)
    },
    arriving: async () => [],
    resume: async ids => void resumed.push(...ids.filter(id => !on.has(id))),
  }
  return createSelfFencing({
    core,
    store: failoverStore(store),
    times: TIMES,
    generation: () => 1,
    whySuspended: async () => suspension,
    isShuttingDown: () => false,
    guard: {
      now: () => now,
      start: async () => {},
      arm: async next => {
        order = next
      },
      order: async () => order,
      heartbeat: async () => {},
      stop: async () => {},
    },
    protections: { of: () => bound, look: async () => {}, forget() {} },
    vms: () => vms as FailoverPort,
    members: async () =>
      (isMember ? [core.hostId, ...voters] : []).map(id => ({ id, voter: voters.length === 0 || id !== core.hostId })),
  })
}
const leaseNow = async () => await failoverStore(core.store).lease(core.hostId)

beforeEach(() => {
  core = testCore()
  now = 1_000_000
  order = undefined
  hypervisorResponds = true
  suspension = undefined
  isMember = true
  on = new Set([VM])
  resumed = []
  voters = [newId()]
  failure = undefined
  canEnd = true
  bound = null
  fencing = start()
})
afterEach(() => core.close())

const noMajority = () => ({ error: new Error('no majority'), isStored: false })

test('a host that cannot renew its lease ends its VMs in time, and starts them when it can again', async () => {
  await fencing.renew()
  expect(await leaseNow()).toMatchObject({ yields: true, vmIds: [VM], problem: null })
  expect([fencing.holdsLease(), order?.deadline]).toEqual([true, now + TIMES.resetMs])
  const renewedAt = now
  failure = noMajority()
  now += TIMES.startMs
  await expect(fencing.renew()).rejects.toThrow('no majority')
  await fencing.fenceIfExpired()
  expect([fencing.holdsLease(), [...on], order?.deadline]).toEqual([false, [VM], renewedAt + TIMES.resetMs])
  now = renewedAt + TIMES.endMs
  await fencing.fenceIfExpired()
  expect([...on]).toEqual([])
  // One that was starting at that moment.
  on.add(VM)
  now += 1_000
  await fencing.fenceIfExpired()
  expect([...on]).toEqual([])
  failure = undefined
  await fencing.renew()
  expect(fencing.holdsLease()).toBe(true)
  expect(resumed).toEqual([VM])
})

test('the guard stays armed for VMs that cannot be forced off', async () => {
  await fencing.renew()
  const limit = order?.deadline
  canEnd = false
  now += TIMES.endMs
  await fencing.fenceIfExpired()
  await fencing.fenceIfExpired()
  expect([[...on], order?.deadline]).toEqual([[VM], limit])
})

test('a host that was suspended ends its VMs before anything else', async () => {
  await fencing.renew()
  now += 3_600_000
  expect(fencing.holdsLease()).toBe(false)
  await fencing.fenceIfExpired()
  expect([...on]).toEqual([])
})

test('the guard watches before others may start a VM, also when the response to that is lost', async () => {
  failure = { error: new OutcomeUnknownError(), isStored: true, onlyWrites: true }
  await expect(fencing.renew()).rejects.toThrow()
  expect((await leaseNow())?.vmIds).toEqual([VM])
  expect(order?.deadline).toBe(now + TIMES.resetMs)
  now += TIMES.endMs
  await fencing.fenceIfExpired()
  expect([...on]).toEqual([])
})

test('a VM that only this host can run since ends as long as the others do not know that', async () => {
  await fencing.renew()
  failure = noMajority()
  bound = 'It uses devices of its host.'
  await expect(fencing.renew()).rejects.toThrow()
  expect(await start().covers(VM)).toBe(true)
  now += TIMES.endMs
  await fencing.fenceIfExpired()
  expect([...on]).toEqual([])
  failure = undefined
  await fencing.renew()
  await fencing.renew()
  expect(await fencing.covers(VM)).toBe(false)
})

test('nothing ends when the others know of no lease', async () => {
  failure = noMajority()
  await expect(fencing.renew()).rejects.toThrow()
  now += TIMES.endMs
  await fencing.fenceIfExpired()
  expect([[...on], order?.deadline]).toEqual([[VM], undefined])
})

test('the only voting host keeps its VMs, also after a restart', async () => {
  voters = []
  await fencing.renew()
  expect(await leaseNow()).toMatchObject({ yields: false, vmIds: [VM] })
  failure = noMajority()
  now += TIMES.takeOverMs
  await fencing.fenceIfExpired()
  expect([fencing.holdsLease(), [...on], order?.deadline]).toEqual([true, [VM], undefined])
  const next = start()
  expect(next.holdsLease()).toBe(false)
  await expect(next.renew()).rejects.toThrow('no majority')
  expect(next.holdsLease()).toBe(true)
})

test('after a failure of the host, its VMs continue when the majority has confirmed the lease', async () => {
  await fencing.renew()
  on.clear()
  const next = start()
  failure = noMajority()
  await expect(next.renew()).rejects.toThrow()
  expect([next.holdsLease(), resumed]).toEqual([false, []])
  failure = undefined
  await next.renew()
  expect([next.holdsLease(), resumed]).toEqual([true, [VM]])
  await next.renew()
  expect(await leaseNow()).toMatchObject({ vmIds: [] })
})

test('without high availability, others know of no VM before the guard stops', async () => {
  await fencing.renew()
  failure = noMajority()
  await expect(fencing.withdraw()).rejects.toThrow()
  expect(order?.deadline).toBeDefined()
  failure = undefined
  await fencing.withdraw()
  expect([await leaseNow(), order?.deadline, [...on]]).toEqual([undefined, undefined, [VM]])
})

const lostResponse = () => ({ error: new OutcomeUnknownError(), isStored: false })
const fullDisk = () => ({ error: new CopyBehindError(), isStored: true })

/** Lets a service work for this long. Resolves with the longest time for which the others saw the lease unchanged. */
async function work(service: SelfFencing, ms: number): Promise<number> {
  let [turn, since, longest] = [(await leaseNow())?.turn, now, 0]
  for (const end = now + ms; now < end; ) {
    now += 5_000
    await service.fenceIfExpired()
    await service.renew().catch(() => {})
    longest = Math.max(longest, now - since)
    const current = (await leaseNow())?.turn
    if (current !== turn) [turn, since] = [current, now]
  }
  return longest
}

test.each([noMajority, lostResponse])('a restart of the service does not extend the lease (%#)', async cutOff => {
  await fencing.renew()
  const armed = order
  failure = cutOff()
  await work(fencing, 15_000)
  const next = start()
  await work(next, 20_000)
  expect([[...on], order]).toEqual([[VM], armed])
  await work(next, 5_000)
  expect([[...on], order]).toEqual([[], armed])
  failure = undefined
  await next.renew()
  expect(resumed).toEqual([VM])
})

test('a restarted service that gets no response from libvirt leaves the VMs to the guard', async () => {
  await fencing.renew()
  const deadline = now + TIMES.resetMs
  failure = noMajority()
  hypervisorResponds = false
  await work(start(), 300_000)
  expect(order).toEqual({ deadline, vmIds: [VM] })
})

test('a service that starts late renews the lease before it forces anything off', async () => {
  await fencing.renew()
  now += TIMES.endMs + 5_000
  const next = start()
  await next.fenceIfExpired()
  await next.renew()
  await work(next, 60_000)
  expect([...on]).toEqual([VM])
})

test('a service that crashes again and again forces the VMs off before the guard has to', async () => {
  await fencing.renew()
  failure = noMajority()
  for (let ms = 0; ms < 55_000; ms += 5_000) {
    now += 5_000
    await start().fenceIfExpired()
  }
  expect([...on]).toEqual([])
})

test('a host that has lost its membership with a restart of the service still fences itself', async () => {
  await fencing.renew()
  isMember = false
  const next = start()
  await next.withdraw()
  expect(order?.vmIds).toEqual([VM])
  now += TIMES.endMs
  await next.fenceIfExpired()
  await next.withdraw()
  expect([[...on], resumed, order]).toEqual([[], [], undefined])
})

test('a host whose copy of the store cannot be written keeps its VMs while the cluster accepts its renewals', async () => {
  await fencing.renew()
  failure = fullDisk()
  expect(await work(fencing, 300_000)).toBeLessThan(TIMES.endMs)
  expect(await work(start(), 300_000)).toBeLessThan(TIMES.endMs)
  expect([[...on], order?.deadline]).toEqual([[VM], now + TIMES.resetMs])
})

test('a fenced host that cannot learn who has its VMs does not keep the others from restarting them', async () => {
  await fencing.renew()
  failure = noMajority()
  await work(fencing, TIMES.endMs)
  failure = fullDisk()
  expect(await work(fencing, 300_000)).toBeGreaterThan(TIMES.takeOverMs)
  // After a reboot.
  order = undefined
  expect(await work(start(), 300_000)).toBeGreaterThan(TIMES.takeOverMs)
  expect([[...on], resumed]).toEqual([[], []])
})

test('a VM that the others never knew of is not forced off when the host returns', async () => {
  await fencing.renew()
  failure = noMajority()
  await work(fencing, TIMES.endMs)
  on.add(OTHER)
  failure = { ...lostResponse(), onlyWrites: true }
  await work(fencing, 10_000)
  expect([...on]).toEqual([OTHER])
  failure = undefined
  await work(fencing, 10_000)
  expect(order?.vmIds).toContain(OTHER)
})

test('a host that has suspended self-fencing keeps its VMs without quorum, also across a restart of the service', async () => {
  await fencing.renew()
  suspension = 'The voting host reboots.'
  await fencing.renew()
  expect(await leaseNow()).toMatchObject({ yields: false, vmIds: [VM], problem: suspension })
  // It does not matter whether it still knows the reason.
  suspension = undefined
  failure = lostResponse()
  await work(fencing, 300_000)
  const next = start()
  await work(next, 300_000)
  expect([[...on], order, next.holdsLease()]).toEqual([[VM], undefined, false])
  failure = undefined
  await next.renew()
  expect([(await leaseNow())?.yields, order?.vmIds]).toEqual([true, [VM]])
})

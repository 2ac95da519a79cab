import { afterEach, beforeEach, expect, test } from 'vitest'
import type { FailoverPort, OwnVm } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import { OutcomeUnknownError, type Store } from '../../core/store/store.ts'
import { type TestCore, testCore } from '../../testing/core.ts'
import { TIMES } from './failover.rules.ts'
import { failoverStore } from './failover.store.ts'
import { createSelfFencing, type SelfFencing } from './self-fencing.ts'

const VM = newId()
let core: TestCore
let now: number
/** When the guard resets the host. */
let resetAt: number | undefined
let on: Set<string>
let resumed: string[]
let voters: string[]
/** Thrown instead of storing something, before or after it was stored. */
let failure: { error: Error; isStored: boolean } | undefined
let canEnd: boolean
/** Why only this host can run the VM. */
let bound: string | null
let fencing: SelfFencing

/** A service on this host; another one after it was restarted. */
function start(): SelfFencing {
  const store: Store = {
    ...core.store,
    async commit(...change) {
      if (failure === undefined || failure.isStored) {
        const result = await core.store.commit(...change)
        if (failure === undefined) return result
      }
      throw failure.error
    },
  }
  const vms: Partial<FailoverPort> = {
    ownVms: () => [{ id: VM, isOn: on.has(VM) } as OwnVm],
    async end(id) {
      if (!canEnd) throw new Error('the process does not end')
      on.delete(id)
    },
    arriving: async () => [],
    resume: async ids => void resumed.push(...ids.filter(id => !on.has(id))),
  }
  return createSelfFencing({
    ...{ core, store: failoverStore(store), times: TIMES, generation: () => 1 },
    guard: {
      now: () => now,
      start: async () => {},
      resetAt: async time => {
        resetAt = time
      },
      stop: async () => {},
    },
    protections: { of: () => bound, look: async () => {}, forget() {} },
    vms: () => vms as FailoverPort,
    members: async () => [core.hostId, ...voters].map(id => ({ id, voter: voters.length === 0 || id !== core.hostId })),
  })
}
const leaseNow = async () => await failoverStore(core.store).lease(core.hostId)

beforeEach(() => {
  core = testCore()
  now = 1_000_000
  resetAt = undefined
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
  expect([fencing.holdsLease(), resetAt]).toEqual([true, now + TIMES.resetMs])
  const renewedAt = now
  failure = noMajority()
  now += TIMES.startMs
  await expect(fencing.renew()).rejects.toThrow('no majority')
  await fencing.fenceIfExpired()
  expect([fencing.holdsLease(), [...on], resetAt]).toEqual([false, [VM], renewedAt + TIMES.resetMs])
  now = renewedAt + TIMES.endMs
  await fencing.fenceIfExpired()
  expect([[...on], resetAt]).toEqual([[], undefined])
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

test('the guard resets a host whose VMs do not end', async () => {
  await fencing.renew()
  const limit = resetAt
  canEnd = false
  now += TIMES.endMs
  await fencing.fenceIfExpired()
  await fencing.fenceIfExpired()
  expect([[...on], resetAt]).toEqual([[VM], limit])
})

test('a host that was suspended ends its VMs before anything else', async () => {
  await fencing.renew()
  now += 3_600_000
  expect(fencing.holdsLease()).toBe(false)
  await fencing.fenceIfExpired()
  expect([...on]).toEqual([])
})

test('the guard watches before others may start a VM, also when the response to that is lost', async () => {
  failure = { error: new OutcomeUnknownError(), isStored: true }
  await expect(fencing.renew()).rejects.toThrow()
  expect((await leaseNow())?.vmIds).toEqual([VM])
  expect(resetAt).toBe(now + TIMES.resetMs)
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
  expect([[...on], resetAt]).toEqual([[VM], undefined])
})

test('the only voting host keeps its VMs, also after a restart', async () => {
  voters = []
  await fencing.renew()
  expect(await leaseNow()).toMatchObject({ yields: false, vmIds: [VM] })
  failure = noMajority()
  now += TIMES.takeOverMs
  await fencing.fenceIfExpired()
  expect([fencing.holdsLease(), [...on], resetAt]).toEqual([true, [VM], undefined])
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
  expect(resetAt).toBeDefined()
  failure = undefined
  await fencing.withdraw()
  expect([await leaseNow(), resetAt, [...on]]).toEqual([undefined, undefined, [VM]])
})

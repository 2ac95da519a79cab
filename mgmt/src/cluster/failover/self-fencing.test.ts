import { afterEach, beforeEach, expect, test } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import type { Store } from '../../core/store/store.ts'
import { type TestCore, testCore } from '../../testing/core.ts'
import type { FailoverPort, OwnVm } from '../../vms/failover/failover.port.ts'
import { TIMES } from './failover.rules.ts'
import { failoverStore } from './failover.store.ts'
import type { GuardState, Order } from './guard/guard.rules.ts'
import { createSelfFencing, type SelfFencing } from './self-fencing.ts'

/** The service's part alone: the tests stand in for the guard. `random-runs.test.ts` has both together. */

const VM = newId()
let core: TestCore
let now: number
let host: {
  order?: Order | undefined
  state: GuardState
  on: string[]
  resumed: string[]
  guardError?: Error
  hasQuorum: boolean
  hypervisorResponds: boolean
  isMember: boolean
  isOnlyVoter: boolean
  suspension?: string | undefined
  /** Why only this host can run the VM. */
  bound: string | null
}
let fencing: SelfFencing

/** A service on this host; another one after it was restarted. */
function start(): SelfFencing {
  const store: Store = {
    ...core.store,
    commit: (...change) => (host.hasQuorum ? core.store.commit(...change) : Promise.reject(new Error('no quorum'))),
  }
  const vms: Partial<FailoverPort> = {
    ownVms() {
      if (!host.hypervisorResponds) throw new ApiError('unavailable', 'libvirt does not respond')
      return [{ id: VM, isOn: host.on.includes(VM) } as OwnVm]
    },
    arriving: async () => [],
    resume: async ids => void host.resumed.push(...ids.filter(id => !host.on.includes(id))),
  }
  const members = () => [
    { id: core.hostId, voter: host.isOnlyVoter },
    { id: 'other', voter: !host.isOnlyVoter },
  ]
  return createSelfFencing({
    core,
    store: failoverStore(store),
    times: TIMES,
    generation: () => 1,
    etcdCluster: () => '7',
    whySuspended: async () => host.suspension,
    isShuttingDown: () => false,
    hasStorageFence: async () => false,
    bmcId: async () => undefined,
    guard: {
      now: () => now,
      start: () => (host.guardError ? Promise.reject(host.guardError) : Promise.resolve()),
      order: () => host.order,
      setOrder: order => void Object.assign(host, { order }),
      state: () => host.state,
      heartbeat() {},
      stop: async () => void Object.assign(host, { order: undefined, state: {} }),
      close: async () => {},
    },
    protections: { of: () => host.bound, update: async () => {}, forget() {} },
    vms: () => vms as FailoverPort,
    members: async () => (host.isMember ? members() : []),
  })
}

const stored = () => failoverStore(core.store).lease(core.hostId)
const draft = () => (host.order?.action === 'renew' ? host.order.lease : expect.fail('there is no order to renew'))

/** What the guard does with its order. */
async function renew(service = fencing): Promise<void> {
  const { yields, vmIds } = draft()
  const orderId = host.order?.id ?? ''
  const guard = { orderId, sentAt: now, takeOverMs: 35_000, hasHardwareWatchdog: true, isUnattended: false }
  const lease = { ...draft(), turn: newId(), guard }
  const store = failoverStore(core.store)
  await store.replace(lease, (await store.storedLease(core.hostId))?.revision ?? 0)
  const term = yields && vmIds.length > 0 ? { since: now, vmIds, cluster: '7', revision: 1 } : undefined
  host.state = { term, fulfilled: orderId }
  service.noteLease(lease)
}

beforeEach(async () => {
  core = testCore()
  now = 1_000_000
  const healthy = { hasQuorum: true, hypervisorResponds: true, isMember: true, isOnlyVoter: false }
  host = { ...healthy, state: {}, on: [VM], resumed: [], bound: null }
  fencing = start()
  await fencing.review()
  await renew()
})
afterEach(() => core.close())

test('VMs may only start shortly after a renewal', () => {
  expect([draft().vmIds, fencing.holdsLease()]).toEqual([[VM], true])
  now += TIMES.startMs
  expect(fencing.holdsLease()).toBe(false)
})

test('a lease of the previous boot allows no start, whatever its time', async () => {
  Object.assign(host, { order: undefined, state: {}, on: [], hasQuorum: false })
  const next = start()
  next.noteLease(await stored())
  await expect(next.review()).rejects.toThrow('no quorum')
  expect([next.holdsLease(), host.order, host.resumed]).toEqual([false, undefined, []])
  host.hasQuorum = true
  await next.review()
  await renew(next)
  expect([next.holdsLease(), host.resumed]).toEqual([true, [VM]])
})

test('VMs that the guard has killed stay in the lease, which is only renewed with a current copy', async () => {
  Object.assign(host, { state: { ...host.state, fencing: { id: 'first', vmIds: [VM] } }, hasQuorum: false })
  await fencing.review()
  host.on = []
  await expect(fencing.review()).rejects.toThrow('no quorum')
  expect(host.order).toMatchObject({ afterFencing: undefined, lease: { vmIds: [VM] } })
  host.hasQuorum = true
  await fencing.review()
  expect(host.order).toMatchObject({ afterFencing: 'first', lease: { vmIds: [VM] } })
  await renew()
  expect(host.resumed).toEqual([VM])
})

test('a restarted service that gets no response from libvirt keeps the VMs in the lease', async () => {
  host.hypervisorResponds = false
  const next = start()
  await next.review()
  await renew(next)
  await next.review()
  expect(draft().vmIds).toEqual([VM])
})

test('a VM that only this host can run since is covered as long as the others do not know that', async () => {
  Object.assign(host, { hasQuorum: false, bound: 'It uses devices of its host.' })
  await fencing.review()
  expect([draft().vmIds, await start().covers(VM)]).toEqual([[], true])
  await renew()
  expect(await fencing.covers(VM)).toBe(false)
})

test('the only voting host may start its VMs without quorum, also after a reboot', async () => {
  host.isOnlyVoter = true
  await fencing.review()
  await renew()
  Object.assign(host, { order: undefined, state: {}, hasQuorum: false })
  now += 300_000
  const next = start()
  await expect(next.review()).rejects.toThrow('no quorum')
  expect([fencing.holdsLease(), next.holdsLease()]).toEqual([true, true])
})

test('self-fencing stays suspended until there is quorum again', async () => {
  host.suspension = 'The voting host reboots.'
  await fencing.review()
  await renew()
  expect(await stored()).toMatchObject({ yields: false, vmIds: [VM], problem: host.suspension })
  Object.assign(host, { suspension: undefined, hasQuorum: false })
  await expect(start().review()).rejects.toThrow('no quorum')
  expect(draft().yields).toBe(false)
  host.hasQuorum = true
  await fencing.review()
  expect(draft().yields).toBe(true)
})

test('a host without a guard offers no VMs, and says why', async () => {
  host.guardError = new Error('no watchdog')
  await fencing.review()
  expect(await stored(), 'the watchdog enforces a term').toMatchObject({ vmIds: [VM], problem: null })
  host.state = {}
  await fencing.review()
  expect(await stored()).toMatchObject({ vmIds: [], problem: 'It cannot fence itself: no watchdog' })
  expect([host.order, fencing.holdsLease()]).toEqual([undefined, true])
  expect(fencing.guardProblem()).toContain('no watchdog')
})

test('without high availability, others know of no VM before the guard stops', async () => {
  expect([await fencing.withdraw(), draft().vmIds, host.state.term?.vmIds]).toEqual([false, [], [VM]])
  await renew()
  expect([await fencing.withdraw(), host.order, await stored()]).toEqual([true, undefined, undefined])
})

test('a host that has left in order keeps its VMs', async () => {
  host.isMember = false
  await fencing.withdraw()
  expect(host.order).toMatchObject({ action: 'end', hasLeftInOrder: true })
})

test('a host that has lost its membership with a restart of the service leaves its VMs to the others', async () => {
  host.isMember = false
  const next = start()
  expect(await next.withdraw()).toBe(false)
  expect(host.order).toMatchObject({ action: 'end', hasLeftInOrder: false })
  Object.assign(host, { state: { fencing: { id: 'first', vmIds: [VM] }, fulfilled: host.order?.id }, on: [] })
  expect([await next.withdraw(), host.resumed]).toEqual([true, []])
})

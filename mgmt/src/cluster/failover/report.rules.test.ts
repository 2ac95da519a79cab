import { expect, test } from 'vitest'
import { TIMES } from './failover.rules.ts'
import { hostReports } from './report.rules.ts'

const NAMES = ['alpha', 'bravo', 'charlie']

/** `leased` are the VMs in the lease of each host, `owners` the host that each VM belongs to now. */
function report(down: string[], leased: Record<string, string[]>, owners: Record<string, string>) {
  const members = NAMES.map(id => ({
    id,
    name: id,
    voter: true,
    status: down.includes(id) ? ('unreachable' as const) : ('online' as const),
  }))
  const leases = NAMES.map(hostId => ({ hostId, yields: true, vmIds: leased[hostId] ?? [], problem: null }))
  const countOn = (hostId: string, vmIds: readonly string[]) => vmIds.filter(id => owners[id] === hostId).length
  const reports = hostReports(members, leases, countOn, TIMES)
  return reports.map(({ vms, awaitingRestart, problem }) => [vms, awaitingRestart, problem])
}

test('each VM is counted once while it is taken over', () => {
  expect(report([], { bravo: ['a', 'b'] }, { a: 'bravo', b: 'bravo' })[1]).toEqual([2, 0, null])
  expect(report(['bravo'], { bravo: ['a', 'b'], charlie: ['a'] }, { a: 'charlie', b: 'bravo' })).toEqual([
    [0, 0, null],
    [0, 1, 'Not responding. 1 protected VM is waiting to restart on other hosts.'],
    [1, 0, null],
  ])
  const after = [
    { bravo: ['a', 'b'], charlie: ['a', 'b'] },
    { a: 'charlie', b: 'charlie' },
  ] satisfies [object, object]
  expect(report(['bravo'], ...after).slice(1)).toEqual([
    [0, 0, 'Not responding. Other hosts have taken over its protected VMs.'],
    [2, 0, null],
  ])
  // It is back, and has not renewed its lease yet.
  expect(report([], ...after)[1]).toEqual([0, 0, null])
})

test('without quorum no VM is reported as protected', () => {
  const leased = { alpha: ['a'], bravo: ['b', 'c'] }
  expect(report(['bravo', 'charlie'], leased, { a: 'alpha', b: 'bravo', c: 'bravo' })).toEqual([
    [0, 1, 'No quorum. It keeps 1 protected VM off until quorum is restored.'],
    [0, 2, 'Not responding. Its 2 protected VMs cannot restart on other hosts without quorum.'],
    [0, 0, 'Not responding.'],
  ])
})

test('each host reports its watchdog, and how long the others wait for it', () => {
  const members = NAMES.map(id => ({ id, name: id, voter: true, status: 'online' as const }))
  const guard = { orderId: '', sentAt: 0, takeOverMs: 35_000, hasHardwareWatchdog: false, isUnattended: false }
  const lease = { yields: true, vmIds: [], problem: null }
  const leases = [
    { ...lease, hostId: 'alpha', guard },
    { ...lease, hostId: 'bravo', guard: { ...guard, hasHardwareWatchdog: true }, yields: false },
    { ...lease, hostId: 'charlie' },
  ]
  expect(hostReports(members, leases, () => 0, TIMES)).toMatchObject([
    { watchdog: 'software', failoverSeconds: 35 },
    { watchdog: 'hardware', failoverSeconds: null },
    { watchdog: null, failoverSeconds: 130 },
  ])
})

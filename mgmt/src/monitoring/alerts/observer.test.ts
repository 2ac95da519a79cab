import { pino } from 'pino'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { MonitoringPort } from '../monitoring.port.ts'
import { FAILING_MS } from './failing-checks.ts'
import { createObserver } from './observer.ts'

const online = (id: string) => ({ id, name: id, status: 'online', state: { status: 'online', vms: { total: 0 } } })

/** The host `hostId` in a cluster of alpha and bravo. Sources that `port` lacks fail. */
function observerOn(hostId: string, port: object = {}) {
  const cluster = { id: 'cluster', hostId, members: [online('alpha'), online('bravo')], readOnlyReason: null }
  // Only the fields that the observer reads.
  const all = { cluster: async () => cluster, hosts: () => [online(hostId)], ...port } as unknown as MonitoringPort
  const stopped = { note: async () => {}, all: async () => new Map<string, string>() }
  const health = () => Promise.reject(new Error('not known'))
  return createObserver({ hostId, log: pino({ enabled: false }) }, all, { health, stopped, scale: 0 })
}

it('a source that hangs is asked once, and does not hold back the others', async () => {
  let asked = 0
  const observer = observerOn('alpha', {
    diskHealth: () => new Promise(() => asked++),
    time: async () => ({ synchronised: false, problem: null }),
  })
  await observer.observe()
  const { seen, isObserved } = await observer.observe()
  expect(seen.map(({ problem }) => problem.kind)).toEqual(['time'])
  expect(isObserved({ kind: 'disk', hostId: 'alpha' })).toBe(false)
  expect(asked).toBe(1)
})

it('sources that keep failing or hanging are a problem, until they respond or move to another host', async () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const mirror = vi.fn().mockRejectedValue(new Error('no response'))
  const members = [online('bravo')]
  const observer = observerOn('bravo', {
    mirror,
    diskHealth: () => new Promise(() => {}),
    cluster: async () => ({ id: 'cluster', hostId: 'bravo', members, readOnlyReason: null }),
  })
  const messagesAfter = async (ms: number) => {
    vi.advanceTimersByTime(ms)
    return (await observer.observe()).seen.map(({ problem }) => problem.message).join()
  }
  expect([await messagesAfter(0), await messagesAfter(FAILING_MS - 1)]).toEqual(['', ''])
  expect(await messagesAfter(1)).toMatch(/backups, boot mirror, .*disk health/)
  mirror.mockResolvedValue({ state: 'none' })
  members.push(online('alpha'))
  expect(await messagesAfter(0)).not.toMatch(/backups|boot mirror/)
  mirror.mockRejectedValue(new Error('once'))
  expect(await messagesAfter(FAILING_MS)).not.toContain('boot mirror')
})

it('a host that cannot fence itself is a problem', async () => {
  const { seen } = await observerOn('alpha', { fencingProblem: () => 'It cannot fence itself: no watchdog' }).observe()
  expect(seen.map(({ problem }) => problem)).toMatchObject([
    { title: 'High availability does not protect the VMs of alpha', message: expect.stringContaining('no watchdog') },
  ])
})

it('a BMC that has failed its check is a problem, which one host reports', async () => {
  const bmcs = async () => [
    { hostId: 'alpha', hostName: 'alpha', problem: null },
    { hostId: 'bravo', hostName: 'bravo', problem: 'It is not responding.' },
  ]
  expect((await observerOn('alpha', { bmcs }).observe()).seen.map(({ problem }) => problem)).toMatchObject([
    { title: 'bravo cannot be fenced through its BMC', message: expect.stringContaining('It is not responding.') },
  ])
  expect((await observerOn('bravo', { bmcs }).observe()).seen).toEqual([])
})

it('one host ends the alerts of a host that was removed, but not those of a member', async () => {
  const [first, second] = [await observerOn('alpha').observe(), await observerOn('bravo').observe()]
  expect(first.isObserved({ kind: 'pool-unreachable', hostId: 'removed' })).toBe(true)
  expect(first.isObserved({ kind: 'pool-unreachable', hostId: 'bravo' })).toBe(false)
  expect(second.isObserved({ kind: 'pool-unreachable', hostId: 'removed' })).toBe(false)
})

it('a witness reports the problems of the cluster only when no other host can', async () => {
  const reports = async (hostId: string, status: string) => {
    const members = [
      { ...online('alpha'), role: 'witness' },
      { ...online('bravo'), role: 'compute', status },
    ]
    const cluster = async () => ({ id: 'cluster', hostId, members, readOnlyReason: null })
    return (await observerOn(hostId, { cluster }).observe()).isReporter
  }
  expect([await reports('alpha', 'online'), await reports('bravo', 'online')]).toEqual([false, true])
  expect(await reports('alpha', 'unreachable')).toBe(true)
})

it('a task that fails again and again is one problem a day', async () => {
  const createdAt = new Date().toISOString()
  const task = (id: string, vm: string) => ({ id, kind: 'vm.snapshot', title: id, targets: [{ id: vm }], createdAt })
  const failedTasks = () => [task('newest', 'web'), task('older', 'web'), task('other', 'db')]
  const { seen } = await observerOn('alpha', { failedTasks, takeOvers: () => [], restarts: () => [] }).observe()
  expect(seen.map(({ problem }) => problem)).toMatchObject([
    {
      page: '/tasks?task=newest',
      title: 'Failed on alpha: newest, and 1 more',
      message: expect.stringContaining('older'),
    },
    { page: '/tasks?task=other', title: 'Failed on alpha: other' },
  ])
})

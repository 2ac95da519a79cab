import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { GuestPort } from '../../vms/vm.port.ts'
import { endGuests, shutDownInOrder } from './end-guests.ts'

const LONG = { deadlineMs: 10_000, pollMs: 5 }
const SHORT = { deadlineMs: 300, pollMs: 5 }

/** Only the checks of the guests take time, so that a busy computer cannot use up a deadline. */
const CHECK_MS = 20
beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'] }))
afterEach(() => void vi.useRealTimers())

interface Guest {
  /** How often it is checked before it has shut down. */
  obeysAfter: number
  isPaused?: boolean
  refuses?: boolean
  startPosition?: number
  memoryMiB?: number
}

/** A hypervisor whose command returns when the guest has obeyed, as libvirt's does with a guest agent. */
function hypervisor(guests: Record<string, Guest>) {
  const on = new Map(Object.entries(guests).map(([name, guest]) => [name, { ...guest, asked: false }]))
  const calls: string[] = []
  const port: Pick<GuestPort, 'running' | 'act'> = {
    async running() {
      vi.advanceTimersByTime(CHECK_MS)
      for (const [name, guest] of on) {
        if (guest.asked && !guest.isPaused && guest.obeysAfter-- <= 0) on.delete(name)
      }
      return [...on].map(([name, { isPaused = false, ...more }]) => ({ ...more, id: name, name, isPaused }))
    },
    async act(id, action) {
      calls.push(`${action} ${id}`)
      const guest = on.get(id)
      if (action === 'stop') on.delete(id)
      else if (guest?.refuses) throw new Error('no')
      else if (guest !== undefined && action === 'resume') guest.isPaused = false
      else if (guest !== undefined) {
        guest.asked = true
        await new Promise(() => {})
      }
    },
  }
  return { ...port, calls }
}

function task() {
  const lines: string[] = []
  const controller = new AbortController()
  const progress: string[] = []
  return {
    lines,
    progress,
    controller,
    context: {
      signal: controller.signal,
      log: (line: string) => void lines.push(line),
      progress: (done: number, total: number) => void progress.push(`${done}/${total}`),
    },
  }
}

test('all guests are asked at once, and those that shut down are never forced off', async () => {
  const guests = hypervisor({ a: { obeysAfter: 1 }, b: { obeysAfter: 3 } })
  const { context, lines, progress } = task()
  await endGuests(guests, 'host', context, LONG)
  expect(guests.calls).toEqual(['shutdown a', 'shutdown b'])
  expect(lines[0]).toBe('Waiting up to 10 s for 2 virtual machines to shut down: a, b')
  expect(progress.at(-1)).toBe('2/2')
})

test('only guests that do not shut down in time are forced off', async () => {
  const guests = hypervisor({ good: { obeysAfter: 1 }, stubborn: { obeysAfter: Number.POSITIVE_INFINITY } })
  const { context, lines } = task()
  await endGuests(guests, 'host', context, SHORT)
  expect(guests.calls).toEqual(['shutdown good', 'shutdown stubborn', 'stop stubborn'])
  expect(lines.at(-1)).toBe('Stopping 1 virtual machine that did not shut down in time: stubborn')
})

test('a paused guest is resumed first, and a guest that cannot be asked does not prevent forcing off others', async () => {
  const guests = hypervisor({
    paused: { obeysAfter: 0, isPaused: true },
    odd: { obeysAfter: 0, refuses: true },
    other: { obeysAfter: 0 },
  })
  const { context, lines } = task()
  await endGuests(guests, 'host', context, SHORT)
  expect(guests.calls.toSorted()).toEqual([
    'resume paused',
    'shutdown odd',
    'shutdown other',
    'shutdown paused',
    'stop odd',
  ])
  expect(lines).toContain('odd: no')
})

test('an unresponsive hypervisor is retried, and delays the host until the deadline at most', async () => {
  const guests = hypervisor({ a: { obeysAfter: 0 } })
  let silent = 3
  const late = { ...guests, running: async () => (silent-- > 0 ? Promise.reject(new Error('no')) : guests.running('')) }
  await endGuests(late, 'host', task().context, LONG)
  expect(guests.calls).toEqual(['shutdown a'])
  const { context, lines } = task()
  const running = () => guests.running('').then(() => Promise.reject(new Error('no')))
  await endGuests({ ...guests, running }, 'host', context, SHORT)
  expect(lines).toEqual(['The virtualisation service is not responding. Retrying'])
})

test('without running guests nothing is done', async () => {
  const guests = hypervisor({})
  const { context, lines } = task()
  await endGuests(guests, 'host', context, LONG)
  expect([guests.calls, lines]).toEqual([[], []])
})

test('a cancelled task stops waiting and forces nothing off', async () => {
  const guests = hypervisor({ slow: { obeysAfter: Number.POSITIVE_INFINITY } })
  const { context, controller } = task()
  const work = endGuests(guests, 'host', context, { deadlineMs: 60_000, pollMs: 60_000 })
  controller.abort()
  await expect(work).rejects.toThrow()
  expect(guests.calls).not.toContain('stop slow')
})

test('guests are asked in the opposite order of their start, and one that does not react does not use up the time', async () => {
  const guests = hypervisor({
    database: { obeysAfter: 0, startPosition: 1 },
    web: { obeysAfter: 2, startPosition: 2 },
    stubborn: { obeysAfter: Number.POSITIVE_INFINITY, startPosition: 2 },
    other: { obeysAfter: 1 },
  })
  await endGuests(guests, 'host', task().context, { deadlineMs: 600, pollMs: 5 })
  expect(guests.calls).toEqual([
    'shutdown other',
    'shutdown web',
    'shutdown stubborn',
    'shutdown database',
    'stop stubborn',
  ])
})

const PLANNED = { timeoutMs: 300, pollMs: 1, force: false }
const DEAF = { obeysAfter: Number.POSITIVE_INFINITY }

test('planned work fails and names a guest that does not shut down, and leaves those that it depends on running', async () => {
  const guests = hypervisor({ good: { obeysAfter: 1 }, deaf: DEAF, database: { obeysAfter: 0, startPosition: 1 } })
  await expect(shutDownInOrder(guests, 'host', task().context, PLANNED)).rejects.toThrow('in time: deaf.')
  expect(guests.calls).toEqual(['shutdown good', 'shutdown deaf'])
})

test('with force it stops only the guests that have used their own time, which grows with their memory', async () => {
  const slow = { obeysAfter: 40 }
  const guests = hypervisor({
    small: slow,
    large: { ...slow, memoryMiB: 128 * 1024 },
    database: { obeysAfter: 10, startPosition: 1 },
  })
  await shutDownInOrder(guests, 'host', task().context, { ...PLANNED, force: true })
  expect(guests.calls).toEqual(['shutdown small', 'shutdown large', 'stop small', 'shutdown database'])
})

test('planned work needs force when the hypervisor does not say what runs', async () => {
  const guests = hypervisor({})
  const silent = { ...guests, running: () => guests.running('').then(() => Promise.reject(new Error('no'))) }
  await expect(shutDownInOrder(silent, 'host', task().context, PLANNED)).rejects.toThrow('may still be running')
  await shutDownInOrder(silent, 'host', task().context, { ...PLANNED, force: true })
})

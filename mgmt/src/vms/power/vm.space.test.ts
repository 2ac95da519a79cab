import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { testCore } from '../../testing/core.ts'
import type { VmContext } from '../vm.context.ts'
import type { ObservedVm } from '../vm.driver.ts'
import { resumeWhenWritable } from './vm.space.ts'

afterEach(() => void vi.useRealTimers())

/** One paused VM with two disks. The pool of the second is full, and does not respond. */
function paused(pausedFor: ObservedVm['pausedFor'], holder?: { kind: string }) {
  vi.useFakeTimers()
  const core = testCore()
  onTestFinished(() => core.workers.close())
  const around = { hasSpace: false, responds: false, whyNotHere: undefined as string | undefined }
  const done: string[] = []
  const vm = { id: 'vm', name: 'vm', config: { disks: [{ volumeId: 'a' }, { volumeId: 'b' }] } }
  const observed = { power: 'paused', problem: 'paused', pausedFor }
  const context = {
    core: { ...core, tasks: { holder: () => holder, isLocked: () => holder !== undefined } },
    own: () => vm,
    follow: (listener: (id: string) => void) => listener(vm.id),
    observer: { get: () => observed, refresh: async () => observed },
    driver: {
      async act(_id: string, action: string) {
        done.push(action)
        observed.pausedFor = undefined
      },
      isReadable: async (path: string) => path === 'a' || around.responds,
    },
    tools: {
      storage: {
        volumeForVm: async (id: string) => ({ path: id }),
        layers: { ensureWritable: async (id: string) => id === 'a' || around.hasSpace },
      },
    },
    whyNotHere: async () => around.whyNotHere,
    reconcile: (_id: string, _operation: string, _signal: AbortSignal, run: () => Promise<void>) => run(),
  }
  resumeWhenWritable(context as unknown as VmContext)
  const resumesAfter = async (change: Partial<typeof around>, ms = 10_000) => {
    Object.assign(around, change)
    await vi.advanceTimersByTimeAsync(ms)
    return done.splice(0).includes('resume')
  }
  return { resumesAfter, observed, runs: () => core.workers.states()[0]?.runs }
}

test('a backup does not keep a VM paused, but other tasks do', async () => {
  expect(await paused('space', { kind: 'vm.backup' }).resumesAfter({ hasSpace: true })).toBe(true)
  expect(await paused('space', { kind: 'vm.migrate' }).resumesAfter({ hasSpace: true })).toBe(false)
})

test('a VM that ran out of space resumes once all of its pools have space', async () => {
  const { resumesAfter } = paused('space')
  expect(await resumesAfter({ responds: true })).toBe(false)
  expect(await resumesAfter({ hasSpace: true })).toBe(true)
  expect(await resumesAfter({})).toBe(false)
})

test('a VM whose storage failed resumes when it responds, and after another failure a minute later', async () => {
  const { resumesAfter, observed } = paused('storage')
  expect(await resumesAfter({ hasSpace: true })).toBe(false)
  expect(await resumesAfter({ responds: true })).toBe(true)
  observed.pausedFor = 'storage'
  expect(await resumesAfter({}, 59_000)).toBe(false)
  expect(await resumesAfter({}, 1_000)).toBe(true)
})

test.each(['space', 'storage'] as const)('a VM that another host may run is not resumed (%s)', async pausedFor => {
  const { resumesAfter } = paused(pausedFor)
  expect(await resumesAfter({ hasSpace: true, responds: true, whyNotHere: 'Another host has it.' })).toBe(false)
  expect(await resumesAfter({ whyNotHere: undefined })).toBe(true)
})

test('a VM that a user or its watchdog paused stays paused, and is not even checked', async () => {
  const { resumesAfter, runs } = paused(undefined)
  expect(await resumesAfter({ hasSpace: true, responds: true })).toBe(false)
  expect(runs()).toBe(0)
})

import pino from 'pino'
import { expect, test } from 'vitest'
import type { VmContext } from '../vm.context.ts'
import type { ObservedVm } from '../vm.driver.ts'
import { createSpaceWatch } from './vm.space.ts'

/** One paused VM with two disks. The pool of the second is full, and does not respond. */
function paused(pausedFor: ObservedVm['pausedFor'], holder?: { kind: string }) {
  const around = { hasSpace: false, responds: false, whyNotHere: undefined as string | undefined, now: 0 }
  const done: string[] = []
  const vm = { id: 'vm', name: 'vm', config: { disks: [{ volumeId: 'a' }, { volumeId: 'b' }] } }
  const observed = { power: 'paused', problem: 'paused', pausedFor }
  const context = {
    core: { owns: () => true, log: pino({ enabled: false }), tasks: { holder: () => holder } },
    records: { all: () => [vm] },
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
    edit: (_id: string, _operation: string, run: () => Promise<void>) =>
      holder ? Promise.reject(new Error('locked')) : run(),
  }
  const watch = createSpaceWatch(context as unknown as VmContext, () => around.now)
  const resumesAfter = async (change: Partial<typeof around>) => {
    Object.assign(around, change)
    await watch.look()
    return done.splice(0).includes('resume')
  }
  return { resumesAfter, observed }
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
  expect(await resumesAfter({ now: 59_000 })).toBe(false)
  expect(await resumesAfter({ now: 60_000 })).toBe(true)
})

test.each(['space', 'storage'] as const)('a VM that another host may run is not resumed (%s)', async pausedFor => {
  const { resumesAfter } = paused(pausedFor)
  expect(await resumesAfter({ hasSpace: true, responds: true, whyNotHere: 'Another host has it.' })).toBe(false)
  expect(await resumesAfter({ whyNotHere: undefined })).toBe(true)
})

test('a VM that a user or its watchdog paused stays paused', async () => {
  expect(await paused(undefined).resumesAfter({ hasSpace: true, responds: true })).toBe(false)
})

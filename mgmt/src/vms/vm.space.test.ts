import pino from 'pino'
import { expect, test } from 'vitest'
import type { VmContext } from './vm.context.ts'
import { createSpaceWatch } from './vm.space.ts'

const GIB = 1024 ** 3

/** One VM with two disks, in pools with this much free space. */
function paused({ problem }: { problem: string | null }) {
  const room: Record<string, number> = { a: GIB, b: 0 }
  const done: string[] = []
  const vm = { id: 'vm', name: 'vm', config: { disks: [{ volumeId: 'a' }, { volumeId: 'b' }] } }
  const observed = { power: 'paused', problem }
  const context = {
    core: { owns: () => true, log: pino({ enabled: false }) },
    records: { all: () => [vm] },
    observer: { get: () => observed, refresh: async () => observed },
    driver: {
      async act(_id: string, action: string) {
        done.push(action)
        Object.assign(observed, { power: 'running', problem: null })
      },
    },
    moving: new Set(),
    tools: { storage: { layers: { makeRoomToWrite: async (id: string) => room[id] !== 0 } } },
    exclusively: (_id: string, run: () => Promise<void>) => run(),
  }
  return { watch: createSpaceWatch(context as unknown as VmContext), room, done }
}

test('a VM that ran out of space continues once all of its pools have space', async () => {
  const { watch, room, done } = paused({ problem: 'no space' })
  await watch.look()
  expect(done).toEqual([])
  room.b = GIB
  await watch.look()
  await watch.look()
  expect(done).toEqual(['resume'])
})

test('a VM that a user paused stays paused', async () => {
  const { watch, room, done } = paused({ problem: null })
  room.b = GIB
  await watch.look()
  expect(done).toEqual([])
})

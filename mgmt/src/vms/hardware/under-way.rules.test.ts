import { expect, it } from 'vitest'
import { isOnlyUnderWay, withUnderWay } from './under-way.rules.ts'

const MEMORY = { name: 'memory', now: '2048 MiB', next: '4096 MiB' }
const RESIZE = { live: { maxMemoryMiB: 8192, hasAddedMemory: true }, wantedMiB: 4096, msSinceEdit: 5000 } as const
const waits = (resize: object, pending = [MEMORY]) =>
  isOnlyUnderWay({ pending: withUnderWay(pending, { ...RESIZE, ...resize }) })

it('gives a guest a minute to resize its memory', () => {
  expect(waits({})).toBe(true)
  expect(waits({ msSinceEdit: 60_000 })).toBe(false)
  expect(waits({ msSinceEdit: -1000 })).toBe(false)
})

it('does not wait for what only a restart can do', () => {
  expect(waits({ wantedMiB: 16_384 })).toBe(false)
  expect(waits({ live: { maxMemoryMiB: 8192 } })).toBe(false)
  expect(waits({}, [MEMORY, { name: 'firmware', now: 'BIOS', next: 'UEFI' }])).toBe(false)
  expect(waits({}, [])).toBe(false)
})

import { expect, it } from 'vitest'
import { type Load, threadsFor } from './threads.rules.ts'

const MIB = 2 ** 20

it.each<[string, Partial<Load>, number]>([
  ['a large backup on a large host', {}, 8],
  ['a restore there', { kind: 'restore' }, 4],
  ['a restore that has read 64 MiB', { kind: 'restore', bytes: 64 * MIB }, 2],
  ['12 CPUs', { cpus: 12 }, 6],
  ['2 CPUs', { cpus: 2 }, 2],
  ['1 CPU', { cpus: 1 }, 0],
  ['400 MiB', { bytes: 400 * MIB }, 3],
  ['255 MiB', { bytes: 255 * MIB }, 0],
  ['a limit of 100 MiB/s', { bytesPerSecond: 100 * MIB }, 3],
  ['a limit of 10 MiB/s', { bytesPerSecond: 10 * MIB }, 0],
  ['a limit that is disabled', { bytesPerSecond: 0 }, 8],
])('the threads for %s', (_, load, count) => {
  expect(threadsFor({ kind: 'backup', cpus: 64, bytes: 2 ** 40, bytesPerSecond: undefined, ...load })).toBe(count)
})

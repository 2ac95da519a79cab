import { expect, test } from 'vitest'
import type { VolumeLayer } from '../volumes/layer.port.ts'
import { planLayers } from './layers.rules.ts'

const file = (path: string) => ({ path, format: 'qcow2' }) as const
/** `a2:a1` is a layer of the volume `a` on top of `a1`. */
const pool = (layers: string): VolumeLayer[] =>
  layers.split(' ').map(each => {
    const [path = '', base] = each.split(':')
    return { ...file(path), volumeId: path.charAt(0), base: base ? file(base) : undefined, allocatedBytes: 1 }
  })
const plan = (layers: string, current: string, snapshots: string[], isOpen = false) =>
  planLayers(pool(layers), { id: 'a', current: file(current), snapshotFiles: snapshots.map(file), isOpen })
    .map(({ file, base, allocatedBytes }) => `${file.path}${base ? `:${base.path}` : `(${allocatedBytes})`}`)
    .join(' ')

test('all branches are copied, each layer once and after its base, and nothing that is unused', () => {
  expect(plan('a4:a1 a3:a2 a2:a1 a1 a5:a1 b1', 'a4', ['a3', 'a1'])).toBe('a1(1) a2:a1 a3:a2 a4:a1')
})

test('the copy of a linked clone contains its source', () => {
  expect(plan('b1 b2:b1 a1:b2 a2:a1', 'a2', ['a1'], true)).toBe('a1(3) a2:a1')
  expect(plan('b1 b2:b1 a1:b2', 'a1', [])).toBe('a1(3)')
})

test('an open file keeps its base, because only its own data is mirrored', () => {
  expect(plan('b1 b2:b1 a1:b2', 'a1', [], true)).toBe('b2(2) a1:b2')
  expect(plan('a1', 'a1', [], true)).toBe('a1(1)')
})

test.each(['a2:a1', 'a2:a1 a1:a2', 'a1'])('a broken chain is refused: %s', layers => {
  expect(() => plan(layers, 'a2', [])).toThrow('is missing')
})

import { describe, expect, test } from 'vitest'
import { newId } from '../../../core/lib/id.ts'
import { grownBy, isInPlaceOf, layoutOf, logicalVolumeSize, nameOf, partOf, placeOf } from './lvm-thin.rules.ts'
import { LvmThinSource } from './source.schema.ts'

const [MIB, GIB, TIB] = [1024 ** 2, 1024 ** 3, 1024 ** 4]

test('a source names blank disks or a group, never both', () => {
  const accepts = (source: object) => LvmThinSource.safeParse({ type: 'lvm-thin', ...source }).success
  expect(accepts({ disks: ['ata-one', 'ata-two'] })).toBe(true)
  expect(accepts({ group: 'vmdata', thinPool: 'data' })).toBe(true)
  expect(accepts({ group: 'vmdata' })).toBe(true)
  const refused = [
    {},
    { disks: ['a'], group: 'b' },
    { disks: ['a'], thinPool: 'b' },
    { group: '-rf' },
    { disks: ['../sda'] },
  ]
  for (const source of refused) expect(accepts(source)).toBe(false)
})

test('names of volumes contain volume, number and format; other names are ignored', () => {
  const part = { volumeId: newId(), number: 12, format: 'qcow2' } as const
  expect(partOf(nameOf(part))).toEqual(part)
  for (const name of ['vm-100-disk-0', 'pool', `${part.volumeId}.1`, `x${nameOf(part)}`])
    expect(partOf(name)).toBeUndefined()
  expect(() => nameOf({ ...part, volumeId: '../x' })).toThrow()
})

test('a pool owns the group that was created for it', () => {
  const pool = { id: newId() }
  expect(placeOf(pool, { type: 'lvm-thin', disks: ['a'] })).toMatchObject({ ownsGroup: true, ownsThinPool: true })
  expect(placeOf(pool, { type: 'lvm-thin', group: 'vmdata', thinPool: 'data' })).toEqual({
    group: 'vmdata',
    thinPool: 'data',
    ownsGroup: false,
    ownsThinPool: false,
  })
})

test('no other pool gets the group or the thin pool that was created for one', () => {
  const pool = { id: newId() }
  const type = 'lvm-thin' as const
  const [onDisks, inGroup] = [
    { type, disks: ['a'] },
    { type, group: 'vmdata' },
  ]
  const { group } = placeOf(pool, onDisks)
  const { thinPool } = placeOf(pool, inGroup)
  expect(isInPlaceOf(pool, onDisks, { type, group })).toBe(true)
  expect(isInPlaceOf(pool, onDisks, { type, group, thinPool: 'pool' })).toBe(true)
  expect(isInPlaceOf(pool, inGroup, { type, group: 'vmdata', thinPool })).toBe(true)
  expect(isInPlaceOf(pool, inGroup, { type, group: 'vmdata', thinPool: 'data' })).toBe(false)
  expect(isInPlaceOf(pool, onDisks, { type, group: 'vmdata' })).toBe(false)
  // Groups created by users have the same name on many hosts.
  const found = { type, group: 'pve', thinPool: 'data' }
  expect(isInPlaceOf(pool, found, found)).toBe(false)
})

describe('the layout of a new thin pool', () => {
  test.each([2 * GIB, 100 * GIB, 7 * TIB, 100 * TIB])('fits into %d bytes, with metadata for all of it', free => {
    const { dataBytes, metadataBytes, chunkBytes } = layoutOf(free, 4 * MIB)
    expect(dataBytes + 2 * metadataBytes).toBeLessThanOrEqual(free)
    expect(dataBytes).toBeGreaterThan(free * 0.97)
    expect(metadataBytes).toBeGreaterThanOrEqual((dataBytes / chunkBytes) * 64)
    expect(metadataBytes).toBeLessThan(16 * GIB)
    for (const bytes of [dataBytes, metadataBytes]) expect(bytes % (4 * MIB)).toBe(0)
  })

  test('a tiny group is refused', () => {
    expect(() => layoutOf(512 * MIB, 4 * MIB)).toThrow(/1 GB/)
  })
})

test('a pool grows into the free space, with its metadata; a few remaining extents are left alone', () => {
  const pool = { sizeBytes: 100 * GIB, metadataBytes: 104 * MIB }
  const grown = grownBy(pool, { freeBytes: 200 * GIB, extentBytes: 4 * MIB })
  expect(grown?.metadataBytes).toBe(208 * MIB)
  expect(grown?.dataBytes).toBe(200 * GIB - 416 * MIB)
  expect(grownBy(pool, { freeBytes: 12 * MIB, extentBytes: 4 * MIB })).toBeUndefined()
})

test('a qcow2 disk has space for its tables', () => {
  expect(logicalVolumeSize('raw', GIB)).toBe(GIB)
  expect(logicalVolumeSize('qcow2', 64 * TIB)).toBeGreaterThan(64 * TIB * (1 + 1 / 6000))
})

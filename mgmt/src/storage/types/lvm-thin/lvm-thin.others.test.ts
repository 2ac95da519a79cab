import { expect, test } from 'vitest'
import { newId } from '../../../core/lib/id.ts'
import { parseBlockTree } from '../../../system/disks/lsblk.tree.ts'
import { describeOthers, mappedPath, mountsIn } from './lvm-thin.others.ts'

const volume = (name: string, more: object = {}) => ({ name, sizeBytes: 8, pool: 'data', isThinPool: false, ...more })

test('names what stands against importing a volume, and leaves out our own', () => {
  const volumes = [
    ...[volume('data', { isThinPool: true, pool: undefined }), volume(`${newId()}.1.raw`), volume('vm-1-disk-0')],
    ...[volume('root', { pool: undefined }), volume('vm-2-disk-0', { isOpen: true }), volume('x', { pool: 'fast' })],
    volume('thick', { pool: undefined }),
  ]
  const found = describeOthers(volumes, 'data', name => (name === 'root' ? ['/mnt'] : []))
  expect(found.map(({ name, problem }) => [name, problem])).toEqual([
    ['vm-1-disk-0', null],
    ['root', 'It is mounted at /mnt. Unmount it first.'],
    ['vm-2-disk-0', 'A running VM or another program on this host is using it. Stop that first.'],
    ['x', 'It is in the thin pool "fast". Create a storage pool from that thin pool first.'],
    ['thick', null],
  ])
})

test('finds where a volume is mounted, also a partition inside it', () => {
  const node = (path: string, mountpoints: (string | null)[], children: object[] = []) => ({
    path,
    type: 'lvm',
    size: 1,
    ro: false,
    rm: false,
    hotplug: false,
    mountpoints,
    children,
  })
  const path = mappedPath('vm-data', 'vm-1-disk-0')
  const inside = node('/dev/mapper/part1', ['/srv'])
  const blockdevices = [node('/dev/sda', ['/'], [node(path, [null], [inside])])]
  const tree = parseBlockTree(JSON.stringify({ blockdevices }))
  expect([path, mountsIn(tree, path)]).toEqual(['/dev/mapper/vm--data-vm--1--disk--0', ['/srv']])
})

import '../../features.ts'
import { expect, test } from 'vitest'
import { recordKey } from '../../testing/keys.ts'
import { recordsToTake } from './own-store.ts'
import { inheritedFrom, recordsOfHost, withoutKnown } from './shared-records.ts'

const DISK = '01890000-0000-7000-8000-0000000000d1'
const pool = (id: string, hostId: string, config: object) => ({
  kind: 'pools',
  id,
  isUnique: true,
  value: { name: id, hostId, config: { type: 'directory', ...config } },
})
const [nas, disk] = [pool('nas', 'alpha', { shared: true }), pool(DISK, 'alpha', {})]
const setting = (id: string, value: object = {}) => ({ kind: 'settings', id, isUnique: false, value })
const entry = (kind: 'pools' | 'folders' | 'settings', id: string) => ({
  key: recordKey(kind, id),
  value: {},
  revision: 1,
  createRevision: 1,
})
const idsOf = (records: readonly { id: string }[]) => records.map(({ id }) => id)

test('a shared pool is kept by the cluster when the host that added it leaves, and by the host that leaves', () => {
  const records = [nas, disk]
  expect(idsOf(recordsOfHost(records, 'alpha'))).toEqual([DISK])
  expect(inheritedFrom(records, 'alpha', 'bravo')).toEqual([{ ...nas, value: { ...nas.value, hostId: 'bravo' } }])
  expect(recordsToTake(records, 'bravo')).toEqual([{ ...nas, value: { ...nas.value, hostId: 'bravo' } }])
})

test('a returning host does not bring a pool or a folder that the cluster has already', () => {
  const shop = { kind: 'folders', id: 'shop', isUnique: false, value: { name: 'Shop', parentId: null } }
  // A leaving host keeps the folders, and so does the cluster.
  expect(recordsToTake([shop], 'bravo')).toEqual([shop])
  expect(idsOf(withoutKnown([nas, disk, shop], [entry('pools', 'nas'), entry('folders', 'shop')]))).toEqual([DISK])
  expect(idsOf(withoutKnown([nas, disk, shop], []))).toEqual(['nas', DISK, 'shop'])
})

test('a host brings the keys of its pools, unless the cluster has the pool with its keys already', () => {
  const own = [nas, setting('ceph-nas')]
  expect(idsOf(withoutKnown(own, []))).toEqual(['nas', 'ceph-nas'])
  expect(idsOf(withoutKnown(own, [entry('pools', 'nas'), entry('settings', 'ceph-nas')]))).toEqual([])
  expect(idsOf(withoutKnown(own, [entry('pools', 'nas')]))).toEqual(['ceph-nas'])
  // The cluster has removed the pool: its record of that must not make this host erase its disks.
  expect(idsOf(withoutKnown(own, [entry('settings', 'ceph-nas')]))).toEqual(['nas', 'ceph-nas'])
})

test('a host keeps the settings of what it has or uses, and those of what was deleted', () => {
  const web = { kind: 'vms', id: 'web', isUnique: true, value: { name: 'web', hostId: 'alpha' } }
  const ofVm = setting('arriving-vm-web', { hostId: 'alpha' })
  const left = setting('left-volume-1', { poolId: DISK })
  const records = [nas, disk, web, setting('ceph-nas'), ofVm, left, setting('ceph-gone'), setting('gossip')]
  expect(idsOf(recordsToTake(records, 'alpha'))).toEqual(idsOf(records.slice(0, -1)))
  expect(idsOf(recordsToTake(records, 'bravo'))).toEqual(['nas', 'ceph-nas', 'ceph-gone'])
  expect(idsOf(recordsOfHost(records, 'alpha'))).toEqual([DISK, 'web', 'arriving-vm-web', 'left-volume-1'])
})

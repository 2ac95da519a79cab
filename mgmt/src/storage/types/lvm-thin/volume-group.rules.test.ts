import { expect, test } from 'vitest'
import { newId } from '../../../core/lib/id.ts'
import { hostTag, placeOf } from './lvm-thin.rules.ts'
import type { FoundGroup } from './volume-group.driver.ts'
import { describeGroup, isOffered } from './volume-group.rules.ts'

const [here, there, poolId] = [newId(), newId(), newId()]
const nobody = { hosts: [], pools: [] }
const group: FoundGroup = {
  name: 'pve',
  sizeBytes: 100,
  freeBytes: 10,
  missingDisks: 0,
  disks: [{ path: '/dev/sdb' }],
  isClaimed: true,
  tags: ['of-somebody', hostTag(there, poolId, 'alpha'), hostTag(here, poolId, 'bravo')],
  volumes: [
    { name: 'data', sizeBytes: 90, pool: undefined, isThinPool: true },
    { name: 'vm-100-disk-0', sizeBytes: 20, pool: 'data', isThinPool: false },
    { name: 'root', sizeBytes: 5, pool: undefined, isThinPool: false },
  ],
}

test('the last user of a group is named, and one that is running keeps it', () => {
  const gone = describeGroup(group, here, nobody)
  expect(gone).toMatchObject({ owner: { hostId: there, hostName: 'alpha', isRunning: false }, otherVolumes: 1 })
  expect(gone.thinPools).toEqual([{ name: 'data', sizeBytes: 90, volumes: 1 }])
  expect(gone.problem).toContain('Release it')

  const hosts = [{ id: there, name: 'alpha-2', isRunning: true, isMember: true }]
  const renamed = describeGroup(group, here, { hosts, pools: [{ id: poolId }] })
  expect(renamed.owner).toEqual({ hostId: there, hostName: 'alpha-2', isRunning: true })
  expect(renamed.problem).toContain('"alpha-2", which is running')
  // It removed the pool while the disks were disconnected.
  expect(describeGroup(group, here, { hosts, pools: [] }).owner?.isRunning).toBe(false)
})

test('tags of other hosts on a disk that only this host has do not matter', () => {
  expect(describeGroup({ ...group, isClaimed: false }, here, nobody)).toMatchObject({ owner: null, problem: null })
})

test('groups that belong to a pool or to Ceph are not offered, unless another host claimed them', () => {
  const { group: name } = placeOf({ id: poolId }, { type: 'lvm-thin' })
  const own = { ...group, name, isClaimed: false }
  expect([own, { ...own, name: 'ceph-1' }, group].map(each => isOffered(each, [{ id: poolId }]))).toEqual([
    ...[false, false, true],
  ])
  expect(isOffered({ ...own, isClaimed: true }, [{ id: poolId }])).toBe(true)
})

import { expect, it } from 'vitest'
import type { HostDisk } from '../disks/disk.schema.ts'
import type { HostVolumeGroup } from '../types/lvm-thin/volume-group.schema.ts'
import type { PoolSource } from '../types/source.schema.ts'
import { locatePool, storageKeyOf } from './restore.rules.ts'

const POOL = '0198c0de-0000-7000-8000-0123456789ab'
const GROUP = 'limiquantix-0123456789ab'
const disk = (id: string, found: Partial<HostDisk> = {}) => ({ id, formerPool: null, ...found }) as HostDisk
const group = (name: string, problem: string | null = null) => ({ name, problem }) as HostVolumeGroup
const encrypted = (id: string) => disk(id, { formerEncryptedPool: { type: 'lvm-thin', id: POOL } })
const mirrored = (id: string) => disk(id, { formerMirroredPool: { type: 'lvm-thin', id: POOL, encrypted: false } })

const CASES: [created: PoolSource, disks: HostDisk[], restored: PoolSource][] = [
  [{ type: 'disk', disk: 'old' }, [disk('new', { formerPool: POOL })], { type: 'disk', disk: 'new', fileSystem: POOL }],
  [
    { type: 'disk', disk: 'old', encrypted: true },
    [encrypted('new')],
    { type: 'disk', disk: 'new', fileSystem: POOL, encrypted: true },
  ],
  [{ type: 'lvm-thin', disks: ['old'] }, [], { type: 'lvm-thin', group: GROUP, thinPool: 'pool' }],
  [{ type: 'lvm-thin', group: 'pve' }, [], { type: 'lvm-thin', group: 'pve', thinPool: GROUP }],
  [
    { type: 'lvm-thin', disks: ['old'], encrypted: true },
    [encrypted('one'), encrypted('two')],
    { type: 'lvm-thin', disks: ['one', 'two'], formerPool: POOL, encrypted: true },
  ],
  [{ type: 'shared-disk', disk: 'old' }, [], { type: 'shared-disk', group: GROUP }],
  [
    { type: 'shared-disk', disk: 'old', encrypted: true },
    [encrypted('new')],
    { type: 'shared-disk', disk: 'new', formerPool: POOL, encrypted: true },
  ],
  [
    { type: 'disk', disk: 'old', mirrorDisk: 'older', mirrored: true },
    [mirrored('new')],
    { type: 'disk', disk: 'new', fileSystem: POOL, mirrored: true },
  ],
  [
    { type: 'lvm-thin', disks: ['old', 'older'], mirrored: true },
    [mirrored('one'), mirrored('two')],
    { type: 'lvm-thin', disks: ['one', 'two'], formerPool: POOL, mirrored: true },
  ],
]

it.each(CASES)('finds %j by its content, also after a second loss', (created, disks, restored) => {
  const storage = { disks: [disk('old'), ...disks], groups: [group(GROUP), group('pve')] }
  expect(locatePool(POOL, created, storage)).toEqual({ source: restored })
  const secondId = '0198c0de-0000-7000-8000-00000000ffff'
  expect(locatePool(secondId, restored, storage)).toEqual({ source: restored })
  expect(storageKeyOf(secondId, restored)).toBe(storageKeyOf(POOL, created))
})

it.each(CASES)('never puts %j on a blank disk of the same name', created => {
  expect(locatePool(POOL, created, { disks: [disk('old')], groups: [] })).toMatchObject({ isAbsent: true })
})

it('refuses storage that another host has claimed, copies of a disk, and Ceph on disks', () => {
  const obstacleOf = (source: PoolSource, disks: HostDisk[], groups: HostVolumeGroup[] = []) =>
    Object.values(locatePool(POOL, source, { disks, groups }))
  const poolOwner = { hostName: null, isRunning: false, problem: 'Release it.' }
  expect(obstacleOf({ type: 'disk', disk: 'lun' }, [disk('lun', { poolOwner })])).toEqual(['lun: Release it.'])
  expect(obstacleOf({ type: 'lvm-thin', disks: ['lun'] }, [], [group(GROUP, 'Release it.')])).toEqual([
    `The volume group ${GROUP}: Release it.`,
  ])
  const copies = ['one', 'two'].map(id => disk(id, { formerPool: POOL }))
  expect(obstacleOf({ type: 'disk', disk: 'one' }, copies)).toEqual([expect.stringContaining('Disconnect all but one')])
  expect(obstacleOf({ type: 'ceph', disks: ['old'] }, [disk('old')])).toEqual([expect.stringContaining('cannot be')])
})

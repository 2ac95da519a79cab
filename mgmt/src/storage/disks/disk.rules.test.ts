import { expect, it } from 'vitest'
import { simDisks } from '../../host/installation/sim-disks.ts'
import { contentsOf, type Disk, diskWithId, idOf, partnersOf, requireBlank, userOf } from './disk.rules.ts'

const [blank, data] = simDisks()
const disk = (changes: Partial<Disk> = {}): Disk => {
  if (blank === undefined) throw new Error('there is no disk')
  return { ...blank, ...changes }
}
const byId = (name: string) => `/dev/disk/by-id/${name}`

it('names a disk by its label, and finds it by any of its names', () => {
  const names = ['nvme-eui.0025', 'nvme-Samsung_990_S6Z', 'wwn-0x5000'].map(byId)
  const found = disk({ links: [...names, '/dev/disk/by-path/pci-0000:01:00.0-nvme-1'] })
  expect(idOf(found)).toBe('nvme-Samsung_990_S6Z')
  expect(idOf(disk({ links: [byId('wwn-0x5000')] }))).toBe('wwn-0x5000')
  expect(idOf(disk({ links: ['/dev/disk/by-path/pci-1'] }))).toBe('pci-1')
  expect(idOf(disk({ path: '/dev/vdb', links: [] }))).toBe('vdb')
  expect(diskWithId([found], 'wwn-0x5000')).toBe(found)
  expect(diskWithId([found], 'wwn')).toBeUndefined()
})

it('reports the user of a disk', () => {
  const ref = { kind: 'pools', id: 'p', name: 'fast' } as const
  const pools = [{ ref, disks: ['ata-1'], isOwn: true }]
  expect(userOf(disk(), pools)).toBeNull()
  expect(userOf(disk({ links: [byId('ata-1')] }), pools)?.pool).toBe(ref)
  expect(userOf(disk({ links: [byId('ata-1')], mountPoints: ['/var'] }), pools)?.what).toBe('system')
  // Another host's disk is the same one only when both see a storage system.
  const theirs = [{ ref, disks: ['ata-1'], isOwn: false }]
  expect(userOf(disk({ links: [byId('ata-1')] }), theirs)).toBeNull()
  for (const transport of ['iscsi', 'sas'])
    expect(userOf(disk({ links: [byId('ata-1')], transport }), theirs)?.pool).toBe(ref)
  // An existing volume group can be on a partition.
  const [partition] = data?.partitions ?? []
  const inGroup = [{ ref, disks: [partition?.path.replace('/dev/', '') ?? ''], isOwn: true }]
  expect(userOf(disk({ partitions: data?.partitions ?? [] }), inGroup)?.pool).toBe(ref)
  expect(userOf(disk({ mountPoints: ['/mnt/x'] }), [])?.problem).toMatch('mounted at /mnt/x')
  expect(userOf(disk({ holders: [{ path: '/dev/md127', type: 'raid1' }] }), [])).toBeNull()
  expect(userOf(disk({ holders: [{ path: '/dev/mapper/a', type: 'lvm' }] }), [])?.problem).toMatch('/dev/mapper/a')
})

it('accepts only a blank disk for a pool', () => {
  expect(requireBlank([disk({ links: [byId('ata-1')] })], 'ata-1').path).toBe(disk().path)
  if (data === undefined) throw new Error('there is no disk with data')
  expect(contentsOf(data)).toMatch('photos')
  expect(() => requireBlank([data], 'sdb')).toThrow(/not blank.*photos.*Erase it first/)
  expect(() => requireBlank([], 'sdb')).toThrow('no disk "sdb"')
})

it('names the other disks of a RAID or volume group, whether it is running or not', () => {
  const inGroup = (path: string) => disk({ path, partOf: ['LVM2_member vmdata'] })
  const inRaid = (path: string) => disk({ path, holders: [{ path: '/dev/md127', type: 'raid5' }] })
  const disks = [...['/dev/sdb', '/dev/sdc'].map(inGroup), ...['/dev/sdd', '/dev/sde'].map(inRaid), disk()]
  expect(disks.map(each => partnersOf(each, disks))).toEqual([
    ...[['/dev/sdc'], ['/dev/sdb'], ['/dev/sde'], ['/dev/sdd'], []],
  ])
})

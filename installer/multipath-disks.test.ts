import { expect, it } from 'vitest'
import { parseDisks } from './disks.ts'
import { joinPaths, namesWhenJoined } from './multipath-disks.ts'

const path = (name: string, children: object[] = []) => ({
  path: `/dev/${name}`,
  type: 'disk',
  size: 10,
  model: 'LUN',
  serial: 'S1',
  tran: 'iscsi',
  rm: false,
  ro: false,
  rota: true,
  fstype: children.length > 0 ? 'mpath_member' : null,
  children,
})
const joined = { path: '/dev/mapper/3600', type: 'mpath', size: 10, rm: false, ro: false, rota: true, fstype: 'xfs' }

it('a disk with several paths is the multipath device, with its own contents and names', () => {
  const json = JSON.stringify({
    blockdevices: [path('sda', [joined]), path('sdb', [joined]), { ...path('sdc'), serial: 'S2' }],
  })
  const links = ['/dev/disk/by-id/dm-name-3600', '/dev/disk/by-id/scsi-3600']
  const [disk, other, ...more] = parseDisks(joinPaths(json), namesWhenJoined(new Map([['/dev/dm-0', links]])))
  expect(disk).toMatchObject({
    path: '/dev/mapper/3600',
    model: 'LUN',
    content: 'xfs',
    holders: [],
    memberOf: [],
    links,
  })
  expect([other?.path, more]).toEqual(['/dev/sdc', []])
})

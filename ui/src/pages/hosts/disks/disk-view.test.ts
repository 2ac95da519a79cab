import { expect, it } from 'vitest'
import type { HostDisk } from '../../../../../mgmt/api-types.ts'
import { eraseWarning } from './disk-view.ts'

const disk: HostDisk = {
  id: 'ata-1',
  path: '/dev/sdb',
  model: '',
  serial: '1',
  sizeBytes: 1,
  transport: 'sata',
  rotational: false,
  removable: false,
  health: 'good',
  contents: 'LVM2_member without partitions',
  formerPool: null,
  usedBy: null,
}

it('the warning before a disk is erased names others that lose their data with it', () => {
  expect(eraseWarning(disk)).toBe(
    'EVERYTHING on this disk will be lost: LVM2_member without partitions. This cannot be undone. The data is not overwritten, and stays readable with recovery tools.',
  )
  expect(eraseWarning({ ...disk, partners: ['/dev/sdc', '/dev/sdd'] })).toContain('with /dev/sdc, /dev/sdd')
})

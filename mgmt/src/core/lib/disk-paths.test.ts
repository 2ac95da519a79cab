import { expect, it } from 'vitest'
import { byDisk, type DiskIdentity } from './disk-paths.ts'

const disk = (changes: Partial<DiskIdentity> = {}): DiskIdentity => ({
  wwn: '0x5000c500a1b2c3d4',
  serial: 'ZA1',
  model: 'ST4000',
  sizeBytes: 4e12,
  transport: 'sas',
  ...changes,
})

it.each<[string, Partial<DiskIdentity>, Partial<DiskIdentity>]>([
  ['the same World Wide Name', {}, { wwn: '0x5000C500A1B2C3D4' }],
  ['the same World Wide Name, which is all there is', { serial: '', model: '' }, { serial: '', model: '' }],
  ['the same serial number, where one path tells no name', {}, { wwn: '' }],
  ['the same serial number on a controller that tells no transport', { wwn: '', transport: '' }, { transport: '' }],
])('one disk: %s', (_, a, b) => expect(byDisk([disk(a), disk(b)])).toHaveLength(1))

it.each<[string, Partial<DiskIdentity>, Partial<DiskIdentity>]>([
  ['another World Wide Name: namespaces of one NVMe controller', {}, { wwn: 'eui.0025385b71b00002' }],
  ['another serial number behind one World Wide Name: a USB bridge', {}, { serial: 'ZA2' }],
  ['another size', {}, { sizeBytes: 2e12 }],
  ['nothing that tells', { wwn: '', serial: '' }, { wwn: '', serial: '' }],
  ['a serial number that a maker gives to all', { wwn: '', transport: 'sata' }, { wwn: '', transport: 'sata' }],
  ['USB drives of one kind', { wwn: '', transport: 'usb' }, { wwn: '', transport: 'usb' }],
])('two disks: %s', (_, a, b) => expect(byDisk([disk(a), disk(b)])).toHaveLength(2))

import { expect, it } from 'vitest'
import { isTargetName, parsePortal, poolOn, portalText, usablePortals } from './iscsi.rules.ts'

it.each([
  ['10.0.0.5', '10.0.0.5:3260'],
  [' nas.example:3261,1 ', 'nas.example:3261'],
  ['10.0.0.5:3260,-1', '10.0.0.5:3260'],
  ['fd00::5', '[fd00::5]:3260'],
  ['[fd00::5]:3260', '[fd00::5]:3260'],
])('reads the portal %s', (text, portal) => {
  const found = parsePortal(text)
  expect('problem' in found ? found : portalText(found)).toBe(portal)
})

it('validates names of targets', () => {
  const unusual = ['iqn.2015-1.workgroup:RAID.iscsi0', 'iqn.2026-12.my_nas:disks', 'iqn.storage.lab:lun1', 'disks']
  for (const name of [...unusual, 'iqn.2026-12.example:disks', 'IQN.2026-12.example', 'eui.0123456789abcdef']) {
    expect(isTargetName(name)).toBe(true)
  }
  for (const name of [
    '',
    '..',
    '--login',
    'a\0b',
    'ü'.repeat(112),
    'iqn.2026-12.example:../x',
    'iqn.2026-12.example:a b',
  ]) {
    expect(isTargetName(name)).toBe(false)
  }
})

it.each([
  [['0.0.0.0', '::'], ['nas:3260']],
  [
    ['10.0.0.5', 'fe80::1', 'fe80::1%eth0', 'fd00:0::5'],
    ['10.0.0.5:3260', '[fd00::5]:3260'],
  ],
  [['fe80::1'], ['nas:3260']],
])('offers portals that can be connected for %j', (addresses, expected) => {
  const reported = addresses.map(address => ({ address, port: 3260 }))
  expect(usablePortals(reported, { address: 'nas', port: 3260 })).toEqual(expected)
})

it('finds the pool on a disk by any of its names', () => {
  const pool = (id: string) => ({ disks: [id] })
  const disks = ['/dev/mapper/36001405abcdef']
  for (const id of ['wwn-0x6001405abcdef', 'dm-name-36001405abcdef', 'scsi-36001405abcdef']) {
    expect(poolOn(disks, [pool('ata-OTHER'), pool(id)])?.disks).toEqual([id])
  }
  expect(poolOn(disks, [pool('ata-OTHER')])).toBeUndefined()
  expect(poolOn([], [pool('ata-OTHER')])).toBeUndefined()
})

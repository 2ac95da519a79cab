import { expect, test } from 'vitest'
import { parseLuksDisks } from './lsblk.luks.ts'

const row = (kname: string, type: string, uuid: string | null, pkname: string | null = null) => ({
  path: `/dev/${kname}`,
  kname,
  type,
  pkname,
  uuid,
  fstype: uuid && 'crypto_LUKS',
  label: uuid && 'pool',
})
const parse = (...blockdevices: object[]) =>
  parseLuksDisks(JSON.stringify({ blockdevices })).map(({ path, isUnlocked }) => [path, isUnlocked])

test('a disk is unlocked when a device of dm-crypt is built on it', () => {
  const rows = [row('sda', 'disk', 'a'), row('sdb', 'disk', 'b'), row('dm-1', 'crypt', null, 'sdb')]
  expect(parse(...rows, row('sdc', 'disk', null))).toEqual([
    ['/dev/sda', false],
    ['/dev/sdb', true],
  ])
})

test('a disk with several paths is listed once, as its multipath device', () => {
  const paths = ['sda', 'sdb'].flatMap(name => [row(name, 'disk', 'a'), row('dm-0', 'mpath', 'a', name)])
  expect(parse(...paths)).toEqual([['/dev/dm-0', false]])
})

test('a header that a guest has written to its volume is ignored', () => {
  expect(parse(row('dm-4', 'lvm', 'a', 'dm-3'))).toEqual([])
})

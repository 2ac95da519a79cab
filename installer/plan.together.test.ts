import { describe, expect, it } from 'vitest'
import { type Disk, parseDisks } from './disks.ts'
import { planInstallation } from './plan.ts'
import { answersFrom, factsOf, mirrorHalves, on, outcome, type Row, recorded } from './test-machine.ts'

/** Disks that are members of the same array, with "wipe: wipe": a live system does not start such arrays. */

const MACHINE = 'lsblk-2.41-machine'
const [FIRST, SECOND] = ['mDO3Wf-LLIp-mtnL-JuqR-tOvl-pkb8-H3rx8Y', 'txeE3I-Wng8-t8rP-qqZa-YoLO-Pi9S-oyaDHi'] as const

const big = (disk: Disk): Disk => ({ ...disk, sizeBytes: 40e9 })
const resting = (disk: Disk): Disk => ({ ...disk, holders: [], array: null })
const member = (kind: string) => (disk: Disk) => disk.memberOf.some(known => known === kind)

const RUNNING = recorded(MACHINE).filter(member('raid')).map(big)
const RAID = RUNNING.map(resting)
/** As after a boot without one of its disks. */
const INCOMPLETE = RAID.map(disk => ({ ...disk, holders: [{ path: '/dev/md127', type: 'md' }] }))
const RAID_BOTH = on('LQX-RAIDA', 'wipe').replace('}}', '}, mirror: {serial: LQX-RAIDB}}')
/** Both disks for LVM, with the output of `pvs` for each. */
const volumes = (...groups: [string, string][]) => recorded(MACHINE, new Map(groups)).filter(member('lvm')).map(big)

/** Two whole disks with the same contents on each, as `lsblk` lists them. */
function twice(fstype: string, uuid: string | null): Disk[] {
  const disk = { type: 'disk', size: 40e9, rm: false, ro: false, rota: false, fstype, uuid }
  return parseDisks(
    JSON.stringify({
      blockdevices: [
        { ...disk, path: '/dev/sda', serial: 'S-sda' },
        { ...disk, path: '/dev/sdb', serial: 'S-sdb' },
      ],
    }),
  )
}

const ROWS: readonly Row[] = [
  ['one disk of an array', RAID, on('LQX-RAIDA', 'wipe'), ['shared /dev/sdc']],
  ['both disks of an array', RAID, RAID_BOTH, ['install /dev/sdc']],
  ['what is left of an array', RAID.slice(0, 1), on('LQX-RAIDA', 'wipe'), ['install /dev/sdc']],
  ["of a RAID of the firmware's", twice('isw_raid_member', null), on('S-sdb', 'wipe'), ['shared /dev/sdb']],
  [
    'one disk of a volume group',
    volumes([FIRST, 'data'], [SECOND, 'data']),
    on('LQX-LVM', 'wipe'),
    ['shared /dev/sda'],
  ],
  [
    'two volume groups, a disk for each',
    volumes([FIRST, 'data'], [SECOND, 'other']),
    on('LQX-LVM', 'wipe'),
    ['install /dev/sda'],
  ],
  ['in no volume group', volumes([FIRST, ''], [SECOND, '']), on('LQX-LVM', 'wipe'), ['install /dev/sda']],
  ['LVM, which does not respond', volumes(), on('LQX-LVM', 'wipe'), ['shared /dev/sda']],
  ['a btrfs over two disks', twice('btrfs', 'f1'), on('S-sdb', 'wipe'), ['shared /dev/sdb']],
  ['a pool of ZFS', twice('zfs_member', '17'), on('S-sdb', 'wipe'), ['shared /dev/sdb']],
  ['a file system and its copy', twice('ext4', 'f1'), on('S-sdb', 'wipe'), ['install /dev/sdb']],
  [
    'half of a mirror of ours',
    mirrorHalves().map(resting),
    on('S-sda', 'wipe'),
    ['shared /dev/sda', 'other_installation /dev/sdb'],
  ],
]

describe('disks that belong together', () => {
  it.each(ROWS)('%s', (_, disks, lines, expected) => {
    expect(outcome(disks, lines)).toEqual(expected)
  })

  it.each([
    ['at rest', RAID, 'wipefs --all /dev/sdc'],
    ['incomplete', INCOMPLETE, 'mdadm --stop /dev/md127 && wipefs --all /dev/sdc'],
    ['running', RUNNING, 'mdadm --stop /dev/md127 && wipefs --all /dev/sdc'],
  ])('the suggested remedy: %s', (_, disks, commands) => {
    const result = planInstallation(factsOf(disks), answersFrom(on('LQX-RAIDA', 'wipe')))
    const [found] = result.ok ? [] : result.refusals
    expect(found?.remedy).toMatch(/choose both disks, or boot the Rescue entry/)
    expect(found?.remedy.endsWith(`: ${commands}.`)).toBe(true)
  })
})

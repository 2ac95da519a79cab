import { spawnSync } from 'node:child_process'
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { ROOT } from './paths.ts'

const SCRIPT = join(ROOT, 'rootfs-overlay/usr/lib/limiquantix/esp')
const LOADER = 'sys/firmware/efi/efivars/LoaderDevicePartUUID-4a67b082-0a4c-41cf-b6c7-440b29bb8c4f'
const ESP = 'c12a7328-f81f-11d2-ba4b-00a0c93ec93b'
const RAID = 'a19d880f-05fc-4d3b-a006-743f0f84911e'

/** Reads the partitions of a disk from a file with its name, with type and UUID. */
const LSBLK = `#!/bin/sh
for disk; do :; done
case $* in *PARTUUID*) column=3 ;; *) column=2 ;; esac
awk -v column="$column" '{ print $1, $column }' "$DEV_DIR/$(basename "$disk")"
`

let dir: string
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'esp-'))
  await put('bin/lsblk', LSBLK, 0o755)
})
afterEach(async () => await rm(dir, { recursive: true }))

async function put(path: string, text = '', mode = 0o644) {
  await mkdir(dirname(join(dir, path)), { recursive: true })
  await writeFile(join(dir, path), text, { mode })
}

async function link(path: string, target: string) {
  await mkdir(dirname(join(dir, path)), { recursive: true })
  await symlink(join(dir, target), join(dir, path))
}

/** A disk with an ESP, whose UUID is derived from the disk's name. */
async function disk(name: string) {
  await put(`dev/${name}`, `${dir}/dev/${name}1 ${ESP} e5b-${name}\n${dir}/dev/${name}2 ${RAID} 4a1-${name}\n`)
  await put(`dev/${name}1`)
  await link(`dev/disk/by-partuuid/e5b-${name}`, `dev/${name}1`)
}

/** The array of these disks, with the state of each; it contains `root`, or something else. */
async function mirror(states: Record<string, string>, content = 'root') {
  await put('dev/md127')
  await link('dev/md/system', 'dev/md127')
  await put(`sys/block/md127/md127p1/holders/dm-0/dm/name`, `${content}\n`)
  for (const [name, state] of Object.entries(states)) {
    await mkdir(join(dir, `sys/devices/${name}/${name}2`), { recursive: true })
    await link(`sys/block/md127/slaves/${name}2`, `sys/devices/${name}/${name}2`)
    await put(`sys/block/md127/md/dev-${name}2/state`, `${state}\n`)
  }
}

/** As the boot loader writes it: UTF-16 after four bytes. */
const startedFrom = (name: string) =>
  put(LOADER, `\x06\0\0\0${[...`E5B-${name}\0`].map(letter => `${letter}\0`).join('')}`)

/** The ESP that the scripts use. */
function ownEsp(): string {
  const env = { PATH: `${dir}/bin:${process.env.PATH}`, DEV_DIR: `${dir}/dev`, SYS_DIR: `${dir}/sys` }
  const { status, stdout, stderr } = spawnSync('sh', ['-euc', '. "$0"; esp=$(own_esp); echo "$esp"', SCRIPT], {
    env,
    encoding: 'utf8',
  })
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' })
  return stdout.trim().replace(`${dir}/dev/`, '')
}

describe('the ESP that updates and the mirror work on', () => {
  beforeEach(async () => {
    for (const name of ['sda', 'sdb', 'sdc']) await disk(name)
  })

  it('is the one that the system was booted from, on one disk', async () => {
    await startedFrom('sdb')
    expect(ownEsp()).toBe('sdb1')
  })

  it('is that of the disk with the root, when a clone of that disk has one with the same id', async () => {
    await startedFrom('sdb')
    await put('dev/sda', `${dir}/dev/sda1 ${ESP} e5b-sdb\n`)
    await put('sys/class/block/dm-0/dm/name', 'state\n')
    await put('sys/class/block/dm-1/dm/name', 'root\n')
    await mkdir(join(dir, 'sys/devices/sda/sda2'), { recursive: true })
    await link('sys/class/block/dm-1/slaves/sda2', 'sys/devices/sda/sda2')
    expect(ownEsp()).toBe('sda1')
  })

  it('is the one that the system was booted from, on a mirror', async () => {
    await mirror({ sda: 'in_sync', sdb: 'in_sync' })
    await startedFrom('sdb')
    expect(ownEsp()).toBe('sdb1')
    await startedFrom('sda')
    expect(ownEsp()).toBe('sda1')
  })

  it('is that of a new disk which is still being synchronised: it was copied before', async () => {
    await mirror({ sda: 'in_sync', sdb: 'spare' })
    await startedFrom('sdb')
    expect(ownEsp()).toBe('sdb1')
  })

  it('is that of the drive that the system was booted from, beside a mirror of the machine', async () => {
    await mirror({ sda: 'in_sync', sdb: 'in_sync' }, 'state')
    await startedFrom('sdc')
    expect(ownEsp()).toBe('sdc1')
  })

  it('is that of the other disk when the one that the system was booted from is missing', async () => {
    await mirror({ sdb: 'in_sync' })
    await startedFrom('sda')
    for (const name of ['sda', 'sda1', 'disk/by-partuuid/e5b-sda']) await rm(join(dir, 'dev', name))
    expect(ownEsp()).toBe('sdb1')
  })

  it('is that of the other disk when the one that the system was booted from has failed', async () => {
    await mirror({ sda: 'faulty', sdb: 'in_sync' })
    await startedFrom('sda')
    expect(ownEsp()).toBe('sdb1')
  })

  it('is that of a mirror member when the disk that the system was booted from is none, and may be about to be replaced', async () => {
    await mirror({ sdb: 'in_sync' })
    await startedFrom('sda')
    expect(ownEsp()).toBe('sdb1')
  })
})

import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { ROOT } from './paths.ts'

const SCRIPT = join(ROOT, 'rootfs-overlay/usr/lib/limiquantix/own-disk')
const LOADER = 'sys/firmware/efi/efivars/LoaderDevicePartUUID-4a67b082-0a4c-41cf-b6c7-440b29bb8c4f'
const [OWN, OTHER] = ['0d5e0d5e-1111-2222-3333-444455556666', 'f0e1f0e1-1111-2222-3333-444455556666']

let dir: string
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'own-'))
  // Reads the ids of a disk's partitions from a file with its name; udevadm finds the existing ones, and mdadm knows
  // these arrays.
  await put('bin/partx', '#!/bin/sh\nfor disk; do :; done\ncat "$disk"\n', 0o755)
  await put('bin/udevadm', '#!/bin/sh\nfor path; do :; done\n[ -e "$path" ]\n', 0o755)
  await put('bin/mdadm', '#!/bin/sh\ncat "$DEV_DIR/arrays"\n', 0o755)
  await put('cmdline', 'quiet\n')
  await put(LOADER, `\x06\0\0\0${[...'E5B0-A\0'].map(letter => `${letter}\0`).join('')}`)
  await put('dev/sda', 'e5b0-a\n4a1f-a\n')
  await put('dev/sdb', 'e5b0-b\n4a1f-b\n')
  for (const disk of ['sda', 'sdb'])
    await put(`sys/class/block/${disk}2/uevent`, 'DEVTYPE=partition\nPARTNAME=mirror\n')
})
afterEach(async () => await rm(dir, { recursive: true }))

async function put(path: string, text: string, mode = 0o644) {
  await mkdir(dirname(join(dir, path)), { recursive: true })
  await writeFile(join(dir, path), text, { mode })
}

const run = (...args: string[]) => {
  const places = { DEV_DIR: `${dir}/dev`, SYS_DIR: `${dir}/sys`, RUN_DIR: `${dir}/run`, CMDLINE: `${dir}/cmdline` }
  const env = { PATH: `${dir}/bin:${process.env.PATH}`, ...places }
  return spawnSync('sh', [SCRIPT, ...args], { env, encoding: 'utf8' })
}
const isOwn = (...args: string[]): boolean => run(...args).status === 0
const eventsOf = async (disk: string) => await readFile(join(dir, `sys/class/block/${disk}2/uevent`), 'utf8')

describe('the disks of the running system', () => {
  it('include the disk that was booted from, and no other', () => {
    expect(isOwn('disk', 'sda')).toBe(true)
    expect(isOwn('disk', 'sdb')).toBe(false)
  })

  it('include one of two disks with the same ids, as long as it can be read', async () => {
    await put('dev/sdb', 'e5b0-a\n4a1f-a\n')
    expect([isOwn('disk', 'sdb'), isOwn('disk', 'sda'), isOwn('disk', 'sdb')]).toEqual([true, false, true])
    await rm(join(dir, 'dev/sdb'))
    expect(isOwn('disk', 'sda')).toBe(true)
    // Where nothing can be recorded, the disks are not distinguished.
    await rm(join(dir, 'run'), { recursive: true })
    await put('run', '')
    expect(isOwn('disk', 'sda')).toBe(true)
  })

  it('include the array with a member on that disk; its other member is checked again', async () => {
    expect(isOwn('half', OWN)).toBe(false)
    expect(isOwn('half', OWN, '1')).toBe(true)
    expect(await eventsOf('sdb')).toBe('add\n')
    expect(isOwn('half', OWN)).toBe(true)
    expect(isOwn('half', OTHER)).toBe(false)
    await put('sys/class/block/md126/md/uuid', `${OTHER}\n`)
    await put('sys/class/block/md127/md/uuid', `${OWN}\n`)
    expect([isOwn('disk', 'md126'), isOwn('disk', 'md127')]).toEqual([false, true])
  })

  it('include all disks in a live system, and where no boot loader reports what was booted from', async () => {
    await put('cmdline', 'quiet limiquantix.live\n')
    expect([isOwn('disk', 'sdb'), isOwn('half', OTHER)]).toEqual([true, true])
    await put('cmdline', 'quiet\n')
    await rm(join(dir, LOADER))
    expect([isOwn('disk', 'sdb'), isOwn('half', OTHER)]).toEqual([true, true])
    expect(run('disk', 'sdb').stderr).toBe('')
  })
})

describe('while waiting for the disk that was booted from', () => {
  const array = (uuid: string, name = 'system') => `ARRAY /dev/md/${name} metadata=1.2 UUID=${uuid}\n`
  const ownArray = array('0d5e0d5e:11112222:33334444:55556666')
  /** The boot partition has appeared, on a disk of its own. */
  const appears = () => put('dev/disk/by-partuuid/e5b0-a', '')

  it('it is sufficient on a host without a mirror, whatever is on other disks', async () => {
    await appears()
    await put('sys/class/block/e5b0-a/uevent', 'PARTNAME=esp\n')
    for (const part of ['sda2', 'sdb2']) await put(`sys/class/block/${part}/uevent`, 'PARTNAME=local\n')
    await put('dev/arrays', ownArray)
    expect(isOwn('await')).toBe(true)
    expect(isOwn('half', OWN)).toBe(false)
  })

  it('when its member of the mirror cannot be read, the host boots from the other one', async () => {
    await appears()
    await put('sys/class/block/e5b0-a/uevent', 'PARTNAME=esp\n')
    await put('dev/arrays', ownArray + array('f0e1f0e1:11112222:33334444:55556666', 'backup'))
    expect(isOwn('await')).toBe(true)
    expect(isOwn('half', OWN)).toBe(true)
  })

  it('when it does not appear, the host boots from the only mirror', async () => {
    await put('dev/arrays', ownArray)
    expect(isOwn('await')).toBe(true)
    expect(isOwn('half', OWN)).toBe(true)
  })

  it('two mirrors are never guessed between', async () => {
    await put('dev/arrays', ownArray + array('f0e1f0e1:11112222:33334444:55556666'))
    expect(isOwn('await')).toBe(false)
    expect(existsSync(join(dir, 'run/limiquantix/system-array'))).toBe(false)
  })
})

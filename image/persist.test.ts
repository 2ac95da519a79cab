import { spawnSync } from 'node:child_process'
import { existsSync, globSync, readdirSync } from 'node:fs'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { ROOT } from './paths.ts'

const MARK = 'var/lib/limiquantix/factory-reset'

let root: string
let bin: string

/**
 * Replacements for the real programs: the pool can be created again unless it is `closed`, and `cut` is a power
 * failure. Nothing has to be seeded here.
 */
const FAKES = {
  'mkfs.xfs': '#!/bin/sh\n[ ! -e "$STATE/closed" ] && echo new >"$STATE/pool"\n',
  find: '#!/bin/sh\n[ ! -e "$STATE/cut" ] && PATH=$REAL_PATH exec find "$@"\n',
  'systemd-id128': '#!/bin/sh\necho 0123456789abcdef0123456789abcdef\n',
  udevadm: '#!/bin/sh\n',
  mount: '#!/bin/sh\n',
  cp: '#!/bin/sh\n',
}

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'persist-'))
  bin = join(root, 'bin')
  for (const path of ['bin', 'var/lib/limiquantix', 'var/log', 'usr/lib/limiquantix']) {
    await mkdir(join(root, path), { recursive: true })
  }
  for (const [name, text] of Object.entries(FAKES)) await writeFile(join(bin, name), text, { mode: 0o755 })
  for (const path of ['usr/lib/limiquantix/persist.conf', 'var/lib/limiquantix/state.db', 'var/log/old', 'pool']) {
    await writeFile(join(root, path), '')
  }
})
afterEach(async () => await rm(root, { recursive: true }))

/** A boot, as far as the initrd's script is concerned. Returns whether it completed. */
function boot(): boolean {
  const script = join(ROOT, 'rootfs-overlay/usr/lib/dracut/modules.d/90limiquantix/persist.sh')
  const { PATH = '' } = process.env
  const env = { PATH: `${bin}:${PATH}`, REAL_PATH: PATH, STATE: root, KMSG: join(root, 'kmsg') }
  return spawnSync('sh', [script, root], { env }).status === 0
}
const present = () => ({
  settings: existsSync(join(root, 'var/lib/limiquantix/state.db')) && existsSync(join(root, 'var/log/old')),
  mark: existsSync(join(root, MARK)),
})
const pool = () => readFile(join(root, 'pool'), 'utf8')

describe('a factory reset', () => {
  it.each([
    ['keep', ''],
    ['erase', 'new\n'],
  ])('is done once; disks: %s', async (disks, expected) => {
    await writeFile(join(root, MARK), `${disks}\n`)
    expect(boot()).toBe(true)
    expect(present()).toEqual({ settings: false, mark: false })
    expect(readdirSync(join(root, 'var/lib/limiquantix'))).toEqual([])
    expect(await pool()).toBe(expected)
  })

  it.each([
    ['keep', ['former/0123456789abcdef0123456789abcdef.xml', 'qemu/nvram/1_VARS.fd', 'swtpm/1/tpm2/state']],
    ['erase', []],
  ])('treats the firmware state like the disks, also after a power failure: %s', async (disks, kept) => {
    const own = ['libvirt/qemu/nvram/1_VARS.fd', 'libvirt/swtpm/1/tpm2/state', 'libvirt/qemu/save/web.save']
    for (const path of [...own, 'limiquantix-etc/libvirt/qemu/web.xml'].map(each => join(root, 'var/lib', each))) {
      await mkdir(dirname(path), { recursive: true })
      await writeFile(path, '')
    }
    await writeFile(join(root, MARK), `${disks}\n`)
    await writeFile(join(root, 'cut'), '')
    expect(boot()).toBe(false)
    await rm(join(root, 'cut'))
    expect(boot()).toBe(true)
    expect(globSync('**/{*.*,state}', { cwd: join(root, 'var/lib/libvirt') }).sort()).toEqual(kept)
  })

  it('that cannot erase the disks changes nothing, and is not repeated at a later boot', async () => {
    await writeFile(join(root, MARK), 'erase\n')
    await writeFile(join(root, 'closed'), '')
    expect(boot()).toBe(true)
    expect(await readFile(join(root, 'kmsg'), 'utf8')).toContain('no factory reset')
    await rm(join(root, 'closed'))
    expect(boot()).toBe(true)
    expect(present()).toEqual({ settings: true, mark: false })
    expect(await pool()).toBe('')
  })

  it('that was interrupted is completed, also when the disks cannot be reached any more', async () => {
    await writeFile(join(root, MARK), 'erase\n')
    await writeFile(join(root, 'cut'), '')
    expect(boot()).toBe(false)
    await rm(join(root, 'cut'))
    await writeFile(join(root, 'closed'), '')
    expect(boot()).toBe(true)
    expect(present()).toEqual({ settings: false, mark: false })
  })
})

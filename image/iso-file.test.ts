import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { lstat, mkdir, mkdtemp, readFile, rm, truncate, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { ROOT } from './paths.ts'

const CONSOLES = join(ROOT, 'rootfs-overlay/usr/lib/limiquantix/consoles')
const SCRIPT = join(ROOT, 'rootfs-overlay/usr/lib/dracut/modules.d/90limiquantix/iso-file.sh')
/** Position of the volume name in ISO 9660. */
const LABEL_AT = 32_808
const SIZE = 65 * 1024 ** 2

/**
 * Replacements for the real programs. A mounted file system is a directory with its device's name, and the root appears
 * when the ISO that contains it is attached. Without one, the last call ends the wait.
 */
const FAKES = {
  udevadm: `#!/bin/sh
[ "$1" = wait ] || exit 0
for path; do :; done
echo x >>"$STATE/waits"
[ -e "$path" ] || [ "$(wc -l <"$STATE/waits")" -gt 6 ]
`,
  lsblk: '#!/bin/sh\ncat "$STATE/devices"\n',
  mount: `#!/bin/sh
echo "$*" >>"$STATE/mounts"
for last; do device=\${place:-}; place=$last; done
rm -r "$place" && ln -s "$STATE$device" "$place"
`,
  umount: '#!/bin/sh\nrm "$1" && mkdir "$1"\n',
  losetup: `#!/bin/sh
for file; do :; done
case $1$file in --find*/right.iso) touch "$STATE/root" ;; esac
echo "$1 \${file##*/}" >>"$STATE/loops"
`,
}

let dir: string
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'iso-file-'))
  for (const [name, text] of Object.entries(FAKES)) await put(`bin/${name}`, text, 0o755)
  await put('cmdline', `quiet limiquantix.live systemd.verity_root_data=${dir}/root systemd.verity_root_hash=/dev/x\n`)
  await put('sys/class/tty/ttyS0/type', '4\n')
  for (const console of ['tty1', 'ttyS0']) await put(`dev/${console}`, '')
})
afterEach(async () => await rm(dir, { recursive: true }))

async function put(path: string, text: string | Buffer, mode = 0o644) {
  await mkdir(dirname(join(dir, path)), { recursive: true })
  await writeFile(join(dir, path), text, { mode })
}

async function putIso(path: string, label: string) {
  await put(path, Buffer.from(label.padStart(LABEL_AT + label.length, '\0')))
  await truncate(join(dir, path), SIZE)
}

function environment(): NodeJS.ProcessEnv {
  const places = { SYS_DIR: `${dir}/sys`, DEV_DIR: `${dir}/dev`, RUN_DIR: `${dir}/run`, CMDLINE: `${dir}/cmdline` }
  return { PATH: `${dir}/bin:${process.env.PATH}`, STATE: dir, KILL: 'true', CONSOLES, ...places }
}
const search = (): number | null => spawnSync('sh', [SCRIPT], { env: environment() }).status
const told = async (console: string) => await readFile(join(dir, 'dev', console), 'utf8')
const lines = async (file: string) => (await readFile(join(dir, file), 'utf8')).trim().split('\n')

it('does nothing when the medium itself has the root', async () => {
  await put('root', '')
  expect(search()).toBe(0)
  expect(existsSync(join(dir, 'mounts'))).toBe(false)
})

it('finds the ISO that was booted among the files of a drive, and writes to none', async () => {
  await put('devices', '/dev/sda\n/dev/sda1 ntfs\n/dev/sda2 crypto_LUKS\n/dev/sdb1 exfat\n')
  await mkdir(join(dir, 'dev/sda1'))
  await putIso('dev/sdb1/iso/a debian.iso', 'Debian 13')
  await putIso('dev/sdb1/iso/older.iso', 'LIMIQUANTIX')
  await putIso('dev/sdb1/iso/right.iso', 'LIMIQUANTIX')
  expect(search()).toBe(0)
  const mounts = await lines('mounts')
  expect(mounts).toEqual([
    expect.stringMatching(/^-t ntfs3 -o ro,.*\/dev\/sda1 /),
    expect.stringMatching(/^-t exfat -o ro,.*\/dev\/sdb1 /),
  ])
  expect(await lines('loops')).toContain('--find right.iso')
  expect((await lines('loops')).join()).not.toContain('debian')
  expect(await told('tty1')).toBe('')
})

it('keeps an ISO attached until udev has probed it, however slow its drive is', async () => {
  await put('devices', '/dev/sda1 vfat\n')
  await putIso('dev/sda1/slow.iso', 'LIMIQUANTIX')
  const probe = 'if [ "$1" = settle ] && [ -e "$STATE/loops" ]; then touch "$STATE/root"; fi'
  await put(
    'bin/udevadm',
    FAKES.udevadm.replace('\n', () => `\n${probe}\n`),
    0o755,
  )
  expect(search()).toBe(0)
  expect(await lines('loops')).toEqual(['--find slow.iso'])
})

it('prints on all consoles what to do when there is none', async () => {
  await put('devices', '/dev/sda1 vfat\n')
  await mkdir(join(dir, 'dev/sda1'))
  expect(search()).toBe(0)
  expect(await lines('mounts')).toHaveLength(1)
  for (const console of ['tty1', 'ttyS0']) await expect.poll(() => told(console)).toMatch(/Rufus.*DD Image.*dd if=/s)
})

describe('when a slow medium appears while drives are searched', () => {
  const isMounted = async () => (await lstat(join(dir, 'run/limiquantix/medium'))).isSymbolicLink()
  beforeEach(async () => {
    await put('devices', '/dev/sda1 ext4\n/dev/sdb1 ext4\n')
    for (const device of ['sda1', 'sdb1']) await mkdir(join(dir, 'dev', device))
  })

  it('does not search further drives', async () => {
    await put('bin/find', '#!/bin/sh\ntouch "$STATE/root"\n', 0o755)
    expect(search()).toBe(0)
    expect(await lines('mounts')).toHaveLength(1)
    expect(await isMounted()).toBe(false)
  })

  it('leaves none mounted, since the boot continues and ends the search', async () => {
    await put('bin/find', '#!/bin/sh\ntouch "$STATE/searching"\nexec sleep 60\n', 0o755)
    const script = spawn('sh', [SCRIPT], { env: environment(), detached: true, stdio: 'ignore' })
    await expect.poll(() => existsSync(join(dir, 'searching'))).toBe(true)
    expect(await isMounted()).toBe(true)
    // As systemd does it: to all of its processes.
    process.kill(-(script.pid ?? Number.NaN), 'SIGTERM')
    expect(await once(script, 'exit')).toEqual([0, null])
    expect(await isMounted()).toBe(false)
  })
})

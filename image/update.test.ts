import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { parseStatus } from '../mgmt/src/system/systemd/update-unit.ts'
import { kernelImage } from '../mgmt/src/testing/update-bundle.ts'
import { ROOT } from './paths.ts'

/** The running version, and an earlier release: its name is the beginning of the other's. */
const [RUNNING, OTHER] = ['0.1.0.462.abc', '0.1.0']
const PLACES = ['EFI/systemd/systemd-bootx64.efi', 'EFI/BOOT/BOOTX64.EFI'] as const
const SIGNED = 'usr/lib/systemd/boot/efi/systemd-bootx64.efi.signed'

/**
 * Replacements for the programs of a host that was started by the boot loader. `refusing` is a firmware that accepts no
 * variables.
 */
const FAKES = {
  'usr/lib/limiquantix/esp': `md= efivars=$DIR/efivars vendor=systemd
mount_esp() { esp=$DIR/efi; }
durable() { sync -f "$1"; }
variable() { cat "$DIR/$1" "$efivars/$1-$vendor" 2>/dev/null || :; }
`,
  'usr/lib/os-release': `IMAGE_VERSION=${RUNNING}\n`,
  'bin/bootctl': `#!/bin/sh
flock --nonblock "$DIR/run/limiquantix/esp.lock" true && echo 'somebody else could change the ESP now' >&2
[ ! -e "$DIR/refusing" ] || exit 1
case $3 in
set-default) variable=LoaderEntryDefault ;;
set-oneshot) variable=LoaderEntryOneShot ;;
esac
if [ -n "$4" ]; then echo "$4" >"$DIR/$variable"; else rm -f "$DIR/$variable"; fi
`,
  'bin/chattr': '#!/bin/sh\n',
  'proc/cmdline': 'quiet\n',
}

/**
 * A disk with two slots, and the programs that write to it: of systemd-sysupdate, that it names the kernel as its
 * transfer file specifies.
 */
const DISK = {
  'proc/cmdline': `quiet roothash=${'ab'.repeat(32)}\n`,
  'usr/lib/sysupdate.d/30-kernel.transfer': readFileSync(
    join(ROOT, 'rootfs-overlay/usr/lib/sysupdate.d/30-kernel.transfer'),
    'utf8',
  ),
  'bin/lsblk': `#!/bin/sh
case $* in
*PKNAME*) echo vda ;;
*) echo '2 4f68bce3-e8cd-4db1-96e7-fbcaf984b709 abababab-abab-abab-abab-abababababab
4 4f68bce3-e8cd-4db1-96e7-fbcaf984b709 00000000-0000-0000-0000-000000000000' ;;
esac
`,
  'bin/sfdisk': '#!/bin/sh\n',
  'bin/blockdev': '#!/bin/sh\n',
  'usr/lib/systemd/systemd-sysupdate': `#!/bin/sh
[ ! -e "$DIR/merged" ] || exit 1
for version in "$@"; do :; done
for transfer in "$DIR"/run/sysupdate.d/30-kernel.transfer "$DIR"/usr/lib/sysupdate.d/30-kernel.transfer; do
  [ ! -e "$transfer" ] || break
done
count=$(sed -n 's/^TriesLeft=//p' "$transfer")
cp "$DIR/var/lib/limiquantix/update/staged/limiquantix_$version.efi" \
  "$DIR/efi/EFI/Linux/limiquantix_$version+$count-0.efi"
`,
}

let dir: string
const write = (path: string, text: string | Buffer) => {
  mkdirSync(join(dir, path, '..'), { recursive: true })
  writeFileSync(join(dir, path), text, { mode: 0o755 })
}
const read = (path: string) => (existsSync(join(dir, path)) ? readFileSync(join(dir, path), 'utf8').trim() : undefined)
const kernel = (name: string) => write(`efi/EFI/Linux/limiquantix_${name}.efi`, `kernel ${name}`)
const kernels = () => readdirSync(join(dir, 'efi/EFI/Linux')).sort()
const bootLoader = (systemd: string, signer: string) => `#### LoaderInfo: systemd-boot ${systemd} ####${signer}`

/** The boot loader counts this boot. */
const count = () => write('efivars/LoaderBootCountPath-systemd', '')

/** A script of the image, with its paths below the test's directory. */
function script(name: string): string {
  const text = readFileSync(join(ROOT, 'rootfs-overlay/usr/lib/limiquantix', name), 'utf8')
  return text.replace(/(?<=[\s'=<>])\/(?=(usr|run|efi|proc|var)\/)/g, `${dir}/`)
}

/** Runs the script as its unit does. */
function update(verb: string) {
  write('usr/lib/limiquantix/loaders', script('loaders'))
  const env = { DIR: dir, PATH: `${join(dir, 'bin')}:${process.env.PATH}` }
  return spawnSync('sh', ['-c', script('update'), 'update', verb], { env, encoding: 'utf8' })
}

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'update-'))
  for (const [path, text] of Object.entries(FAKES)) write(path, text)
  mkdirSync(join(dir, 'run/limiquantix/update'), { recursive: true })
  write(SIGNED, bootLoader('257.13-1', 'us'))
  for (const place of PLACES) write(`efi/${place}`, bootLoader('257.13-1', 'us'))
})
afterEach(async () => await rm(dir, { recursive: true }))

it.each([
  ['level 1, which states none', kernelImage(OTHER, 1), 1],
  ['a later level', kernelImage(OTHER, 12), 12],
  ['a truncated image', kernelImage(OTHER, 2).subarray(0, 0x60), undefined],
  ['an image without an os-release', 'damaged', undefined],
])('the status has the feature level of the other slot: %s', (_, image, level) => {
  kernel(RUNNING)
  write(`efi/EFI/Linux/limiquantix_${OTHER}.efi`, image)
  const { status, stdout } = update('status')
  expect(status).toBe(0)
  expect(parseStatus(stdout).files).toHaveLength(2)
  expect(parseStatus(stdout).files).toContainEqual({ name: `limiquantix_${OTHER}.efi`, level })
})

describe('an installation', () => {
  it('is refused while the running version is unconfirmed: it would overwrite the one for a rollback', () => {
    count()
    kernel(`${RUNNING}+2-1`)
    kernel(OTHER)
    write('var/lib/limiquantix/update/staged/limiquantix_9.9.efi', 'new')
    expect(update('install')).toMatchObject({ status: 1, stderr: `version ${RUNNING} is on trial\n` })
    expect(kernels()).toEqual([`limiquantix_${RUNNING}+2-1.efi`, `limiquantix_${OTHER}.efi`])
  })

  it('is possible where the boot loader cannot count: then no version is ever unconfirmed', () => {
    for (const [path, text] of Object.entries(DISK)) write(path, text)
    kernel(`${RUNNING}+3-0`)
    write('var/lib/limiquantix/update/staged/limiquantix_9.9.efi', 'new')
    expect(update('status').stdout).toContain(`kernel limiquantix_${RUNNING}.efi\n`)
    expect(update('install')).toMatchObject({ status: 0, stderr: '' })
    expect(kernels()).toEqual([`limiquantix_${RUNNING}.efi`, 'limiquantix_9.9+3-0.efi'])
    // The running version is confirmed only now, but the new one still boots.
    expect(update('bless')).toMatchObject({ status: 0, stderr: '' })
    expect(read('LoaderEntryDefault')).toBeUndefined()
  })

  it('unmounts a merged extension first, because it hides the disk from systemd-sysupdate', () => {
    for (const [path, text] of Object.entries(DISK)) write(path, text)
    write('merged', '')
    write('bin/mountpoint', '#!/bin/sh\n[ -e "$DIR/merged" ]\n')
    write('bin/umount', '#!/bin/sh\n[ "$2" = "$DIR/usr/" ] && rm "$DIR/merged"\n')
    kernel(RUNNING)
    write('var/lib/limiquantix/update/staged/limiquantix_9.9.efi', 'new')
    expect(update('install')).toMatchObject({ status: 0, stderr: '' })
    expect(kernels()).toContain('limiquantix_9.9+3-0.efi')
  })

  it.each([
    ['a newer one has three starts, and the boot loader takes it automatically', '9.9', '+3-0', undefined],
    ['an older one is chosen for its only start', '0.0.9', '+1-0', 'limiquantix_0.0.9.efi'],
  ])('%s', (_, version, count, chosen) => {
    for (const [path, text] of Object.entries(DISK)) write(path, text)
    kernel(RUNNING)
    kernel(OTHER)
    write('LoaderEntryDefault', `limiquantix_${RUNNING}.efi`)
    write('LoaderEntryOneShot', `limiquantix_${OTHER}.efi`)
    write(`var/lib/limiquantix/update/staged/limiquantix_${version}.efi`, 'new')
    // The settings that the installation of an older version left behind only apply to that one.
    write('run/sysupdate.d/30-kernel.transfer', 'TriesLeft=1\n')
    expect(update('install')).toMatchObject({ status: 0, stderr: '' })
    expect(kernels()).toEqual([`limiquantix_${version}${count}.efi`, `limiquantix_${RUNNING}.efi`].sort())
    expect([read('LoaderEntryOneShot'), read('LoaderEntryDefault')]).toEqual([chosen, undefined])
    expect(read('var/lib/limiquantix/update/installed')).toMatch(new RegExp(`  limiquantix_${version}.efi$`))
    expect(existsSync(join(dir, 'var/lib/limiquantix/update/staged'))).toBe(false)
  })
})

describe('switching to the other version', () => {
  it.each([
    ['ran well before', ''],
    ['is new', '+3-0'],
    ['failed', '+0-1'],
  ])('gives one that %s one start, which is counted', (_, count) => {
    kernel(RUNNING)
    kernel(`${OTHER}${count}`)
    write('LoaderEntryDefault', `limiquantix_${OTHER}.efi`)
    expect(update('previous')).toMatchObject({ status: 0, stderr: '' })
    expect(kernels()).toEqual([`limiquantix_${OTHER}+1.efi`, `limiquantix_${RUNNING}.efi`])
    expect(read(`efi/EFI/Linux/limiquantix_${OTHER}+1.efi`)).toBe(`kernel ${OTHER}${count}`)
    expect([read('LoaderEntryOneShot'), read('LoaderEntryDefault')]).toEqual([`limiquantix_${OTHER}.efi`, undefined])
    expect(update('status').stdout.split('\n')).toEqual([
      ...[`running ${RUNNING}`, `kernel limiquantix_${OTHER}+1.efi`, `kernel limiquantix_${RUNNING}.efi`],
      ...[`chosen limiquantix_${OTHER}.efi`, 'chosen ', 'chosen ', ''],
    ])
  })

  it('from an unconfirmed one is permanent, until that one is confirmed after all and available for a rollback', () => {
    count()
    kernel(`${RUNNING}+2-1`)
    kernel(OTHER)
    expect(update('previous')).toMatchObject({ status: 0, stderr: '' })
    expect(kernels()).toEqual([`limiquantix_${RUNNING}+2-1.efi`, `limiquantix_${OTHER}.efi`].sort())
    expect([read('LoaderEntryOneShot'), read('LoaderEntryDefault')]).toEqual([undefined, `limiquantix_${OTHER}.efi`])
    expect(update('bless')).toMatchObject({ status: 0, stderr: '' })
    expect(kernels()).toEqual([`limiquantix_${OTHER}+1.efi`, `limiquantix_${RUNNING}.efi`])
    expect([read('LoaderEntryOneShot'), read('LoaderEntryDefault')]).toEqual([`limiquantix_${OTHER}.efi`, undefined])
  })

  it('continues after a power failure', () => {
    kernel(RUNNING)
    kernel(OTHER)
    write(`efi/EFI/Linux/limiquantix_${OTHER}+1.efi`, 'half a')
    expect(update('previous').status).toBe(0)
    expect(kernels()).toEqual([`limiquantix_${OTHER}+1.efi`, `limiquantix_${RUNNING}.efi`])
    expect(read(`efi/EFI/Linux/limiquantix_${OTHER}+1.efi`)).toBe(`kernel ${OTHER}`)
  })

  it('is refused when there is none, or when the firmware would not store it', () => {
    kernel(RUNNING)
    expect(update('previous')).toMatchObject({ status: 1, stderr: 'there is no other version\n' })
    kernel(OTHER)
    write('refusing', '')
    expect(update('previous').status).not.toBe(0)
  })
})

describe('a version that was selected in the boot menu, for every boot', () => {
  const PREFERRED = 'efivars/LoaderEntryPreferred-systemd'
  const chosen = () => update('status').stdout.match(/(?<=^chosen ).*$/gm)
  beforeEach(() => {
    kernel(RUNNING)
    write(PREFERRED, `limiquantix_${OTHER}.efi`)
    write('LoaderEntryDefault', `limiquantix_${RUNNING}.efi`)
  })

  it('comes before the one that was confirmed last, unless it has no boot attempts left', () => {
    kernel(OTHER)
    expect(chosen()).toEqual(['', `limiquantix_${OTHER}.efi`, `limiquantix_${RUNNING}.efi`])
    rmSync(join(dir, `efi/EFI/Linux/limiquantix_${OTHER}.efi`))
    kernel(`${OTHER}+0-1`)
    expect(chosen()).toEqual(['', '', `limiquantix_${RUNNING}.efi`])
  })

  it('is replaced by an update', () => {
    for (const [path, text] of Object.entries(DISK)) write(path, text)
    kernel(OTHER)
    write('var/lib/limiquantix/update/staged/limiquantix_9.9.efi', 'new')
    expect(update('install')).toMatchObject({ status: 0, stderr: '' })
    expect([read(PREFERRED), read('LoaderEntryDefault')]).toEqual([undefined, undefined])
  })

  it('is replaced by the other one on request', () => {
    kernel(OTHER)
    write(PREFERRED, `limiquantix_${RUNNING}.efi`)
    expect(update('previous')).toMatchObject({ status: 0, stderr: '' })
    expect(chosen()).toEqual([`limiquantix_${OTHER}.efi`, '', ''])
  })

  it('boots once the running, unconfirmed version is confirmed and available for a rollback', () => {
    count()
    rmSync(join(dir, `efi/EFI/Linux/limiquantix_${RUNNING}.efi`))
    kernel(`${RUNNING}+2-1`)
    kernel(OTHER)
    expect(update('bless')).toMatchObject({ status: 0, stderr: '' })
    expect(kernels()).toEqual([`limiquantix_${OTHER}+1.efi`, `limiquantix_${RUNNING}.efi`])
    expect(chosen()).toEqual([`limiquantix_${OTHER}.efi`, '', ''])
  })
})

describe('the kernel of an unconfirmed version', () => {
  const DAMAGED = 'its kernel is damaged on the disk'
  const installed = (name: string, text: string) =>
    write(
      'var/lib/limiquantix/update/installed',
      `${createHash('sha256').update(text).digest('hex')}  limiquantix_${name}.efi\n`,
    )

  it.each([
    ['as it was installed', RUNNING, `kernel ${RUNNING}+2-1`, 0],
    ['with a flipped bit', RUNNING, `kernel ${RUNNING}+2-0`, 1],
    ['when another was installed last', OTHER, 'another', 0],
  ])('%s', (_, name, text, status) => {
    count()
    kernel(`${RUNNING}+2-1`)
    installed(name, text)
    expect(update('verify')).toMatchObject({ status, stderr: status === 0 ? '' : `${DAMAGED}\n` })
    expect(read('run/limiquantix/problem')).toBe(status === 0 ? undefined : DAMAGED)
  })

  it('is not checked when it was confirmed before', () => {
    kernel(RUNNING)
    installed(RUNNING, 'another')
    expect(update('verify')).toMatchObject({ status: 0, stderr: '' })
  })

  it('has no checksum where the host was installed with it, or after a power failure', () => {
    count()
    kernel(`${RUNNING}+2-1`)
    expect(update('verify')).toMatchObject({ status: 0, stderr: '' })
    write('var/lib/limiquantix/update/installed', '')
    expect(update('verify')).toMatchObject({ status: 0, stderr: '' })
  })
})

describe('a confirmed version', () => {
  beforeEach(() => {
    count()
    kernel(`${RUNNING}+0-1`)
    kernel('9.9')
  })

  it('boots from now on, although the other one is newer', () => {
    expect(update('bless')).toMatchObject({ status: 0, stderr: '' })
    expect(kernels()).toEqual([`limiquantix_${RUNNING}.efi`, 'limiquantix_9.9.efi'])
    expect(read('LoaderEntryDefault')).toBe(`limiquantix_${RUNNING}.efi`)
  })

  it('boots from now on, too, where the boot loader does not count attempts; it is requested once', () => {
    rmSync(join(dir, 'efivars'), { recursive: true })
    expect(update('uncounted')).toMatchObject({ status: 0, stderr: '' })
    expect(update('bless')).toMatchObject({ status: 0, stderr: '' })
    expect(read('LoaderEntryDefault')).toBe(`limiquantix_${RUNNING}.efi`)
    expect(update('uncounted')).toMatchObject({ status: 1, stderr: '' })
  })

  it('is confirmed although the firmware stores nothing', () => {
    write('refusing', '')
    expect(update('bless')).toMatchObject({ status: 0, stderr: expect.stringContaining('newest version') })
    expect(kernels()).toContain(`limiquantix_${RUNNING}.efi`)
  })

  it.each([
    ['an older one', 'ours', '257.9-1', 'us'],
    ['one that others signed', 'ours', '257.13-1', 'them'],
    ['a newer one', 'as it was', '258-1', 'them'],
  ])('finds %s as boot loader, which then is %s', (_, then, systemd, signer) => {
    const before = bootLoader(systemd, signer)
    write(`efi/${PLACES[1]}`, before)
    expect(update('bless')).toMatchObject({ status: 0, stderr: '' })
    expect(read(`efi/${PLACES[0]}`)).toBe(read(SIGNED))
    expect(read(`efi/${PLACES[1]}`)).toBe(then === 'ours' ? read(SIGNED) : before)
    expect(readdirSync(join(dir, 'efi/EFI/BOOT'))).toEqual(['BOOTX64.EFI'])
  })
})

describe('before the firmware only trusts our keys', () => {
  it('the boot loader is replaced by the one that we signed', () => {
    for (const place of PLACES) write(`efi/${place}`, bootLoader('258-1', 'them'))
    expect(update('loader')).toMatchObject({ status: 0, stderr: '' })
    expect(PLACES.map(place => read(`efi/${place}`))).toEqual([read(SIGNED), read(SIGNED)])
  })

  it('it fails when one cannot be replaced', async () => {
    await rm(join(dir, 'efi/EFI/BOOT'), { recursive: true })
    expect(update('loader').status).not.toBe(0)
  })

  it('a medium is not changed', () => {
    write('proc/cmdline', 'quiet limiquantix.live systemd.verity_root_data=/dev/x\n')
    write(`efi/${PLACES[0]}`, bootLoader('257.13-1', 'them'))
    expect(update('loader').status).toBe(0)
    expect(read(`efi/${PLACES[0]}`)).toContain('them')
  })
})

describe('a disk that boots through shim', () => {
  const onEsp = (...paths: string[]) => paths.map(path => read(`efi/EFI/${path}`))
  const firstStages = () => onEsp('limiquantix/boot.efi', 'BOOT/BOOTX64.EFI')
  const secondStages = () => onEsp('limiquantix/grubx64.efi', 'BOOT/grubx64.efi')

  beforeEach(() => {
    for (const file of ['shim/shimx64.efi.signed', 'shim/mmx64.efi.signed', 'limiquantix/secure-boot.cer'])
      write(`usr/lib/${file}`, 'as installed')
    expect(spawnSync('sh', ['-c', script('shim'), 'shim', 'install', join(dir, 'efi')]).status).toBe(0)
    write('usr/lib/shim/shimx64.efi.signed', 'newer')
    write(SIGNED, bootLoader('262-1', 'us'))
    count()
    kernel(`${RUNNING}+2-1`)
  })

  it.each([
    ['an update', 'as installed'],
    ['a version without shim has overwritten the default path', bootLoader('257.13-1', 'us')],
  ])('has its own shim and the new boot loader after %s', (_, atDefaultPath) => {
    write('efi/EFI/BOOT/BOOTX64.EFI', atDefaultPath)
    expect(update('bless')).toMatchObject({ status: 0, stderr: '' })
    expect(firstStages()).toEqual(['as installed', 'as installed'])
    expect(secondStages()).toEqual([read(SIGNED), read(SIGNED)])
  })

  it('boots directly once the firmware trusts only our keys, also after the next update', () => {
    for (const verb of ['loader', 'bless']) {
      write(SIGNED, bootLoader('262-1', verb))
      expect(update(verb)).toMatchObject({ status: 0, stderr: '' })
      expect(firstStages()).toEqual([read(SIGNED), read(SIGNED)])
      expect(secondStages()).toEqual([undefined, undefined])
    }
  })
})

/**
 * `make iso`: a file that boots under UEFI as a CD and as a USB drive. It contains the root and verity partitions of
 * the built image, the system extension appended to the root partition (adr/0035), and its own small boot
 * partition with a kernel command line add-on for the live system (adr/0012).
 */
import { createHash } from 'node:crypto'
import { mkdir, mkdtemp, readFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { writeAddon } from './addon.ts'
import { buildLock } from './build-lock.ts'
import { appendTo, type Partition, partitionsOf, SECTOR, sha256, TYPES, wholeFile } from './disk-image.ts'
import { ensureExtension } from './extensions.ts'
import { IMAGE, IMAGE_MOK, IMAGE_MOK_MANAGER, IMAGE_SHIM, IMAGE_UKI, ROOT } from './paths.ts'
import { program } from './qemu/program.ts'

/** Volume id by which the initrd recognises the CD (65-limiquantix-medium.rules). */
const VOLUME = 'LIMIQUANTIX'
/** shim's key manager lists the boot partition by this name. */
const ESP_LABEL = 'LQX-BOOT'
const MIB = 1024 ** 2
/** SourceDateEpoch of the image, from which xorriso and mtools take their dates. */
const DATE = '1767225600'
const BUILD_MS = 600_000

/**
 * Partition UUID on the ISO. The image's own UUID is derived from the root hash, so an installed disk with the same
 * version has it too, and they could be confused.
 */
export function mediumUuid(imageUuid: string): string {
  const hex = createHash('sha256').update(`limiquantix medium ${imageUuid}`).digest('hex')
  // Version 8: custom format (RFC 9562).
  return [hex.slice(0, 8), hex.slice(8, 12), `8${hex.slice(13, 16)}`, `8${hex.slice(17, 20)}`, hex.slice(20, 32)].join(
    '-',
  )
}

/** Kernel command line that the medium's boot partition adds. */
export function liveCommandLine(uuids: { root: string; verity: string }): string {
  return [
    'limiquantix.live',
    `systemd.verity_root_data=/dev/disk/by-partuuid/${uuids.root}`,
    `systemd.verity_root_hash=/dev/disk/by-partuuid/${uuids.verity}`,
  ].join(' ')
}

const KERNEL = '/EFI/limiquantix/limiquantix.efi'
/**
 * The same file by its short FAT name. The kernel takes add-ons from a folder that is named after the path that started it,
 * so this entry gets its own signed arguments without a second copy of the kernel (adr/0131).
 */
const SAFE_KERNEL = '/EFI/limiquantix/LIMIQU~1.EFI'
const SAFE_ARGUMENTS = 'nomodeset intel_iommu=off amd_iommu=off pcie_aspm=off loglevel=7 systemd.show_status=yes'
/** Not in /EFI/Linux, where systemd-boot would list the kernel again. Entries have no options, see KERNEL. */
const entry = (title: string, order: number, kernel = KERNEL) => `title ${title}\nsort-key ${order}\nefi ${kernel}\n`

/** Text files of the boot partition. limiquantix-live reads the selected entry from its file name. */
export const MENU: Readonly<Record<string, string>> = {
  '/loader/loader.conf': 'timeout 10\ndefault install.conf\neditor no\nauto-entries no\nauto-firmware no\n',
  '/loader/entries/install.conf': entry('Install', 1),
  '/loader/entries/live.conf': entry('Try without installing', 2),
  '/loader/entries/rescue.conf': entry('Rescue: a root shell on this console', 3),
  '/loader/entries/safe.conf': entry('Install with safe settings', 4, SAFE_KERNEL),
}

/** Size of a FAT32 file system for files of these sizes, in whole MiB. */
export function espBytes(files: readonly number[]): number {
  const content = files.reduce((sum, bytes) => sum + Math.ceil(bytes / SECTOR) * SECTOR, 0)
  return Math.max(40, Math.ceil((content * 1.01) / MIB) + 2) * MIB
}

export interface IsoParts {
  output: string
  image: string
  esp: string
  /** Directory with the files that are visible on the CD, including `BIOS`. */
  tree: string
  /** File with the root file system and the data after it. */
  root: string
  verity: Partition
}

/** Started by machines in BIOS mode: by this name from a CD, as boot sector from a USB drive. */
const BIOS = 'BIOS.BIN'
const BIOS_SOURCE = join(ROOT, 'image/bios-notice.S')
/** Offset of the partition table in a boot sector. */
const BOOT_CODE_MAX = 440

async function writeBiosNotice(path: string, dir: string): Promise<void> {
  const object = join(dir, 'notice.o')
  await program('as', ['--32', '-o', object, BIOS_SOURCE])
  await program('objcopy', ['--output-target=binary', '--only-section=.text', object, path])
  const { size } = await stat(path)
  if (size > BOOT_CODE_MAX) throw new Error(`${BIOS_SOURCE} makes ${size} bytes, at most ${BOOT_CODE_MAX} fit`)
}

/** xorriso's arguments. The hashes are read directly from the image. */
export function xorrisoArguments(parts: IsoParts): string[] {
  const within = ({ start, size }: Partition) => `--interval:local_fs:${start}d-${start + size - 1}d::${parts.image}`
  return [
    ...['-as', 'mkisofs', '-quiet', '-r', '-V', VOLUME, '-o', parts.output],
    ...['--set_all_file_dates', `=${DATE}`],
    ...['-G', join(parts.tree, BIOS), '-b', BIOS, '-no-emul-boot', '-boot-load-size', '4', '-eltorito-alt-boot'],
    ...['-partition_offset', '16', '-appended_part_as_gpt'],
    ...['-append_partition', '2', TYPES.esp, parts.esp],
    ...['-append_partition', '3', TYPES.root, parts.root],
    ...['-append_partition', '4', TYPES.verity, within(parts.verity)],
    ...['-e', '--interval:appended_partition_2:all::', '-no-emul-boot'],
    parts.tree,
  ]
}

/** `make iso SHIM=no` is for firmware that trusts only our key, and so refuses shim (adr/0130). */
function wantsShim(): boolean {
  const value = process.env.SHIM || 'yes'
  if (value !== 'yes' && value !== 'no') throw new Error(`SHIM must be yes or no, not "${value}"`)
  return value === 'yes'
}

/** shim looks for the boot loader and its key manager under these names. */
const behindShim = (loader: string) => ({
  '/EFI/BOOT/BOOTX64.EFI': IMAGE_SHIM,
  '/EFI/BOOT/grubx64.efi': loader,
  '/EFI/BOOT/mmx64.efi': IMAGE_MOK_MANAGER,
  '/LimiQuantix.cer': IMAGE_MOK,
})

/** The folders that contain a path, outermost first. */
const foldersOf = (path: string): string[] =>
  dirname(path) === '/' ? [] : [...foldersOf(dirname(path)), dirname(path)]

/** Writes the boot partition: the image's boot loader and kernel, the menu, and the add-ons. */
async function writeEsp(
  path: string,
  dir: string,
  espStart: number,
  commandLine: string,
  shim: boolean,
): Promise<void> {
  const loader = join(dir, 'BOOTX64.EFI')
  const addon = join(dir, 'live.addon.efi')
  await program('mcopy', ['-i', `${IMAGE}@@${espStart * SECTOR}`, '::/EFI/BOOT/BOOTX64.EFI', loader])
  await writeAddon(addon, commandLine)
  const safeAddon = join(dir, 'safe.addon.efi')
  await writeAddon(safeAddon, SAFE_ARGUMENTS)
  const files: Record<string, string> = {
    ...(shim ? behindShim(loader) : { '/EFI/BOOT/BOOTX64.EFI': loader }),
    [KERNEL]: IMAGE_UKI,
    '/loader/addons/live.addon.efi': addon,
    [`${SAFE_KERNEL}.extra.d/safe.addon.efi`]: safeAddon,
  }
  for (const [target, text] of Object.entries(MENU)) {
    files[target] = join(dir, target.replaceAll('/', '_'))
    await writeFile(files[target], text)
  }
  const sizes = await Promise.all(Object.values(files).map(async file => (await stat(file)).size))
  const sectors = String(espBytes(sizes) / SECTOR)
  await program('mformat', [
    '-i',
    path,
    '-C',
    '-F',
    '-T',
    sectors,
    '-h',
    '255',
    '-s',
    '63',
    '-N',
    '4c515801',
    '-v',
    ESP_LABEL,
    '::',
  ])
  const folders = [...new Set(Object.keys(files).flatMap(foldersOf))]
  await program('mmd', ['-i', path, ...folders.map(folder => `::${folder}`)])
  for (const [target, file] of Object.entries(files)) await program('mcopy', ['-i', path, file, `::${target}`])
  // Fails if mtools has chosen another short name.
  await program('mdir', ['-i', path, `::${SAFE_KERNEL}`])
}

const README = `LimiQuantix

This medium boots in UEFI mode, as a CD or USB drive. "Install" shows a plan
before it writes to a disk; the other entries run in memory and write to none.

With factory Secure Boot keys, the first boot shows "Verification failed". Choose OK, press a key,
and choose "Enroll key from disk", ${ESP_LABEL}, LimiQuantix.cer, Continue, Yes, Reboot.
The ISO whose name ends in "no-shim" is for firmware that has only this system's keys.

LimiQuantix is free software under the Apache License 2.0, and includes programs
under the GNU GPL and other licences. Their notices, and the offer of their source
code, are in the web UI under Help, "Licences and source code", and in
/usr/share/doc of the system.
`

/** The version for all build outputs. */
export async function projectVersion(): Promise<string> {
  return (JSON.parse(await readFile(join(ROOT, 'package.json'), 'utf8')) as { version: string }).version
}

/** Path of the ISO for the current version. */
async function isoPath(shim: boolean): Promise<string> {
  return join(ROOT, `build/limiquantix-${await projectVersion()}${shim ? '' : '-no-shim'}.iso`)
}

async function writeIso(output: string, extension: string, shim: boolean): Promise<void> {
  const dir = await mkdtemp(join(ROOT, 'build/iso-'))
  try {
    const { esp, root, verity } = partitionsOf(await program('sfdisk', ['--json', IMAGE]))
    const uuids = { root: mediumUuid(root.uuid), verity: mediumUuid(verity.uuid) }
    const espFile = join(dir, 'esp.fat')
    await writeEsp(espFile, dir, esp.start, liveCommandLine(uuids), shim)
    const tree = join(dir, 'tree')
    await mkdir(tree)
    await writeFile(join(tree, 'README.TXT'), README)
    await writeBiosNotice(join(tree, BIOS), dir)
    const rootFile = join(dir, 'root')
    await appendTo(rootFile, [
      { path: IMAGE, start: root.start * SECTOR, bytes: root.size * SECTOR },
      await wholeFile(extension),
    ])
    const iso = join(dir, 'iso')
    await program(
      'xorriso',
      xorrisoArguments({ output: iso, image: IMAGE, esp: espFile, tree, root: rootFile, verity }),
      BUILD_MS,
    )
    // xorriso cannot set them.
    await program('sfdisk', ['--quiet', '--part-uuid', iso, '3', uuids.root])
    await program('sfdisk', ['--quiet', '--part-uuid', iso, '4', uuids.verity])
    await writeFile(`${output}.sha256`, `${await sha256(iso)}  ${basename(output)}\n`)
    await rename(iso, output)
  } finally {
    await rm(dir, { recursive: true, force: true })
  }
}

/** Builds image, extension and ISO if they are out of date. Returns the ISO's path. */
export async function ensureIso({ shim = true } = {}): Promise<string> {
  const extension = await ensureExtension()
  await using _ = await buildLock('iso')
  const output = await isoPath(shim)
  const changed = async (path: string) => (await stat(path).catch(() => undefined))?.mtimeMs ?? 0
  const made = await changed(output)
  const sources = [IMAGE, extension, BIOS_SOURCE, fileURLToPath(import.meta.url)]
  if ((await Promise.all(sources.map(changed))).every(since => made > since)) {
    console.log('==> the ISO is up to date')
    return output
  }
  console.log('==> building the ISO')
  process.env.SOURCE_DATE_EPOCH = DATE
  await writeIso(output, extension, shim)
  console.log(`==> ISO: ${Math.round((await stat(output)).size / MIB)} MiB in ${output}`)
  return output
}

if (import.meta.main) {
  try {
    await ensureIso({ shim: wantsShim() })
  } catch (error) {
    console.error(`limiquantix: ${error instanceof Error ? error.message : String(error)}`)
    process.exitCode = 1
  }
}

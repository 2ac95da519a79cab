import { execFileSync } from 'node:child_process'
import { mkdirSync, renameSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { GUESTS } from '../../lib/paths.ts'

export const LOADER_RUNS = 'LQX-LOADER-RUNS'

/** A disk with Debian's signed shim and GRUB only in `\EFI\VENDOR`, and nothing at the default path. */
export function uefiDisk(directory: string, vendor: string): string {
  const [tree, disk] = [join(directory, vendor), join(directory, `${vendor}.raw`)]
  const run = (program: string, args: string[], input = '') => execFileSync(program, args, { input, stdio: 'pipe' })
  mkdirSync(tree)
  run('xorriso', ['-osirrox', 'on', '-indev', GUESTS.signed2023, '-extract', '/', tree])
  renameSync(`${tree}/EFI/BOOT/BOOTX64.EFI`, `${tree}/EFI/BOOT/shimx64.efi`)
  renameSync(`${tree}/EFI/BOOT`, `${tree}/EFI/${vendor}`)
  writeFileSync(disk, '')
  truncateSync(disk, 10 * 2 ** 20)
  run('sfdisk', [disk], 'label: gpt\nstart=1MiB, size=8MiB, type=uefi\n')
  run('mformat', ['-i', `${disk}@@1M`, '-T', '16384', '::'])
  run('mcopy', ['-s', '-i', `${disk}@@1M`, ...['EFI', 'boot', '.disk'].map(name => join(tree, name)), '::'])
  return disk
}

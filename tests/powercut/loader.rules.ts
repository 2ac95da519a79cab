import { compareVersions } from '../../mgmt/src/core/lib/version.rules.ts'

/**
 * The behaviour of systemd-boot for the kernels on the boot partition: names with a number of attempts, and its order
 * (systemd 257, src/boot/boot.c boot_entry_compare; Boot Loader Specification, "Boot counting"). Pure.
 */

export interface BootEntry {
  file: string
  /** As in the kernel's own .osrel: IMAGE_ID or ID, and IMAGE_VERSION. */
  sortKey: string
  version: string
  /** Undefined when its attempts are not counted. */
  triesLeft: number | undefined
  triesDone: number
}

/** Name without the counter, and the counter: `x+3-0.efi`. */
export function countOf(file: string): { id: string; triesLeft: number | undefined; triesDone: number } {
  const [, name, left, done] = /^(.*?)\+(\d+)(?:-(\d+))?\.efi$/i.exec(file) ?? []
  if (name === undefined) return { id: file, triesLeft: undefined, triesDone: 0 }
  return { id: `${name}.efi`, triesLeft: Number(left), triesDone: Number(done ?? 0) }
}

const compareText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)

/** Negative when the loader sorts `a` before `b`; it boots the first entry. */
export function compareEntries(a: BootEntry, b: BootEntry): number {
  const [left, right] = [a.triesLeft ?? -1, b.triesLeft ?? -1]
  return (
    Number(left === 0) - Number(right === 0) ||
    compareText(a.sortKey, b.sortKey) ||
    -compareVersions(a.version, b.version) ||
    -compareVersions(countOf(a.file).id, countOf(b.file).id) ||
    (left < 0 || right < 0 ? 0 : right - left || a.triesDone - b.triesDone)
  )
}

/**
 * The entries in the loader's order. A selection by name takes precedence, and does not matter here: an installation
 * resets it, and the new version is selected once it is confirmed.
 */
export function inOrder<T extends BootEntry>(entries: readonly T[]): T[] {
  return [...entries].sort(compareEntries)
}

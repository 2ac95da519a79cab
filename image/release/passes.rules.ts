import type { Entry } from '../../tests/lib/runner/schedule.ts'

/** Which passes count for a release. Pure. */

/** The emulated files that test installation, boot and updates. */
export const BOOT_GROUP = [
  'appliance',
  'bios',
  'ceph-update',
  'console',
  'copied-iso',
  'damage',
  'encryption',
  'first-server',
  'install',
  'live',
  'live-install',
  'make-run',
  'mirror',
  'mixed-versions',
  'netboot',
  'netboot-host',
  'own-keys',
  'rehearsal',
  'release',
  'second-serial-port',
  'shim-rollback',
  'update',
  'update-usb',
]

export interface History {
  /** Those after the previous release, up to the one to be released. */
  commits: readonly string[]
  isBootChangedSince(commit: string): boolean
}

/** A run of a work tree with changes is recorded with a `+`, and so is of no commit. */
export function unprovenFiles(entries: readonly Entry[], { commits, isBootChangedSince }: History): string[] {
  const isProven = ({ file, last }: Entry) =>
    last?.result === 'passed' &&
    commits.some(commit => commit.startsWith(last.commit)) &&
    !(BOOT_GROUP.includes(file) && isBootChangedSince(last.commit))
  return entries.filter(entry => !isProven(entry)).map(({ file }) => file)
}

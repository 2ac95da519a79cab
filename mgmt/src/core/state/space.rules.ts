import { ApiError } from '../api/errors.ts'

/** When the state partition counts as full, and what users are told. Pure. */

export interface Space {
  capacityBytes: number
  availableBytes: number
}

export interface Shortage {
  percent: number
  /** What takes the most space, the largest first. */
  largest: { name: string; bytes: number }[]
}

const SHORT_PERCENT = 80
/** On a file system that is much larger than the partition of an installed host, a share says little. */
const AMPLE_BYTES = 2 * 1024 ** 3
/** Less than a few commits need. */
export const FULL_BYTES = 256 * 1024

export const FREE_UP = 'Free up disk space'
export const FULL = `The state partition of this host is full. Choose "${FREE_UP}" in its console menu.`

export const usedPercent = ({ capacityBytes, availableBytes }: Space): number =>
  Math.floor(100 * (1 - availableBytes / capacityBytes))

export const isShort = (space: Space): boolean =>
  usedPercent(space) >= SHORT_PERCENT && space.availableBytes < AMPLE_BYTES

/** The error for users when a write has failed on a full disk; undefined for other errors. */
export function diskFullError(cause: unknown): ApiError | undefined {
  const code = cause instanceof Error && 'code' in cause ? cause.code : undefined
  if (code === 'SQLITE_FULL' || code === 'SQLITE_IOERR_SHMSIZE') return new ApiError('no_space', FULL, { cause })
  if (code !== 'ENOSPC') return undefined
  return new ApiError('no_space', 'A disk of this host is full. Its alerts say which one, and what to do.', { cause })
}

/** By their paths below /var. The first match applies. */
const CONSUMERS: readonly (readonly [RegExp, string])[] = [
  [/^log\/|^lib\/limiquantix\/serial\//, 'logs'],
  [/^lib\/ceph\//, 'the Ceph monitor'],
  [/^lib\/libvirt\//, 'firmware and saved state of VMs'],
  [/\.damaged(-wal)?$/, 'damaged files'],
  [/^lib\/limiquantix\/(update|extensions)\//, 'updates and extensions'],
  [/^lib\/limiquantix\/support\//, 'support bundles'],
  [/^lib\/limiquantix\/(etcd\/|cluster\/|state\.db)/, 'the configuration'],
  [/^lib\/limiquantix\/host\.db/, 'tasks and the audit log'],
  [/^lib\/limiquantix\/metrics\.db/, 'metrics'],
]

/** The three largest uses of a directory. Files of no known purpose are named by their path. */
export function largestOf(root: string, files: readonly { path: string; bytes: number }[]): Shortage['largest'] {
  const nameOf = (path: string) =>
    CONSUMERS.find(([pattern]) => pattern.test(path))?.[1] ?? [root, ...path.split('/').slice(0, 3)].join('/')
  return [...Map.groupBy(files, ({ path }) => nameOf(path))]
    .map(([name, own]) => ({ name, bytes: own.reduce((sum, { bytes }) => sum + bytes, 0) }))
    .sort((a, b) => b.bytes - a.bytes)
    .slice(0, 3)
}

export function describeLargest({ largest }: Shortage): string {
  const parts = largest.map(({ name, bytes }) => `${name} (${Math.ceil(bytes / 1024 ** 2)} MiB)`)
  return parts.length === 0 ? '' : `Most space is taken by ${new Intl.ListFormat('en-GB').format(parts)}.`
}

/**
 * How much memory QEMU may use for the tables of a qcow2 file. When they do not fit, a random request of the guest first
 * has to read one from the disk. QEMU only takes that memory as tables are used, and frees it after ten idle minutes.
 */

const MIB = 2 ** 20
/** What QEMU allows each file unless it is told: enough for 256 GiB, or for half of that with subclusters. */
export const DEFAULT_CACHE_BYTES = 32 * MIB
/** For each cluster of 64 KiB, 8 bytes of mapping and 2 of reference count: 160 MiB for each TiB. */
const SHARE = 10 / 65_536
const MAX_BYTES = { file: 1024 * MIB, disk: 4096 * MIB }

export interface CachedFile {
  /** Virtual. */
  sizeBytes: number
  hasSubclusters: boolean
}

/** The cache for one of the `files` of a backing chain. */
export function fileCacheBytes({ sizeBytes, hasSubclusters }: CachedFile, files = 1): number {
  const limit = Math.max(DEFAULT_CACHE_BYTES, Math.min(MAX_BYTES.file, MAX_BYTES.disk / files))
  return Math.ceil(Math.min(sizeBytes * SHARE * (hasSubclusters ? 2 : 1), limit) / MIB) * MIB
}

/** The most that the caches of a disk take, when its backing chain has this many files. */
export const diskCacheBytes = (sizeBytes: number, files = 1): number =>
  fileCacheBytes({ sizeBytes, hasSubclusters: false }, files) +
  (files - 1) * fileCacheBytes({ sizeBytes, hasSubclusters: true }, files)

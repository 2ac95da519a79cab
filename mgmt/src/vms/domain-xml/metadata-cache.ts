import { type El, el, find, put, remove } from '../../core/lib/xml.ts'
import { type CachedFile, DEFAULT_CACHE_BYTES, fileCacheBytes } from '../../model/hardware/metadata-cache.rules.ts'
import type { DiskFile } from '../../storage/storage.port.ts'
import { diskType, sourceElement } from './source.ts'

/**
 * The sizes of qcow2's caches in a definition. They are only for running VMs: libvirt rejects them with raw disks, and an
 * earlier version would leave them in the definition when a merge makes a disk raw.
 */

export type ChainFile = DiskFile & CachedFile

/** Null for a file that needs no more than QEMU's default. `files` is the length of its backing chain. */
export function cacheElement(file: ChainFile | undefined, files = 1): El | null {
  const bytes = file?.format === 'qcow2' ? fileCacheBytes(file, files) : 0
  return bytes > DEFAULT_CACHE_BYTES ? el('metadata_cache', {}, el('max_size', { unit: 'bytes' }, String(bytes))) : null
}

/** The setting of a disk only reaches its top file, so the others have to be listed. libvirt finds those that follow. */
export function setCaches(disk: El, chain: readonly ChainFile[]): El {
  const [top, ...below] = chain.map(file => ({ ...file, cache: cacheElement(file, chain.length) }))
  const driver = find(disk, 'driver')
  if (driver !== undefined && top?.cache) put(driver, top.cache)
  let upper = disk
  for (const { path, format, cache } of below.slice(0, below.findLastIndex(each => each.cache) + 1)) {
    const store = el(
      'backingStore',
      { type: diskType(path) },
      el('format', { type: format }, cache),
      sourceElement(path),
    )
    put(upper, store)
    upper = store
  }
  return disk
}

export function forgetCache(disk: El): void {
  const driver = find(disk, 'driver')
  if (driver !== undefined) remove(driver, child => child.name === 'metadata_cache')
}

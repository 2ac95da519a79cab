import type { z } from 'zod'
import { notFound } from '../core/api/errors.ts'
import type { Core } from '../core/api/ports.ts'
import { type CachedRecords, cachedRecords } from '../core/kinds/cached-records.ts'
import type { StoredRecord } from '../core/kinds/declarations.ts'
import { type KindStore, openKind, type RecordKeeper } from '../core/kinds/kind-store.ts'
import { type BinConfig, binKind } from './bin/bin.kind.ts'
import { imageKind, poolKind, uploadKind, volumeKind } from './storage.kind.ts'

export type StoredPool = StoredRecord<z.infer<typeof poolKind.config>>
export type StoredVolume = StoredRecord<z.infer<typeof volumeKind.config>>
export type StoredImage = StoredRecord<z.infer<typeof imageKind.config>>
export type StoredUpload = StoredRecord<z.infer<typeof uploadKind.config>>

export interface StorageRecords {
  pools: KindStore<z.infer<typeof poolKind.config>>
  /**
   * The caches are for the uses that do not wait; they are empty until they are loaded. `require` does not find a
   * volume in the recycle bin, so no operation can use one.
   */
  volumes: KindStore<z.infer<typeof volumeKind.config>> & CachedRecords<z.infer<typeof volumeKind.config>>
  images: KindStore<z.infer<typeof imageKind.config>> & CachedRecords<z.infer<typeof imageKind.config>>
  uploads: KindStore<z.infer<typeof uploadKind.config>>
  bin: KindStore<BinConfig> & CachedRecords<BinConfig>
}

export function storageRecords(core: RecordKeeper & Pick<Core, 'hostStore'>): StorageRecords {
  const bin = openKind(core, binKind)
  const images = openKind(core, imageKind)
  const volumes = openKind(core, volumeKind)
  return {
    pools: openKind(core, poolKind),
    volumes: {
      ...volumes,
      ...cachedRecords(core, volumeKind, volumes),
      async require(id) {
        const volume = await volumes.require(id)
        if (volume.config.binId !== undefined) throw notFound(volumeKind.noun, id)
        return volume
      },
    },
    bin: { ...bin, ...cachedRecords(core, binKind, bin) },
    images: { ...images, ...cachedRecords(core, imageKind, images) },
    uploads: openKind(core, uploadKind),
  }
}

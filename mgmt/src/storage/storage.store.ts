import type { z } from 'zod'
import type { Core } from '../core/api/ports.ts'
import { type CachedRecords, cachedRecords } from '../core/kinds/cached-records.ts'
import type { StoredRecord } from '../core/kinds/declarations.ts'
import { type KindStore, openKind, type RecordKeeper } from '../core/kinds/kind-store.ts'
import { imageKind, poolKind, uploadKind, volumeKind } from './storage.kind.ts'

export type StoredPool = StoredRecord<z.infer<typeof poolKind.config>>
export type StoredVolume = StoredRecord<z.infer<typeof volumeKind.config>>
export type StoredImage = StoredRecord<z.infer<typeof imageKind.config>>
export type StoredUpload = StoredRecord<z.infer<typeof uploadKind.config>>

export interface StorageRecords {
  pools: KindStore<z.infer<typeof poolKind.config>>
  /** The caches are for the uses that do not wait; they are empty until they are loaded. */
  volumes: KindStore<z.infer<typeof volumeKind.config>> & CachedRecords<z.infer<typeof volumeKind.config>>
  images: KindStore<z.infer<typeof imageKind.config>> & CachedRecords<z.infer<typeof imageKind.config>>
  uploads: KindStore<z.infer<typeof uploadKind.config>>
}

export function storageRecords(core: RecordKeeper & Pick<Core, 'hostStore'>): StorageRecords {
  const images = openKind(core, imageKind)
  const volumes = openKind(core, volumeKind)
  return {
    pools: openKind(core, poolKind),
    volumes: { ...volumes, ...cachedRecords(core, volumeKind, volumes) },
    images: { ...images, ...cachedRecords(core, imageKind, images) },
    uploads: openKind(core, uploadKind),
  }
}

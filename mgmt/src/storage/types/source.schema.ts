import { z } from 'zod'
import { CephSource, CephSourceInput } from './ceph/source.schema.ts'
import { DiskSource } from './disk/source.schema.ts'
import { LvmThinSource } from './lvm-thin/source.schema.ts'
import { NfsSource, NfsSourceInput } from './nfs/source.schema.ts'
import { SharedDiskSource } from './shared-disk/source.schema.ts'

/** The storage of a pool. Contains no secrets, which have their own records. One line per type of pool. */
export const PoolSource = z.discriminatedUnion('type', [
  CephSource,
  DiskSource,
  LvmThinSource,
  NfsSource,
  SharedDiskSource,
])
export type PoolSource = z.infer<typeof PoolSource>
/** The same in a request: more forms are understood, and what cannot work is refused. */
export const PoolSourceInput = z.discriminatedUnion('type', [
  CephSourceInput,
  DiskSource,
  LvmThinSource,
  NfsSourceInput,
  SharedDiskSource,
])
export const POOL_TYPES = [
  'ceph',
  'disk',
  'lvm-thin',
  'nfs',
  'shared-disk',
] as const satisfies readonly PoolSource['type'][]

/** The stored form: a newer version that was rolled back may have written a type that this one does not know. */
export const StoredSource = z.looseObject({ type: z.string() })

import type { HostStorageAdapters } from './adapter.schema.ts'

/** The Fibre Channel and SAS adapters of this host. */
export interface AdapterDriver {
  /** Never waits for a storage system. */
  read(): Promise<HostStorageAdapters>
  /** Finds new disks and paths, and new sizes. */
  rescan(): Promise<void>
  /** Starts multipathing unless the adapters lead to local disks only. */
  enableMultipath(): Promise<void>
}

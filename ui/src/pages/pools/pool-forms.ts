import type { ComponentType } from 'react'
import type { PoolSource } from '../../../../mgmt/api-types.ts'
import { CephFields } from './CephFields.tsx'
import { DiskFields } from './DiskFields.tsx'
import { LvmThinFields } from './LvmThinFields.tsx'
import { NfsFields } from './NfsFields.tsx'
import { SharedDiskFields } from './SharedDiskFields.tsx'

export type SourceFieldsProps = {
  /** The host that creates the pool. */
  hostId: string
  /** Called with null while a value is missing. `key` is a secret for creating the pool. */
  onChange: (source: PoolSource | null, key?: string) => void
  /** Errors of the API by field, below `source`. */
  errors: Readonly<Record<string, string>>
}

type PoolForm = {
  type: PoolSource['type']
  label: string
  description: string
  /** What to do while its fields are incomplete. */
  missing: string
  Fields: ComponentType<SourceFieldsProps>
}

/** The types in the dialog "Create pool". One entry per type of pool. */
export const POOL_FORMS: readonly PoolForm[] = [
  {
    type: 'disk',
    label: 'Disk',
    description: 'A blank local disk, or a mirror of two, for volumes and images.',
    missing: 'Choose a disk.',
    Fields: DiskFields,
  },
  {
    type: 'lvm-thin',
    label: 'LVM-thin',
    description: 'One or more local disks, for volumes. Fast; add disks to grow it.',
    missing: 'Choose disks, in pairs for a mirror, or an existing volume group.',
    Fields: LvmThinFields,
  },
  {
    type: 'shared-disk',
    label: 'Shared disk',
    description: 'A SAN disk (iSCSI, NVMe/TCP, Fibre Channel, SAS), shared by all hosts, for volumes.',
    missing: 'Choose a disk, or an existing volume group.',
    Fields: SharedDiskFields,
  },
  {
    type: 'nfs',
    label: 'NFS',
    description: 'A directory on an NFS server, shared by all hosts, for volumes and images.',
    missing: 'Enter the server and the exported directory.',
    Fields: NfsFields,
  },
  {
    type: 'ceph',
    label: 'Ceph',
    description: 'Replicated storage on several disks, shared by all hosts, for volumes. Survives disk failures.',
    missing: 'Choose a disk on the first host, or fill in all fields for an existing cluster.',
    Fields: CephFields,
  },
]

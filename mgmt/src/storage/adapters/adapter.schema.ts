import { z } from 'zod'

export const StorageAdapter = z.strictObject({
  name: z.string().meta({ description: 'kernel name, which can change with each boot' }),
  type: z.enum(['fc', 'sas']),
  driver: z.string(),
  addresses: z.array(z.string()).meta({ description: 'its WWPN or SAS addresses, which storage systems must allow' }),
  nodeName: z.string().nullable().meta({ description: 'WWNN of a Fibre Channel adapter' }),
  status: z.enum(['online', 'offline']),
  speed: z.string().nullable(),
})
export type StorageAdapter = z.infer<typeof StorageAdapter>

export const AdapterDisk = z.strictObject({
  path: z.string().meta({ description: '/dev/mapper/WWID with multipathing' }),
  multipath: z.boolean(),
  paths: z.array(z.strictObject({ adapter: z.string(), device: z.string(), online: z.boolean() })),
})
export type AdapterDisk = z.infer<typeof AdapterDisk>

export const HostStorageAdapters = z.strictObject({ adapters: z.array(StorageAdapter), disks: z.array(AdapterDisk) })
export type HostStorageAdapters = z.infer<typeof HostStorageAdapters>

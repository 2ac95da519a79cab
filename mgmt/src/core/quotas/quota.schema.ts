import { z } from 'zod'

const limit = (description: string) =>
  z
    .number()
    .int()
    .min(0)
    .max(2 ** 32)
    .nullable()
    .default(null)
    .meta({ description: `${description}; null for no limit` })

export const QuotaLimits = z.strictObject({
  vms: limit('VMs and templates'),
  cpus: limit('CPUs of its VMs, running or not'),
  memoryMiB: limit('memory of its VMs, running or not'),
  storageGiB: limit('provisioned size of volumes, and size of images, uploads and exports'),
  snapshots: limit('snapshots of its VMs'),
  addresses: limit('floating IP addresses'),
})
export type QuotaLimits = z.infer<typeof QuotaLimits>
export type QuotaItem = keyof QuotaLimits
export type Amounts = Partial<Record<QuotaItem, number>>

export const HeldSize = z.strictObject({ cpus: z.number().int(), memoryMiB: z.number().int() })

const used = z.number()

export const ProjectQuota = z.strictObject({
  config: QuotaLimits,
  state: z
    .strictObject({ vms: used, cpus: used, memoryMiB: used, storageGiB: used, snapshots: used, addresses: used })
    .meta({ description: 'what the project uses' }),
})
export type ProjectQuota = z.infer<typeof ProjectQuota>

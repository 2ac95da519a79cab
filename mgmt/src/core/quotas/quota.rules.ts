import { ApiError } from '../api/errors.ts'
import { formatSize } from '../lib/size.ts'
import { type Amounts, type QuotaItem, QuotaLimits } from './quota.schema.ts'

export const QUOTA_ITEMS = QuotaLimits.keyof().options

/** How much of each item a resource with this config uses. */
export type Usage<C> = { readonly [Item in QuotaItem]?: { of(config: C): number }['of'] }

export const amountsOf = <C>(usage: Usage<C> | undefined, config: C): Amounts =>
  Object.fromEntries(Object.entries(usage ?? {}).map(([item, of]) => [item, of(config)]))

export const atLeast = (amounts: Amounts, held: Amounts | undefined): Amounts =>
  held === undefined
    ? amounts
    : Object.fromEntries(QUOTA_ITEMS.map(item => [item, Math.max(amounts[item] ?? 0, held[item] ?? 0)]))

export function sumOf(all: readonly Amounts[]): Required<Amounts> {
  const sum = { vms: 0, cpus: 0, memoryMiB: 0, storageGiB: 0, snapshots: 0, addresses: 0 }
  for (const amounts of all) for (const item of QUOTA_ITEMS) sum[item] += amounts[item] ?? 0
  return sum
}

export const times = (amounts: Amounts, factor: number): Amounts =>
  Object.fromEntries(Object.entries(amounts).map(([item, amount]) => [item, amount * factor]))

const WORDS: Record<QuotaItem, [noun: string, show: (amount: number) => string]> = {
  vms: ['VMs', String],
  cpus: ['CPUs', String],
  memoryMiB: ['memory', mib => formatSize(mib * 1024 ** 2)],
  storageGiB: ['storage', gib => formatSize(gib * 1024 ** 3)],
  snapshots: ['snapshots', String],
  addresses: ['floating IP addresses', String],
}

export function quotaExceeded(details: { item: QuotaItem; limit: number; used: number; requested: number }): ApiError {
  const { item, limit, used, requested } = details
  const [noun, show] = WORDS[item]
  const message = `This exceeds the project's quota for ${noun}: it uses ${show(used)} of ${show(limit)}, and needs ${show(requested)} more. Delete what is no longer needed, or ask an administrator to raise the quota.`
  return new ApiError('quota_exceeded', message, { details })
}

import { z } from 'zod'

const MIN_BANDWIDTH = 0.01

export const bandwidthLimit = z
  .number()
  .min(0)
  .max(1_000_000)
  .refine(limit => limit === 0 || limit >= MIN_BANDWIDTH, `Enter at least ${MIN_BANDWIDTH}, or 0 for no limit`)

const concurrency = z.number().int().min(1).max(32)

/** Limits for migrations between the hosts of a cluster. */
export const MigrationSettings = z.strictObject({
  maxOutgoing: concurrency.meta({ description: 'concurrent migrations from each host; further ones are queued' }),
  maxIncoming: concurrency.meta({ description: 'concurrent migrations to each host; further ones are queued' }),
  bandwidthMiBPerSecond: bandwidthLimit.meta({
    description: 'limit for each migration, for memory and disks together; 0 for none',
  }),
})
export type MigrationSettings = z.infer<typeof MigrationSettings>

export const MigrationSettingsUpdate = MigrationSettings.partial()
export type MigrationSettingsUpdate = z.infer<typeof MigrationSettingsUpdate>

import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'
import { RestoreChoice, RestoreSecret } from '../../core/restore/restore.schema.ts'
import { ChannelConfig } from '../../model/alerts/channel.schema.ts'
import { BackupId } from '../catalog/backup.schema.ts'

export const BackedUpSettings = z.strictObject({
  hosts: z.array(
    z.strictObject({
      id: BackupId,
      name: z.string(),
      time: Timestamp,
      settings: z.record(z.string(), z.unknown()).meta({ description: 'by topic; the format depends on the version' }),
    }),
  ),
})
export type BackedUpSettings = z.infer<typeof BackedUpSettings>

export const SettingsReportParams = z.strictObject({ id: Id, reportId: BackupId })

/** A setting in a report, and what restoring it would do now. */
export const RestorableSetting = z.strictObject({
  id: Id,
  kind: z.string().meta({ description: 'such as `networks`, `backup-jobs` or `system`' }),
  section: z.string().meta({ description: 'the heading of its kind' }),
  name: z.string(),
  status: z.enum(['missing', 'present', 'blocked']).meta({
    description: 'only missing settings are restored; one that is present is never changed',
  }),
  preselected: z.boolean().meta({ description: 'restored by a request without `items`' }),
  secrets: z
    .array(RestoreSecret)
    .meta({ description: 'what a request has to supply, because reports contain no secrets' }),
  choices: z.array(RestoreChoice).meta({ description: 'what a request can or has to choose' }),
  note: z.string().nullable().meta({ description: 'what will differ from the report, or why it is blocked' }),
})
export type RestorableSetting = z.infer<typeof RestorableSetting>
export const SettingsRestorePreview = z.strictObject({
  infrastructure: z.array(RestorableSetting).meta({
    description: 'uplinks, host networks, storage connections and pools; they are restored first, and only on request',
  }),
  items: z.array(RestorableSetting).meta({ description: 'all other settings' }),
})

const SuppliedSecrets = z.strictObject({
  item: Id,
  url: ChannelConfig.shape.url.unwrap().optional().meta({ writeOnly: true }),
  secret: z.string().max(1000).optional().meta({ writeOnly: true }),
  headers: ChannelConfig.shape.headers,
  mutualSecret: z.string().max(1000).optional().meta({ writeOnly: true }),
})

export const SettingsRestore = z.strictObject({
  items: z.array(Id).min(1).max(20_000).optional().meta({
    description:
      'ids from the preview; the preselected ones when absent. Missing settings that they refer to are included',
  }),
  secrets: z
    .array(SuppliedSecrets)
    .max(100)
    .optional()
    .meta({ description: 'those that the preview lists for the items' }),
  choices: z
    .array(z.strictObject({ item: Id, name: z.string().max(200), value: z.string().max(300) }))
    .max(5_000)
    .optional()
    .meta({ description: 'for the choices of the items that have no default, or another option' }),
})
export type SettingsRestore = z.infer<typeof SettingsRestore>

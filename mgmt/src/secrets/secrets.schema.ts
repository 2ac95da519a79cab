import { z } from 'zod'
import { Id, ListQuery, listOf, Timestamp } from '../core/api/common.schema.ts'
import { SecretType } from '../core/secrets/secret.schema.ts'

export const SecretInfo = z.strictObject({
  id: z.string(),
  type: SecretType,
  usedBy: z.string().nullable().meta({ description: 'name of the resource or user; null for a setting' }),
  resourceId: Id.nullable().meta({ description: 'of what uses it' }),
  hostId: Id.nullable().meta({ description: 'the only host that has it; null when all do' }),
  status: z.enum(['encrypted', 'unencrypted', 'unreadable', 'file']).meta({
    description: 'unencrypted: until the update is confirmed; unreadable: its key is lost; file: not in a database',
  }),
  changedAt: Timestamp.nullable().meta({ description: 'null if it was stored before encryption began' }),
})
export type SecretInfo = z.infer<typeof SecretInfo>
export const SecretInfoList = listOf(SecretInfo)

export const SecretQuery = ListQuery.extend({
  scope: z.enum(['all', 'host']).default('all').meta({ description: 'host: those that only the responding host has' }),
})

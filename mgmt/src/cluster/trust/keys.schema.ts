import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'

export const MEMBER_KEYS_PATH = '/cluster/member-keys'
export const NOTICE_PATH = '/cluster/removal-notice'

export const ClusterKeys = z.strictObject({
  rotatedAt: Timestamp.nullable().meta({ description: 'end of the last complete rotation' }),
  incomplete: z.boolean().meta({ description: 'a rotation has begun and not ended: earlier keys may still be valid' }),
  taskId: Id.nullable().meta({ description: 'of the rotation in progress' }),
  removedHosts: z.array(z.string()).meta({ description: 'names of removed hosts whose keys are still valid' }),
  obstacles: z.array(z.string()).meta({ description: 'why the keys cannot be rotated now' }),
})
export type ClusterKeys = z.infer<typeof ClusterKeys>

export const MemberKeyStatus = ClusterKeys.omit({ obstacles: true, removedHosts: true }).extend({
  ready: z.boolean().meta({ description: 'it has quorum, votes if it should, and has recently renewed its lease' }),
})
export type MemberKeyStatus = z.infer<typeof MemberKeyStatus>

/** Each is taken on all members before the next one begins. */
export const KeyStep = z.strictObject({
  step: z.enum(['trust', 'use', 'retire', 'finish']),
  authority: z.strictObject({ certificate: z.string().max(8_192), key: z.string().max(8_192) }),
})
export type KeyStep = z.infer<typeof KeyStep>

export const RemovalNoticeQuery = z.strictObject({
  host: Id.meta({ description: 'id of the host that asks' }),
  proof: z.string().max(64).meta({ description: 'that it has a former key of the cluster' }),
})
export type RemovalNoticeQuery = z.infer<typeof RemovalNoticeQuery>

export const RemovalNotice = z.strictObject({
  notice: z.strictObject({ content: z.string(), signature: z.string() }).nullable(),
})
export type RemovalNotice = z.infer<typeof RemovalNotice>

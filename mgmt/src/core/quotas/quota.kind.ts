import { z } from 'zod'
import { Id, Timestamp } from '../api/common.schema.ts'
import { DEFAULT_PROJECT_ID } from '../api/project-id.ts'
import { defineRecord } from '../kinds/declarations.ts'
import { HeldSize, QuotaLimits } from './quota.schema.ts'

/** By the id of its project. */
export const quotaRecord = defineRecord({ key: 'quotas/', schema: QuotaLimits, scope: { follows: 'projects' } })

/** A joining host must not impose its own on the default project of the cluster. */
const defaultQuotaRecord = defineRecord({ key: 'default-quota/', schema: QuotaLimits, scope: 'installation' })

export const quotaRecordOf = (projectId: string) =>
  projectId === DEFAULT_PROJECT_ID ? defaultQuotaRecord : quotaRecord

/** By the id of a running VM that has more CPUs or memory than its settings say. */
export const heldSizeRecord = defineRecord({ key: 'held-sizes/', schema: HeldSize, scope: { follows: 'vms' } })

/**
 * By the id of an upload or of the file of an export, which only its host knows. That host renews the record, so those
 * of a lost host expire.
 */
export const storageClaimRecord = defineRecord({
  key: 'storage-claims/',
  schema: z.strictObject({ projectId: Id, hostId: Id, bytes: z.number(), expiresAt: Timestamp }),
  scope: 'cluster',
})

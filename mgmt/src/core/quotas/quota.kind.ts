import { DEFAULT_PROJECT_ID } from '../api/project-id.ts'
import { defineRecord } from '../kinds/declarations.ts'
import { QuotaLimits } from './quota.schema.ts'

/** By the id of its project. */
export const quotaRecord = defineRecord({ key: 'quotas/', schema: QuotaLimits, scope: { follows: 'projects' } })

/** A joining host must not impose its own on the default project of the cluster. */
const defaultQuotaRecord = defineRecord({ key: 'default-quota/', schema: QuotaLimits, scope: 'installation' })

export const quotaRecordOf = (projectId: string) =>
  projectId === DEFAULT_PROJECT_ID ? defaultQuotaRecord : quotaRecord

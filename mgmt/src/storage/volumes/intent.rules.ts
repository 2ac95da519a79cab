import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { Change } from '../../core/loss/judge.ts'
import type { Loss } from '../../core/loss/loss.schema.ts'
import { volumeKind } from '../storage.kind.ts'

/** What operations on volumes tell `checkLoss` before they start a task. Of a volume, the judge only needs the pool. */

/** A volume that is created in a pool, or moved to it. */
export const inPool = (volumeId: string, poolId: string, name?: string): Change => ({
  kind: volumeKind,
  id: volumeId,
  record: { config: { poolId }, ...(name !== undefined && { name }) },
})

export const copyOfVolume = (sourceId: string, poolId: string): Change => ({
  ...inPool(`copy of ${sourceId}`, poolId),
  copyOf: sourceId,
})

export const plainText = (resource: ResourceRef): Loss => ({
  kind: 'encryption',
  resource,
  message: `Data of "${resource.name}" would be stored in a pool that is not encrypted.`,
})

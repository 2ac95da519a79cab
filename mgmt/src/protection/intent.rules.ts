import type { ResourceRef } from '../core/api/common.schema.ts'
import type { Change } from '../core/loss/judge.ts'
import type { Loss } from '../core/loss/loss.schema.ts'
import { volumeKind } from '../storage/storage.kind.ts'
import { vmKind } from '../vms/vm.kind.ts'
import type { VmConfig } from '../vms/vm.schema.ts'

/** What operations tell `checkLoss` before they start a task. Of a volume, the judge only needs the pool. */

export const withConfig = (vmId: string, config: VmConfig): Change => ({ kind: vmKind, id: vmId, record: { config } })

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

export const copyOfVm = (sourceId: string, copy: { config: VmConfig; projectId?: string | undefined }): Change => ({
  kind: vmKind,
  id: `copy of ${sourceId}`,
  record: { config: copy.config, projectId: copy.projectId },
  copyOf: sourceId,
})

export const plainText = (resource: ResourceRef): Loss => ({
  kind: 'encryption',
  resource,
  message: `Data of "${resource.name}" would be stored in a pool that is not encrypted.`,
})

/** `what` is the subject of a sentence, such as `The current state`. */
export const dataOfVm = ({ id, name }: { id: string; name: string }, what: string): Loss => ({
  kind: 'data',
  resource: { kind: 'vms', id, name },
  message: `${what} of "${name}" would be discarded.`,
})

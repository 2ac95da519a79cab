import type { ResourceRef } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'

export interface VolumeHolders {
  /** The standby VM or the wave that a volume belongs to. Nothing else may change it. */
  holderOf(volumeId: string): ResourceRef | undefined
}

export function refuseHeld(holder: ResourceRef | undefined): void {
  if (holder === undefined) return
  if (holder.kind !== 'standby-vms')
    throw new ApiError(
      'in_use',
      `This volume belongs to the wave ${holder.name} until the cutover of its VM is complete.`,
    )
  throw new ApiError('in_use', `This volume belongs to the standby VM ${holder.name}, and only its updates may use it.`)
}

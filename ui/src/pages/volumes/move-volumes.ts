import type { Volume } from '../../../../mgmt/api-types.ts'
import { type BulkResult, inBulk } from '../vms/bulk.ts'
import { vmApi } from '../vms/vm-api.ts'
import { volumeApi } from './volume-api.ts'

/** Moves volumes to another pool. Those of one VM move one after the other in one task, because it locks the VM. */
export async function moveVolumes(volumes: readonly Volume[], poolId: string): Promise<BulkResult> {
  const others = volumes.filter(({ config }) => config.poolId !== poolId)
  const byVm = Map.groupBy(others, ({ state }) => state.attachedTo?.id)
  const requests = new Map<string, Promise<unknown>>()
  return await inBulk(others, ({ id, state }) => {
    const vmId = state.attachedTo?.id
    const together = byVm.get(vmId) ?? []
    if (vmId === undefined || together.length === 1) return volumeApi.move(id, { poolId })
    const volumeIds = together.map(volume => volume.id)
    const request = requests.get(vmId) ?? vmApi.moveDisks(vmId, poolId, volumeIds)
    requests.set(vmId, request)
    return request
  })
}

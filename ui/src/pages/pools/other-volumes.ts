import { readItems } from '../../api/query.ts'

/** Logical volumes in a pool's volume group that were created with other tools. */
export const otherVolumes = (poolId: string) =>
  readItems(['pools', 'one', poolId, 'other-volumes'], '/pools/{id}/other-volumes', { params: { id: poolId } })

import { readItems } from '../../api/query.ts'

/** The logical volumes of other tools beside those of a pool. */
export const otherVolumes = (poolId: string) =>
  readItems(['pools', 'one', poolId, 'other-volumes'], '/pools/{id}/other-volumes', { params: { id: poolId } })

import type { Obstacle } from '../../core/api/obstacle.schema.ts'

/** The obstacles of a migration to one host: an ISO that it already has is not among them. */
export const obstaclesTo = (
  host: { copiedImageIds?: string[] | undefined } | undefined,
  { obstacles = [] }: { obstacles?: Obstacle[] | undefined },
): Obstacle[] =>
  obstacles.flatMap(obstacle => {
    if (obstacle.code !== 'local_iso') return obstacle
    const resources = obstacle.resources.filter(({ id }) => host?.copiedImageIds?.includes(id))
    return resources.length > 0 ? { ...obstacle, resources } : []
  })

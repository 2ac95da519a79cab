import { z } from 'zod'
import { Id } from '../api/common.schema.ts'

export const FeatureLevel = z.number().int().min(1)

/** A host that keeps the feature level from rising. */
export const LevelObstacle = z.strictObject({
  hostId: Id,
  name: z.string(),
  needs: z.enum(['update', 'confirmation', 'join']).meta({
    description:
      'update: its version does not support the level; confirmation: it can still roll back; join: it is joining the cluster',
  }),
})
export type LevelObstacle = z.infer<typeof LevelObstacle>

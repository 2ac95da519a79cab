import { z } from 'zod'
import type { Pool } from '../storage.schema.ts'
import type { StoredPool } from '../storage.store.ts'
import { PoolSource } from '../types/source.schema.ts'

const OnDisks = z.object({ disk: z.string().optional(), disks: z.array(z.string()).optional() })

/** Ids of the disks that a pool is made of. */
export function disksOf({ config }: StoredPool): string[] {
  const { disk, disks = [] } = OnDisks.safeParse(config.source).data ?? {}
  return disk === undefined ? disks : [disk, ...disks]
}

/** The part of a pool's record that is shown. */
export function poolConfig({ hostId, config }: StoredPool): Pool['config'] {
  const source = PoolSource.safeParse(config.source).data
  const type = config.source === undefined ? 'directory' : (source?.type ?? 'unknown')
  return {
    type,
    hostId,
    shared: config.shared ?? false,
    ...(source && { source }),
    description: config.description ?? '',
    maintenance: config.maintenance ?? false,
  }
}

import { z } from 'zod'
import { diskIdsIn } from '../encryption/source.rules.ts'
import type { Pool } from '../storage.schema.ts'
import type { StoredPool } from '../storage.store.ts'
import { PoolSource } from '../types/source.schema.ts'

const OnDisks = z.object({ disk: z.string(), mirrorDisk: z.string(), disks: z.array(z.string()) }).partial()

/** Ids of the disks that a pool is made of. */
export function disksOf({ config }: StoredPool): string[] {
  return diskIdsIn(OnDisks.safeParse(config.source).data ?? {})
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

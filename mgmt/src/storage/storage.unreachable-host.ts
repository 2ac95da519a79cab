import type { WithoutHost } from '../core/api/silent-host.ts'
import { isEncrypted } from './encryption/source.rules.ts'
import type { ImageService } from './images/image.service.ts'
import { poolConfig } from './pools/pool.view.ts'
import type { StorageContext } from './storage.context.ts'
import type { Pool, Volume } from './storage.schema.ts'

/** Storage of a host that does not respond, from its records. */
export function storageOfUnreachableHost(
  { core, records, usage }: Pick<StorageContext, 'core' | 'records' | 'usage'>,
  images: Pick<ImageService, 'view' | 'shownImage'>,
): WithoutHost {
  return {
    images: async host =>
      (await records.images.list())
        .filter(({ id, hostId, phase }) => hostId === host.id && phase === 'ready' && images.shownImage(id) === id)
        .map(images.view),

    volumes: async host =>
      (await records.volumes.list())
        .filter(({ hostId, config }) => hostId === host.id && config.binId === undefined)
        .map(({ id, name, projectId, config, phase, createdAt, updatedAt }): Volume => {
          const { poolId, sizeBytes, description, sourceImageId, file } = config
          const [attachedTo = null] = usage().usersOfVolume(id)
          const unknown = { allocatedBytes: 0, files: [], taskId: null, problem: host.problem }
          const state = { phase, format: file?.format ?? ('qcow2' as const), attachedTo, ...unknown }
          return {
            id,
            name,
            projectId,
            config: { poolId, sizeBytes, description, sourceImageId },
            state,
            createdAt,
            updatedAt,
          }
        }),

    pools: async host =>
      (await records.pools.list())
        .filter(({ hostId }) => hostId === host.id && !core.roles.isWitness(hostId))
        .map((record): Pool => {
          const { id, name, phase, createdAt, updatedAt } = record
          const unknown = { capacityBytes: 0, usedBytes: 0, availableBytes: 0, problem: host.problem }
          const state: Pool['state'] = {
            status: 'offline',
            ...unknown,
            alert: 'none',
            phase,
            taskId: null,
            content: ['volumes', 'images'],
            default: false,
            ...(isEncrypted(poolConfig(record).source) && { encrypted: true }),
          }
          return { id, name, config: poolConfig(record), state, createdAt, updatedAt }
        }),
  }
}

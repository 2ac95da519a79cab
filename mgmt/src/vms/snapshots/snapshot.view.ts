import { savedSettings, whyNoResume } from './saved-settings.ts'
import type { SnapshotContext } from './snapshot.context.ts'
import type { Snapshot } from './snapshot.schema.ts'
import type { StoredSnapshot } from './snapshot.store.ts'
import { sizeIn } from './snapshot-cost.rules.ts'

/** Reads the pools of these snapshots once, and returns the function that shows each. */
export async function viewerOf(context: SnapshotContext, records: readonly StoredSnapshot[]) {
  const { storage } = context
  const volumeIds = new Set(records.flatMap(({ config }) => config.disks.map(disk => disk.volumeId)))
  const byPool = Map.groupBy(volumeIds, id => storage.describeVolume(id)?.poolId)
  const layers = (await Promise.all(byPool.values().map(ids => storage.layers.ownedBy(ids).catch(() => [])))).flat()
  return async (record: StoredSnapshot): Promise<Snapshot> => {
    const { id, phase, createdAt, updatedAt, config } = record
    const { title, description, parentId, memory, scheduled, beforeVirtio, expiresAt, undoesRevert, disks } = config
    const devices = {
      disks: config.vm.disks
        .filter(({ volumeId }) => disks.some(disk => disk.volumeId === volumeId))
        .map(({ name, volumeId }) => ({ name, volumeId })),
      nics: config.vm.nics.map(({ name, networkId }) => ({ name, networkId })),
    }
    const memoryProblem = await whyNoResume(context, record)
    // A pool that is offline must not hide the snapshots.
    const { changes } = await savedSettings(context, record).catch(() => ({ changes: [] }))
    return {
      id,
      name: title,
      config: {
        description,
        parentId,
        memory,
        scheduled,
        ...(beforeVirtio && { beforeVirtio }),
        ...(expiresAt && { expiresAt }),
        ...(undoesRevert && { undoesRevert }),
      },
      state: {
        phase,
        sizeBytes: sizeIn(layers, config) + (await storage.layers.stateBytes(id)),
        diskCount: disks.length,
        devices,
        ...(memoryProblem && { memoryProblem }),
        ...(changes.length > 0 && { warnings: changes }),
      },
      createdAt,
      updatedAt,
    }
  }
}

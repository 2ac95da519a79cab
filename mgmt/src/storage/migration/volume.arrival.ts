import type { StorageContext } from '../storage.context.ts'

/**
 * Records that the VM of a volume has switched to the file that it copied the volume to: from now on, the volume is
 * there, and its old files are to be deleted. Idempotent.
 */
export async function noteArrival({ core, pools, records }: StorageContext, id: string): Promise<void> {
  await records.volumes.update(id, ({ config }) => {
    if (config.leftIn?.next === undefined) return { config }
    const { next: _, ...there } = config.leftIn
    const file = pools.driverOf(config.poolId).currentFile({ id, config })
    const leftIn = { ...there, poolId: config.poolId, file }
    return { config: { ...config, poolId: there.poolId, file: config.leftIn.next, leftIn } }
  })
  core.events.resource('volumes', id, 'updated')
}

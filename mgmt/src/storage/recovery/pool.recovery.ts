import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { PoolPeers } from '../pools/pool.peers.ts'
import { refOf, refuseLocked, type StorageContext } from '../storage.context.ts'
import { hasFiles } from '../storage.driver.ts'
import type { PoolTypes } from '../types/pool.types.ts'
import { sourceOf } from '../types/source.rules.ts'
import { recoverImages, recoverVolumes } from './record.recovery.ts'

const CHECK_MS = 60_000

/**
 * Recovers volumes and images in a shared pool that have no record: the pool was removed while it was offline, or the
 * records were lost. They are assigned to this host. Only on request, because their owner may be another installation.
 * Incomplete uploads are left alone: each host knows only its own.
 */
export function createPoolRecovery(context: StorageContext, types: PoolTypes, peers?: PoolPeers) {
  const { core, pools, records } = context

  /**
   * The inventory of the other hosts. A host that is leaving the cluster no longer has records here, and one that was
   * partitioned may have created volumes since.
   */
  const contentsElsewhere = async (): Promise<Set<string>> => {
    const others = peers?.hostIds().filter(hostId => hostId !== core.hostId && !core.roles.isWitness(hostId)) ?? []
    const contents = others.map(async hostId => {
      try {
        return (await peers?.contentsOf(hostId)) ?? []
      } catch (cause) {
        const message = `"${peers?.hostName(hostId)}" is not responding, and may be using volumes in this pool. Try again when all hosts are online.`
        throw new ApiError('unavailable', message, { cause })
      }
    })
    return new Set((await Promise.all(contents)).flat())
  }

  return async (id: string, requestor: Requestor): Promise<Task> => {
    const pool = await records.pools.require(id)
    const { source, type } = sourceOf(types, pool)
    if (pool.config.shared !== true || source === undefined || type === undefined)
      throw new ApiError(
        'illegal_state',
        `"${pool.name}" is local storage: its host recovers volumes automatically at startup.`,
      )
    refuseLocked(context, refOf('pools', pool))
    await pools.usable(id)
    const requireOwn = async () => await type.requireOwn?.(pool, source, { signal: AbortSignal.timeout(CHECK_MS) })
    await requireOwn()
    const title = `Recover volumes in ${pool.name}`
    const spec = { kind: 'pool.recover', title, targets: [refOf('pools', pool)], requestor: requestor.name }
    return await core.tasks.start({ ...spec, cancellable: true }, async task => {
      const driver = pools.driverOf(id)
      // The order matters: files, then the hosts that may have created them, then the records.
      const volumes = await driver.findVolumes()
      const images = hasFiles(driver) ? await driver.listImageIds() : []
      const elsewhere = await contentsElsewhere()
      // A host that has left the cluster since the first check was not asked.
      await requireOwn()
      await context.claims.takeAbandoned(id, [core.hostId, ...(peers?.hostIds() ?? [])])
      const [knownVolumes, knownImages] = [new Set(await records.volumes.ids()), new Set(await records.images.ids())]
      const unlistedVolumes = volumes.filter(volume => !elsewhere.has(volume.id) && !knownVolumes.has(volume.id))
      const unlistedImages = images.filter(image => !elsewhere.has(image) && !knownImages.has(image))
      if (unlistedVolumes.length + unlistedImages.length === 0)
        return task.log('Nothing to recover: all volumes and images in the pool are listed')
      const kept = [
        ...(await recoverVolumes(context, pool, unlistedVolumes, task)),
        ...(await recoverImages(context, pool, unlistedImages, task)),
      ]
      if (kept.length === 0) return
      for (const problem of kept) task.log(problem)
      throw new ApiError(
        'verification_failed',
        'Files in the pool that cannot be used were left in place. The task log lists them.',
      )
    })
  }
}

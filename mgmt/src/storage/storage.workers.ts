import { withDeadline } from '../core/lib/deadline.ts'
import { allSteps, together } from '../core/lib/together.ts'
import type { DownloadService } from './download/download.service.ts'
import type { ExportService } from './export/export.service.ts'
import { noteBootFirmware } from './images/image.firmware.ts'
import type { ImageService } from './images/image.service.ts'
import { deleteLeftovers } from './migration/volume.leftovers.ts'
import type { VolumeTransfers } from './migration/volume.transfer.ts'
import { createPoolWatch } from './pools/pool.watch.ts'
import type { StorageContext } from './storage.context.ts'
import type { TrackingService } from './tracking/tracking.service.ts'
import type { PoolTypes } from './types/pool.types.ts'
import type { UploadService } from './uploads/upload.service.ts'

const UPKEEP_MS = 30_000
const HOUR_MS = 3_600_000
/** How long startup waits for the recovery of pools other than the host's own. */
const OTHER_POOLS_MS = 20_000
const SIDES_MS = 2_000
const DOWNLOADS_MS = 5_000

interface Parts {
  images: ImageService
  uploads: UploadService
  downloads: DownloadService
  exports: ExportService
  transfers: VolumeTransfers
  tracking: TrackingService
  poolTypes: PoolTypes
}

/** The recovery and periodic upkeep of pools. Each pool has its own runs, because another one may hang. */
export function storageWorkers(context: StorageContext, parts: Parts) {
  const { core, pools } = context
  const { workers } = core
  const watchSpace = createPoolWatch(context)
  /** True once the use of volumes by VMs is known. */
  let areVmsKnown = false

  const upkeep = workers.addKeyed('pool-upkeep', {
    title: 'Recovering pools and deleting their expired files',
    mayHang: true,
    async run(id) {
      // A host often starts before its network or its storage server. The pool's state and alert report that.
      if (!(await pools.isOnline(id))) return
      await pools.usable(id)
      await together([parts.uploads.expire(id), parts.tracking.sweep(id)])
    },
  })
  const garbage = workers.add('storage-garbage', {
    title: 'Deleting unused files in pools',
    everyMs: UPKEEP_MS,
    mayHang: true,
    when: () => areVmsKnown,
    run: () => allSteps(parts.transfers.removeLeftovers, () => deleteLeftovers(context), parts.images.finishDeleted),
  })

  const waitAtMost = (ms: number, work: Promise<unknown>) =>
    withDeadline(work, ms, 'some pools are slow to respond').catch(error =>
      core.log.warn({ err: error }, 'starting before all pools were recovered'),
    )

  return {
    async collectGarbage(): Promise<void> {
      areVmsKnown = true
      await garbage.run().catch(() => {})
    },

    async start(): Promise<void> {
      // Requests for another pool wait for its recovery; VMs in the host's own pool do not.
      await upkeep.run(pools.localId()).catch(() => {})
      await waitAtMost(OTHER_POOLS_MS, Promise.allSettled(pools.ids().map(upkeep.run)))
      await waitAtMost(DOWNLOADS_MS, parts.downloads.start())
      workers.add('pool-space', {
        title: 'Checking the free space of pools',
        everyMs: UPKEEP_MS,
        mayHang: true,
        async run() {
          for (const id of pools.ids()) upkeep.wake(id)
          await watchSpace()
        },
      })
      workers.add('exports', {
        title: 'Deleting expired exports',
        everyMs: 20 * UPKEEP_MS,
        mayHang: true,
        run: parts.exports.expire,
      })
      // Also without a pool: other hosts may have removed it while this one was off.
      workers.add('ceph', {
        title: 'Updating the Ceph configuration of this host',
        everyMs: UPKEEP_MS,
        retryMs: UPKEEP_MS,
        mayHang: true,
        run: () => parts.poolTypes.ceph?.reconcile?.(),
      })
      workers.add('ceph-peering', {
        title: 'Reconnecting Ceph disks that wait for each other',
        everyMs: UPKEEP_MS,
        retryMs: UPKEEP_MS,
        mayHang: true,
        when: () => pools.ids().length > 1,
        run: () => parts.poolTypes.ceph?.restartPeering?.(),
      })
      workers.add('ceph-sides', {
        title: 'Watching both sides of Ceph pools with a witness',
        everyMs: UPKEEP_MS,
        on: ['pools'],
        atOnce: true,
        maxRetryMs: SIDES_MS,
        mayHang: true,
        when: () => pools.ids().length > 1,
        async run({ again }) {
          const watched = await together(pools.ids().map(async id => await parts.poolTypes.ceph?.watch?.(id)))
          if (watched.includes(true)) again(SIDES_MS)
        },
      })
      workers.recover('image-firmware', {
        title: 'Detecting the boot firmware of images',
        maxRetryMs: HOUR_MS,
        alert: false,
        run: ({ signal }) => noteBootFirmware(context, signal),
      })
    },
  }
}

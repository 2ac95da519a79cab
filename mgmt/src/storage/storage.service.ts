import type { PeerPort } from '../cluster/cluster.port.ts'
import { ApiError } from '../core/api/errors.ts'
import type { Core, Service } from '../core/api/ports.ts'
import type { WithoutHost } from '../core/api/silent-host.ts'
import { withDeadline } from '../core/lib/deadline.ts'
import type { ImportPort, StorageUsagePort } from '../vms/vm.port.ts'
import { createArchives } from './archive/archives.ts'
import type { DownloadClient } from './download/download.client.ts'
import { createDownloadService, type DownloadService } from './download/download.service.ts'
import { createEncryptionService, type EncryptionService } from './encryption/encryption.service.ts'
import { createExportService, type ExportService } from './export/export.service.ts'
import type { PoolFencePort } from './fencing/fence.port.ts'
import { poolFences } from './fencing/fences.ts'
import { createImageCopies, type ImageCopies } from './images/image.copies.ts'
import { noteBootFirmware } from './images/image.firmware.ts'
import type { ImagePeers } from './images/image.peers.ts'
import { createImageService, type ImageService } from './images/image.service.ts'
import { noteCurrentFile } from './migration/volume.current.ts'
import { deleteLeftovers } from './migration/volume.leftovers.ts'
import { createVolumeMoves } from './migration/volume.move.ts'
import { createVolumeTransfers, type VolumeTransfers } from './migration/volume.transfer.ts'
import { createPoolChanges, type PoolChanges } from './pools/pool.changes.ts'
import { createPoolClusters, type PoolClusters } from './pools/pool.cluster.ts'
import type { PoolDrivers } from './pools/pool.opened.ts'
import type { PoolPeers } from './pools/pool.peers.ts'
import { createPoolService, type PoolService } from './pools/pool.service.ts'
import { createPoolWatch } from './pools/pool.watch.ts'
import { recoverStorage } from './recovery/storage.recovery.ts'
import type { StorageContext } from './storage.context.ts'
import { hasFiles } from './storage.driver.ts'
import type { CopiesPort, NeededPort, PoolDirectoryPort, StoragePort } from './storage.port.ts'
import { type StoredPool, storageRecords } from './storage.store.ts'
import { storageOfUnreachableHost } from './storage.unreachable-host.ts'
import { createTrackingService, type TrackingService } from './tracking/tracking.service.ts'
import { createUploadService, type UploadService } from './uploads/upload.service.ts'
import { createLayerService } from './volumes/layer.service.ts'
import { createVolumeClones, type VolumeClones } from './volumes/volume.clone.ts'
import { createVolumeImports, type VolumeImports } from './volumes/volume.import.ts'
import { refuseIncomplete } from './volumes/volume.incomplete.ts'
import { createVolumeService, type VolumeService } from './volumes/volume.service.ts'

export interface StorageService extends Service, StoragePort, NeededPort, CopiesPort, PoolDirectoryPort, PoolFencePort {
  readonly pools: PoolService
  readonly poolChanges: PoolChanges
  readonly poolClusters: PoolClusters
  readonly encryption: EncryptionService
  readonly images: ImageService
  readonly imageCopies: ImageCopies
  readonly volumes: VolumeService
  readonly clones: VolumeClones
  readonly imports: VolumeImports
  readonly transfers: VolumeTransfers
  readonly tracking: TrackingService
  readonly uploads: UploadService
  readonly downloads: DownloadService
  readonly exports: ExportService
  readonly ofUnreachableHost: WithoutHost
}

const EXPIRY_CHECK_MS = 600 * 1000
const SPACE_CHECK_MS = 30 * 1000
/** Files that are no longer needed are deleted within this time after their pool is back. */
const GARBAGE_CHECK_MS = 30 * 1000
/** Detecting an unreachable pool takes this interval plus the response timeout: less than ten seconds in total. */
const POOL_LOOK_MS = 4 * 1000
/** How long startup waits for the recovery of pools other than the host's own. */
const OTHER_POOLS_MS = 20 * 1000

/** The parts of the machine that storage uses. */
export interface StorageDrivers extends PoolDrivers {
  readonly downloads: DownloadClient
  /** Absent where there is only one host. */
  readonly peers?: PoolPeers
  readonly imagePeers?: ImagePeers
}

/** `ports` are read when they are needed, so they may be set after this. `now` returns milliseconds since 1970. */
export function createStorageService(
  core: Core,
  drivers: StorageDrivers,
  ports: { readonly usage: StorageUsagePort; readonly imports: ImportPort; readonly peers?: PeerPort },
  now: () => number = Date.now,
): StorageService {
  const records = storageRecords(core)
  const recover = (pool: StoredPool) => recoverStorage(context, images, pool)
  const pools = createPoolService(core, records, drivers, recover, id => ports.usage.volumeIsOpen(id))
  const context: StorageContext = { core, pools, records, usage: () => ports.usage, imports: () => ports.imports, now }
  const poolChanges = createPoolChanges(context, drivers.poolTypes, drivers.peers)
  const images = createImageService(context)
  const imageCopies = createImageCopies(context, images, drivers.imagePeers)
  const volumes = createVolumeService(context, imageCopies.bringImage)
  const uploads = createUploadService(context, images)
  const downloads = createDownloadService(context, uploads, images, drivers.downloads)
  const exports = createExportService(context)
  const transfers = createVolumeTransfers(context, exports, () => ports.peers)

  /** True once the use of volumes by VMs is known. */
  let areVmsKnown = false
  const collectGarbage = async () => {
    areVmsKnown = true
    await transfers.removeLeftovers()
    await deleteLeftovers(context)
    await images.finishDeleted()
  }
  const tracking = createTrackingService(context)
  const watchPools = createPoolWatch(context)
  const poolClusters = createPoolClusters(context, drivers.poolTypes)
  const timers: NodeJS.Timeout[] = []
  const closing = new AbortController()
  let detecting: Promise<void> | undefined
  const maintain = async (poolId: string) => {
    try {
      await pools.usable(poolId)
      await uploads.expire(poolId)
    } catch (error) {
      // A host often starts before its network or its storage server. The pool's state and alert report that.
      const isOffline = error instanceof ApiError && error.code === 'unavailable'
      core.log[isOffline ? 'warn' : 'error']({ err: error, pool: poolId }, 'the pool is not usable')
    }
  }
  const tick = async () => {
    await Promise.all(pools.ids().map(maintain))
    await exports.expire().catch(error => core.log.error({ err: error }, 'exports cannot be deleted'))
    detecting ??= noteBootFirmware(context, closing.signal).catch(error =>
      core.log.error({ err: error }, 'images cannot be inspected'),
    )
  }

  return {
    pools,
    poolChanges,
    poolClusters,
    encryption: createEncryptionService(context, drivers.poolTypes),
    images,
    imageCopies,
    volumes,
    moves: {
      ...createVolumeMoves(context),
      prepareTransfer: transfers.prepareTransfer,
      keepOldFiles: transfers.keepOldFiles,
    },
    clones: createVolumeClones(context),
    imports: createVolumeImports(context, drivers.poolTypes),
    transfers,
    uploads,
    downloads,
    exports,
    ofUnreachableHost: storageOfUnreachableHost(context, images),
    volumeForVm: volumes.volumeForVm,
    describeVolume: volumes.describeVolume,
    keepLimits: volumes.keepLimits,
    refuseIncomplete: (volumeId, named) => refuseIncomplete(context, volumeId, named),
    noteCurrentFile: (volumeId, file) => noteCurrentFile(context, volumeId, file),
    layers: createLayerService(context),
    tracking,
    collectGarbage,
    localPoolId: () => pools.localId(),
    requirePool(poolId, provisioning) {
      pools.driverOf(poolId)
      if (provisioning === 'thick') pools.refuseThinOnly(poolId)
    },
    async directoryOf(poolId) {
      const driver = pools.driverOf(poolId)
      if (!hasFiles(driver))
        throw new ApiError('invalid_request', 'This pool only stores volumes. Choose another pool.')
      await pools.usable(poolId)
      return driver.rootPath()
    },
    ...poolFences(core.store, drivers.poolTypes),
    poolsOnDisks: pools.onDisks,
    whyNeeded: poolClusters.whyNeeded,
    copies: poolClusters.copies,
    setPlannedDowntime: poolClusters.setPlannedDowntime,
    archives: {
      ...createArchives(context, images),
      describeUrl: downloads.describeUrl,
      download: downloads.archive,
    },
    createVolume: volumes.createVolume,
    deleteVolume: volumes.deleteVolume,
    volumesOwnedBy: volumes.volumesOwnedBy,
    imageForVm: images.imageForVm,
    describeImage: images.describeImage,
    shownImage: images.shownImage,
    imageHere: images.imageHere,
    bringImage: imageCopies.bringImage,

    async start() {
      await records.images.load(closing.signal)
      await records.volumes.load(closing.signal)
      await poolChanges.finishInterrupted()
      await pools.start()
      await maintain(pools.localId())
      // Requests for another pool wait for its recovery; VMs in the host's own pool do not.
      await withDeadline(tick(), OTHER_POOLS_MS, 'some pools are slow to respond').catch(error =>
        core.log.warn({ err: error }, 'starting before all pools were scanned'),
      )
      await downloads.start()
      timers.push(setInterval(() => void tick(), EXPIRY_CHECK_MS).unref())
      const look = () => watchPools().catch(error => core.log.error({ err: error }, 'pools cannot be scanned'))
      timers.push(setInterval(() => void look(), SPACE_CHECK_MS).unref())
      timers.push(setInterval(() => void tracking.sweep(), SPACE_CHECK_MS).unref())
      // Recovers pools that were offline or locked at startup. Why a pool is unusable is logged elsewhere.
      const catchUp = () => Promise.allSettled(pools.ids().map(pools.usable))
      timers.push(setInterval(() => void catchUp(), SPACE_CHECK_MS).unref())
      const retry = () =>
        collectGarbage().catch(error => core.log.warn({ err: error }, 'unused files cannot be deleted now'))
      timers.push(setInterval(() => void (areVmsKnown && retry()), GARBAGE_CHECK_MS).unref())
      const reconcile = () =>
        poolClusters
          .reconcile()
          .catch(error => core.log.warn({ err: error }, 'the Ceph configuration of this host cannot be updated'))
      timers.push(setInterval(() => void reconcile(), GARBAGE_CHECK_MS).unref())
      const ask = () => pools.refresh().catch(error => core.log.error({ err: error }, 'pools cannot be queried'))
      timers.push(setInterval(() => void ask(), POOL_LOOK_MS).unref())
    },
    async close() {
      for (const timer of timers) clearInterval(timer)
      closing.abort()
      await detecting
    },
  }
}

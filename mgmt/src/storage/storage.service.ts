import type { StreamPort } from '../cluster/cluster.port.ts'
import { ApiError } from '../core/api/errors.ts'
import type { Core, Service } from '../core/api/ports.ts'
import type { WithoutHost } from '../core/api/silent-host.ts'
import type { ImportPort, StorageUsagePort } from '../vms/vm.port.ts'
import { createArchives } from './archive/archives.ts'
import { createBin } from './bin/bin.ts'
import type { BinContext } from './bin/purger.ts'
import type { Holder } from './claims/claim.rules.ts'
import { createClaims } from './claims/claims.ts'
import { keepClaims } from './claims/claims.worker.ts'
import { guardedPools } from './claims/guarded-pools.ts'
import { createCloudImages } from './download/cloud-images.service.ts'
import type { DownloadClient } from './download/download.client.ts'
import { createDownloadService, type DownloadService } from './download/download.service.ts'
import { createEncryptionService, type EncryptionService } from './encryption/encryption.service.ts'
import { createExportService, type ExportService } from './export/export.service.ts'
import type { PoolFencePort } from './fencing/fence.port.ts'
import { poolFences } from './fencing/fences.ts'
import { createImageCopies, type ImageCopies } from './images/image.copies.ts'
import type { ImagePeers } from './images/image.peers.ts'
import { createImageService, type ImageService } from './images/image.service.ts'
import type { LinkDriver } from './migration/link.driver.ts'
import { TRANSFER_PREFIX } from './migration/transfer.rules.ts'
import { noteCurrentFile } from './migration/volume.current.ts'
import { createVolumeMoves } from './migration/volume.move.ts'
import { createVolumeTransfers, type VolumeTransfers } from './migration/volume.transfer.ts'
import { createPoolMirrorService, type PoolMirrorService } from './mirrors/mirror.service.ts'
import { createPoolChanges, type PoolChanges } from './pools/pool.changes.ts'
import { createPoolClusters, type PoolClusters } from './pools/pool.cluster.ts'
import { PoolFull } from './pools/pool.full.ts'
import type { PoolDrivers } from './pools/pool.opened.ts'
import type { PoolPeers } from './pools/pool.peers.ts'
import { createPoolService, type PoolService } from './pools/pool.service.ts'
import { createFileQuota } from './quota/file-quota.ts'
import { createStorageClaims } from './quota/storage-claims.ts'
import { recoverStorage } from './recovery/storage.recovery.ts'
import type { StorageContext } from './storage.context.ts'
import { hasFiles } from './storage.driver.ts'
import type {
  CopiesPort,
  NeededPort,
  PoolAccessPort,
  PoolDirectoryPort,
  PoolSpacePort,
  ReplicaVolumePort,
  StoragePort,
} from './storage.port.ts'
import { usableBytesIn } from './storage.rules.ts'
import { type StoredPool, storageRecords } from './storage.store.ts'
import { storageOfUnreachableHost } from './storage.unreachable-host.ts'
import { storageWorkers } from './storage.workers.ts'
import { createTrackingService, type TrackingService } from './tracking/tracking.service.ts'
import { createUploadService, type UploadService } from './uploads/upload.service.ts'
import { createLayerService } from './volumes/layer.service.ts'
import { createVolumeClones, type VolumeClones } from './volumes/volume.clone.ts'
import { createVolumeImports, type VolumeImports } from './volumes/volume.import.ts'
import { refuseIncomplete } from './volumes/volume.incomplete.ts'
import { createVolumeService, type VolumeService } from './volumes/volume.service.ts'

export interface StorageService
  extends Service,
    StoragePort,
    NeededPort,
    CopiesPort,
    PoolDirectoryPort,
    PoolSpacePort,
    ReplicaVolumePort,
    PoolAccessPort,
    PoolFencePort {
  /** This host, as shared pools name it. */
  readonly identity: { self(): Holder }
  readonly pools: PoolService
  readonly poolChanges: PoolChanges
  readonly poolClusters: PoolClusters
  readonly encryption: EncryptionService
  readonly mirrors: PoolMirrorService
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

/** The parts of the machine that storage uses. */
export interface StorageDrivers extends PoolDrivers {
  readonly downloads: DownloadClient
  readonly link: LinkDriver
  /** Absent where there is only one host. */
  readonly peers?: PoolPeers
  readonly imagePeers?: ImagePeers
  /** By default this host is standalone. */
  self?(): Holder
}

/** `ports` are read when they are needed, so they may be set after this. `now` returns milliseconds since 1970. */
export function createStorageService(
  parent: Core,
  drivers: StorageDrivers,
  ports: { readonly usage: StorageUsagePort; readonly imports: ImportPort; readonly peers?: StreamPort },
  now: () => number = () => Date.now(),
): StorageService {
  const core = { ...parent, workers: parent.workers.group() }
  const records = storageRecords(core)
  const recover = (pool: StoredPool) => recoverStorage(context, images, pool)
  const opened = createPoolService(
    core,
    records,
    drivers,
    recover,
    id => ports.usage.volumeIsOpen(id),
    (poolId, bytes): Promise<boolean> => bin.makeRoom(poolId, bytes),
  )
  const { hostId } = core
  const identity = { self: drivers.self ?? (() => ({ hostId, hostName: hostId, clusterId: undefined, generation: 0 })) }
  const self = () => identity.self()
  const claims = createClaims({ core, volumes: records.volumes, driverOf: id => opened.driverOf(id).claims, self })
  const pools = guardedPools(opened, claims, core.log)
  const spaceClaims = createStorageClaims(core, records.uploads)
  const quota = createFileQuota(spaceClaims, records.uploads)
  const withoutBin: BinContext = {
    core,
    pools,
    records,
    claims,
    quota,
    usage: () => ports.usage,
    imports: () => ports.imports,
    now,
  }
  const bin = createBin(withoutBin, volume => volumes.erase(volume.id))
  const context: StorageContext = { ...withoutBin, bin }
  const poolChanges = createPoolChanges(context, drivers.poolTypes, drivers.peers)
  const images = createImageService(context)
  const imageCopies = createImageCopies(context, images, drivers.imagePeers)
  const volumes = createVolumeService(context, imageCopies.bringImage)
  const uploads = createUploadService(context, images)
  const downloads = createDownloadService(context, uploads, images, drivers.downloads)
  const exports = createExportService(context)
  const transfers = createVolumeTransfers(context, drivers.link, () => ports.peers)
  const tracking = createTrackingService(context)
  const poolClusters = createPoolClusters(context, drivers.poolTypes, drivers.peers)
  const { poolTypes } = drivers
  const background = storageWorkers(context, { images, uploads, downloads, exports, transfers, tracking, poolTypes })

  return {
    identity,
    pools,
    poolChanges,
    poolClusters,
    encryption: createEncryptionService(context, drivers.poolTypes),
    mirrors: createPoolMirrorService(context, drivers.poolTypes),
    images,
    imageCopies,
    claims,
    bin,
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
    refuseDisputed: volumes.refuseDisputed,
    describeVolume: volumes.describeVolume,
    isAnyEncrypted: volumes.isAnyEncrypted,
    keepSettings: volumes.keepSettings,
    refuseIncomplete: (volumeId, named) => refuseIncomplete(context, volumeId, named),
    noteCurrentFile: (volumeId, file) => noteCurrentFile(context, volumeId, file),
    layers: createLayerService(context),
    tracking,
    collectGarbage: background.collectGarbage,
    localPoolId: () => pools.localId(),
    listPools: pools.list,
    requirePool(poolId, provisioning) {
      pools.driverOf(poolId)
      if (provisioning === 'thick') pools.refuseThinOnly(poolId)
    },
    async refuseFull(poolId) {
      if (usableBytesIn(await pools.driverOf(poolId).space()) > 0) return
      throw new PoolFull(undefined, `The pool "${(await records.pools.require(poolId)).name}"`)
    },
    spareBytesIn: async poolId => usableBytesIn(await pools.driverOf(poolId).space()),
    async directoryOf(poolId) {
      const driver = pools.driverOf(poolId)
      if (!hasFiles(driver))
        throw new ApiError('invalid_request', 'This pool only stores volumes. Choose another pool.')
      await pools.usable(poolId)
      return driver.rootPath()
    },
    ...poolFences(core.store, drivers.poolTypes),
    sharedPools: pools.sharedPools,
    poolsOnDisks: pools.onDisks,
    whyNeeded: poolClusters.whyNeeded,
    copies: poolClusters.copies,
    whyLostWith: poolClusters.whyLostWith,
    setPlannedDowntime: poolClusters.setPlannedDowntime,
    archives: {
      ...createArchives(context, images),
      describeUrl: downloads.describeUrl,
      download: downloads.archive,
    },
    createVolume: volumes.createVolume,
    deleteVolume: volumes.deleteVolume,
    volumesOwnedBy: volumes.volumesOwnedBy,
    async growVolume(id, sizeBytes) {
      const volume = await volumes.get(id)
      if (volume.config.sizeBytes >= sizeBytes) return
      await pools.usable(volume.config.poolId)
      // LVM rounds up to whole extents, and a size below the actual one would be refused as shrinking.
      const actualBytes = (await pools.driverOf(volume.config.poolId).volumeInfo(volume))?.virtualSizeBytes ?? 0
      await volumes.update(id, { sizeBytes: Math.max(sizeBytes, actualBytes) }, volume.revision)
    },
    disownVolume: async id => void (await records.volumes.update(id, { owner: null })),
    imageForVm: images.imageForVm,
    describeImage: images.describeImage,
    shownImage: images.shownImage,
    imageHere: images.imageHere,
    cloudImages: createCloudImages(context, uploads, downloads),
    bringImage: imageCopies.bringImage,

    async start() {
      await records.images.load(core.workers.signal)
      await records.volumes.load(core.workers.signal)
      await records.bin.load(core.workers.signal)
      await poolChanges.finishInterrupted()
      await pools.start()
      ports.peers?.serveStreams(transfers.serve, TRANSFER_PREFIX)
      await spaceClaims.start()
      await background.start()
      keepClaims(context, self)
    },
    close: core.workers.close,
  }
}

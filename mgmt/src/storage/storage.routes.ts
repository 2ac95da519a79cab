import type { Routes } from '../core/api/http.ts'
import { downloadRoutes } from './download/download.routes.ts'
import { encryptionRoutes } from './encryption/encryption.routes.ts'
import { exportRoutes } from './export/export.routes.ts'
import { imageRoutes } from './images/image.routes.ts'
import { poolMirrorRoutes } from './mirrors/mirror.routes.ts'
import { poolClusterRoutes } from './pools/pool.cluster.routes.ts'
import { poolRoutes } from './pools/pool.routes.ts'
import type { StorageService } from './storage.service.ts'
import { uploadRoutes } from './uploads/upload.routes.ts'
import { volumeRoutes } from './volumes/volume.routes.ts'

/** `/pools`, `/images`, `/volumes`, `/uploads`. */
export function storageRoutes(service: StorageService): Routes {
  return async api => {
    await poolRoutes(service)(api)
    await poolClusterRoutes(service.poolClusters, service.poolChanges)(api)
    await encryptionRoutes(service)(api)
    await poolMirrorRoutes(service.mirrors)(api)
    await imageRoutes(service)(api)
    await volumeRoutes(service)(api)
    await uploadRoutes(service.uploads)(api)
    await downloadRoutes(service.downloads)(api)
    await exportRoutes(service.exports)(api)
  }
}

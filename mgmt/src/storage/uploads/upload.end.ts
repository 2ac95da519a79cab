import { ApiError } from '../../core/api/errors.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { doubtFromNames } from '../content/layout.rules.ts'
import type { ImageService } from '../images/image.service.ts'
import type { StorageContext } from '../storage.context.ts'
import type { StoredUpload } from '../storage.store.ts'
import { withUsableFile } from './upload.prepare.ts'
import { checkWhole, hashUpload, verifyContent } from './upload.verify.ts'

/** The end of an upload: it becomes an image, or is deleted. */
export function createUploadEnd({ core, pools, records, quota }: StorageContext, images: ImageService) {
  const forget = async ({ id, config }: StoredUpload) => {
    await pools.filesOf(config.poolId).deleteUpload(id)
    await records.uploads.delete(id)
    await quota.release(id)
    core.events.resource('uploads', id, 'deleted')
  }

  /** Verifies a complete file, converts it if necessary, and creates the image. */
  const finish = async (record: StoredUpload, imageId: string, task: TaskContext) => {
    const { id, config } = record
    const driver = pools.filesOf(config.poolId)
    try {
      const announced = { ...config, sha512: config.source?.sha512 }
      const sha256 = await hashUpload(driver, { folder: 'uploads', id }, announced, task)
      await withUsableFile({ core, pools, quota }, record, task, async fileId => {
        const file = { folder: 'uploads', id: fileId } as const
        const found = await verifyContent(driver, file, config.kind, task.signal)
        const doubt = doubtFromNames(record.name, config.source?.url.replace(/[?#].*/s, '') ?? '')
        await checkWhole(driver, fileId, found, task.signal, { doubt })
        await images.adopt(imageId, record, fileId, { ...found, sha256 })
      })
    } catch (error) {
      // Such a file cannot be used, so it does not stay in the pool.
      if (error instanceof ApiError && ['verification_failed', 'quota_exceeded'].includes(error.code))
        await forget(record)
      throw error
    }
  }

  return {
    forget,
    finish: (record: StoredUpload, imageId: string, task: TaskContext) =>
      quota.replacing(record, task, () => finish(record, imageId, task)),
  }
}

import { createHash } from 'node:crypto'
import { ApiError } from '../../core/api/errors.ts'
import { tooLarge } from '../content/exported-vm.rules.ts'
import { decodeDescriptor, MAX_DESCRIPTOR_BYTES } from '../content/text.rules.ts'
import type { ImageService } from '../images/image.service.ts'
import { refOf, refuseLocked, type StorageContext } from '../storage.context.ts'
import { checkComplete } from '../storage.rules.ts'
import { createUploadEnd } from '../uploads/upload.end.ts'
import type { ArchivePort } from './archive.port.ts'
import { createBackupFiles } from './backups.ts'
import { createArchiveCopies } from './copies.ts'
import {
  DECOMPRESS_IT,
  DESCRIBE_MS,
  descriptorIn,
  descriptorInHead,
  descriptorInStream,
  isCompressed,
  outOfReach,
} from './descriptor.ts'
import { contentOfParts, withArchivedFiles } from './extract.ts'
import { counted } from './streams.ts'

/** Uploads that hold an exported VM: an OVA, a packed VMware folder or a Proxmox backup, compressed or not. */
export function createArchives(
  context: StorageContext,
  images: ImageService,
): Omit<ArchivePort, 'describeUrl' | 'download'> {
  const { pools } = context
  const { uploads } = context.records
  const { forget } = createUploadEnd(context, images)

  return {
    ...createBackupFiles(context),
    ...createArchiveCopies(context, images),

    async open(uploadId) {
      const record = await uploads.require(uploadId)
      const { poolId, sizeBytes } = record.config
      const ref = refOf('uploads', record)
      refuseLocked(context, ref)
      await pools.usable(poolId)
      const driver = pools.filesOf(poolId)
      checkComplete({ name: record.name, sizeBytes }, await driver.uploadOffset(uploadId))
      const read = (position: number, length: number) =>
        driver.readUpload({ folder: 'uploads', id: uploadId }, position, length)
      if (!(await isCompressed(read))) return { ref, descriptor: await descriptorIn(driver, read, sizeBytes) }
      const signal = AbortSignal.timeout(DESCRIBE_MS)
      const descriptor = await descriptorInStream(read, driver, signal).catch(error => {
        throw signal.aborted ? outOfReach(DECOMPRESS_IT) : error
      })
      return { ref, descriptor }
    },

    describeHead: head => descriptorInHead(head, pools.filesOf(pools.localId())),

    async withFiles(uploadId, task, use) {
      const record = await uploads.require(uploadId)
      return await context.quota.replacing(record, task, () => withArchivedFiles(context, record, task, use))
    },

    async text({ name, poolId, fileId, parts: [part] }) {
      if (part === undefined) return ''
      if (part.sizeBytes > MAX_DESCRIPTOR_BYTES) throw new ApiError('verification_failed', tooLarge(name))
      const file = { folder: 'uploads', id: fileId, part } as const
      return decodeDescriptor(await pools.filesOf(poolId).readUpload(file, 0, part.sizeBytes))
    },

    async digest(file, algorithm, task) {
      const hash = createHash(algorithm)
      const total = file.parts.reduce((sum, part) => sum + part.sizeBytes, 0)
      const content = contentOfParts(pools.filesOf(file.poolId), file)
      for await (const chunk of counted(content, done => task.progress(done, total, 'bytes'))) {
        task.signal.throwIfAborted()
        hash.update(chunk)
      }
      return hash.digest('hex')
    },

    async remove(uploadId) {
      const record = await uploads.get(uploadId)
      if (record !== undefined) await forget(record)
    },
  }
}

import type { Readable } from 'node:stream'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { isSameProject } from '../../core/api/project-id.ts'
import { newId } from '../../core/lib/id.ts'
import { requireStoredShare } from '../../core/shares/share.rules.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { type DownloadSource, redactedUrl } from '../download/download.schema.ts'
import type { ImageService } from '../images/image.service.ts'
import { refOf, refuseLocked, type StorageContext, taskOn } from '../storage.context.ts'
import { checkComplete, checkDeclaredSize, reserveReached, UPLOAD_EXPIRY_MS } from '../storage.rules.ts'
import type { ImageKind, Upload, UploadCreate } from '../storage.schema.ts'
import type { StoredUpload } from '../storage.store.ts'
import { createUploadEnd } from './upload.end.ts'

export interface UploadService {
  list(): Promise<StoredUpload[]>
  get(id: string): Promise<StoredUpload>
  view(record: StoredUpload): Promise<Upload>
  announce(input: Omit<UploadCreate, 'kind'> & { kind?: ImageKind }, source?: DownloadSource): Promise<StoredUpload>
  /** Streams `body` to the disk; `length` is the size declared by the sender, if any. Returns the new offset. */
  append(id: string, offset: number, length: number | undefined, body: Readable): Promise<number>
  complete(id: string, requestor: Requestor): Promise<{ task: Task; imageId: string }>
  remove(id: string): Promise<void>
  /** Removes uploads of this host that were not continued for seven days. */
  expire(poolId: string): Promise<void>
}

const LIMIT = { max: 4_000, noun: 'unfinished upload', advice: 'Complete or cancel some.' }

export function createUploadService(context: StorageContext, images: ImageService): UploadService {
  const { core, pools } = context
  const { uploads } = context.records
  const { forget, finish } = createUploadEnd(context, images)
  /** The request that is sending bytes of an upload, and the promise of its end. */
  const senders = new Map<string, { body: Readable; ended: Promise<unknown> }>()
  const driverOf = (record: StoredUpload) => pools.filesOf(record.config.poolId)
  const offsetOf = (record: StoredUpload) => driverOf(record).uploadOffset(record.id)
  const changed = (id: string, change: 'created' | 'updated' | 'deleted') => core.events.resource('uploads', id, change)

  const tooLarge = (record: StoredUpload, offset: number) =>
    new ApiError('too_large', `The upload exceeds its declared size of ${record.config.sizeBytes} bytes.`, {
      details: { offset },
    })

  const refuseSender = (record: StoredUpload) => {
    if (!senders.has(record.id)) return
    throw new ApiError('locked', `Another request is writing to "${record.name}". Wait for it to finish.`)
  }

  const receive = async (record: StoredUpload, offset: number, body: Readable): Promise<number> => {
    const result = await driverOf(record).appendUpload(record.id, offset, record.config.sizeBytes - offset, body)
    // Also updates the time of its last use.
    await uploads.update(record.id, {})
    changed(record.id, 'updated')
    const details = { offset: result.offset }
    switch (result.end) {
      case 'complete':
        return result.offset
      case 'too-large':
        throw tooLarge(record, result.offset)
      case 'no-space':
        await forget(record)
        throw reserveReached()
      case 'broken':
        throw new ApiError('invalid_request', 'The connection was interrupted. Resume the upload.', {
          details,
        })
    }
  }

  return {
    get: id => uploads.require(id),
    list: () => uploads.list(),

    async view(record) {
      const { id, name, projectId, config, createdAt, updatedAt } = record
      const { kind, sizeBytes, poolId, source } = config
      const download = source && { from: redactedUrl(source.url), taskId: taskOn(context, id) }
      // Its pool may be offline, which must not make the list fail.
      const offset = await offsetOf(record).catch(() => 0)
      return {
        id,
        name,
        projectId,
        kind,
        sizeBytes,
        poolId,
        offset,
        ...(download && { download }),
        createdAt,
        updatedAt,
      }
    },

    async announce(input, source) {
      const { name, projectId, kind = 'disk', sizeBytes, description, poolId = pools.localId() } = input
      const driver = pools.filesOf(poolId)
      await pools.takesNew(poolId)
      if ((await context.records.images.findByName(name, projectId)) !== undefined) {
        throw new ApiError('name_taken', `There is already an image named "${name}". Choose another name.`, {
          details: { name },
        })
      }
      const all = await uploads.list()
      requireStoredShare(all, input, LIMIT)
      // An announcement costs nothing, so those of another project must not block the pool.
      const others = all.filter(other => other.config.poolId === poolId && isSameProject(other, input))
      const pendingBytes = await Promise.all(
        others.map(async o => Math.max(0, o.config.sizeBytes - (await offsetOf(o)))),
      )
      checkDeclaredSize(sizeBytes, pendingBytes, await driver.space())
      const id = newId()
      const config = { poolId, kind, sizeBytes, description, sha256: input.sha256 ?? null, ...(source && { source }) }
      await context.quota.claim(id, input, sizeBytes)
      const record = await uploads
        .create({ id, name, projectId, config, phase: 'ready', hostId: core.hostId })
        .catch(async error => {
          await context.quota.release(id)
          throw error
        })
      changed(record.id, 'created')
      return record
    },

    async append(id, offset, length, body) {
      const record = await uploads.require(id)
      refuseLocked(context, refOf('uploads', record))
      refuseSender(record)
      if (length !== undefined && offset + length > record.config.sizeBytes) {
        throw tooLarge(record, await offsetOf(record))
      }
      const ended = receive(record, offset, body)
      senders.set(id, { body, ended })
      try {
        return await ended
      } finally {
        senders.delete(id)
      }
    },

    async complete(id, requestor) {
      const record = await uploads.require(id)
      const ref = refOf('uploads', record)
      refuseLocked(context, ref)
      refuseSender(record)
      await pools.usable(record.config.poolId)
      checkComplete({ name: record.name, sizeBytes: record.config.sizeBytes }, await offsetOf(record))
      const imageId = newId()
      const task = await core.tasks.start(
        {
          kind: 'image.create',
          title: `Verify upload ${record.name}`,
          targets: [ref, { kind: 'images', id: imageId, name: record.name }],
          requestor: requestor.name,
          cancellable: true,
        },
        task => finish(record, imageId, task),
      )
      return { task, imageId }
    },

    async remove(id) {
      const record = await uploads.require(id)
      refuseLocked(context, refOf('uploads', record))
      await pools.usable(record.config.poolId)
      const sender = senders.get(id)
      sender?.body.destroy()
      await sender?.ended.catch(() => {})
      await forget(record)
    },

    async expire(poolId) {
      const ours = (await uploads.list()).filter(each => each.config.poolId === poolId && each.hostId === core.hostId)
      for (const record of ours) {
        const idle = core.clock.trusted(context.now()) - Date.parse(record.updatedAt)
        if (idle < UPLOAD_EXPIRY_MS || senders.has(record.id) || core.tasks.holder(record.id) !== undefined) continue
        core.log.info({ upload: record.id, name: record.name }, 'removing an upload that was idle for seven days')
        await forget(record)
      }
    },
  }
}

import type { Readable } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { StorageContext } from '../storage.context.ts'
import { checkDeclaredSize, freeSpaceIn, reserveReached } from '../storage.rules.ts'
import type { StoredUpload } from '../storage.store.ts'
import { findPublishedChecksum } from './checksum.find.ts'
import type { Download, DownloadClient, DownloadOptions } from './download.client.ts'
import type { DownloadSource } from './download.schema.ts'

/**
 * Pauses between attempts without progress, in seconds; after the last one the download fails, and can be resumed by
 * the user.
 */
const PAUSES = [1, 2, 5, 10, 30, 60, 120, 300]

export type Receive = (uploadId: string, shouldRetry: boolean, task: TaskContext) => Promise<StoredUpload>

const isTemporary = (error: unknown) => error instanceof ApiError && error.code === 'unavailable'

/** Downloads a file, over as many connections as necessary, and returns its record with everything known by then. */
export function createReceiver(
  { pools, quota, records: { uploads } }: StorageContext,
  client: DownloadClient,
  allowPrivate: () => Promise<boolean>,
): Receive {
  const change = async (id: string, config: Partial<StoredUpload['config']>, source: Partial<DownloadSource> = {}) =>
    await uploads.update(id, ({ config: current }) => ({
      config: { ...current, ...config, ...(current.source && { source: { ...current.source, ...source } }) },
    }))

  /** Stores the checksum that was published with the file. */
  const findChecksum = async (record: StoredUpload, options: DownloadOptions, task: TaskContext) => {
    const { sha256, source } = record.config
    if (source === undefined || sha256 !== null || source.sha512 !== null) return record
    const found = await findPublishedChecksum(source, url => client.text(url, options), task.log)
    if (found === undefined) return record
    const { algorithm, digest } = found
    return await change(record.id, algorithm === 'sha256' ? { sha256: digest } : {}, {
      sha512: algorithm === 'sha512' ? digest : null,
    })
  }

  /** Streams the data of one connection. True when the file is complete. */
  const take = async (record: StoredUpload, opened: Download, task: TaskContext): Promise<boolean> => {
    const { id, config } = record
    const pool = pools.filesOf(config.poolId)
    const { position, sizeBytes, body } = opened
    // The file changed in the meantime, or the server cannot continue.
    if (position === 0) await pool.deleteUpload(id)
    const space = await pool.space()
    if (sizeBytes !== undefined) checkDeclaredSize(sizeBytes - position, [], space)
    await quota.claim(id, record, sizeBytes ?? position)
    await change(id, { sizeBytes: sizeBytes ?? 0 }, { version: opened.version ?? null })
    const most = sizeBytes === undefined ? freeSpaceIn(space).writtenBytes : sizeBytes - position
    const append = (data: Readable) => pool.appendUpload(id, position, most, data)
    const { end, offset } = await (sizeBytes === undefined
      ? quota.receiving(record, position, body, append)
      : append(body))
    task.signal.throwIfAborted()
    if (end === 'no-space' || end === 'too-large') throw reserveReached()
    return sizeBytes === undefined ? end === 'complete' : offset === sizeBytes
  }

  return async (uploadId, shouldRetry, task) => {
    let failures = 0
    for (;;) {
      const { signal } = task
      const options = { allowPrivate: await allowPrivate(), signal }
      let record = await uploads.require(uploadId)
      const pool = pools.filesOf(record.config.poolId)
      const from = await pool.uploadOffset(uploadId)
      let problem = 'The connection was lost'
      try {
        record = await findChecksum(record, options, task)
        const { source, sizeBytes } = record.config
        if (source === undefined || (sizeBytes > 0 && from === sizeBytes)) return record
        let done = from
        const onBytes = (count: number) => {
          done += count
          task.progress(done, total, 'bytes')
        }
        let total = sizeBytes
        const version = source.version ?? undefined
        const opened = await client.open(source.url, { ...options, from, version, onBytes })
        done = opened.position
        total = opened.sizeBytes ?? 0
        try {
          if (await take(record, opened, task)) return await uploads.update(uploadId, await sizeNow(uploadId))
        } finally {
          // An unread body would keep its connection open.
          opened.body.destroy()
        }
      } catch (error) {
        signal.throwIfAborted()
        if (!isTemporary(error) || (from === 0 && !shouldRetry)) throw error
        problem = error instanceof Error ? error.message : String(error)
      }
      const hasMore = (await pool.uploadOffset(uploadId)) > from
      failures = hasMore ? 0 : failures + 1
      const pause = PAUSES[failures]
      if (pause === undefined)
        throw new ApiError('unavailable', `${problem} The partial download was kept: resume it later.`)
      task.log(`${problem} Retrying in ${pause} s`)
      await delay(pause * 1000, undefined, { signal })
    }
  }

  /** The length of a file is only certain when it is complete. */
  async function sizeNow(id: string) {
    const { config } = await uploads.require(id)
    return { config: { ...config, sizeBytes: await pools.filesOf(config.poolId).uploadOffset(id) } }
  }
}

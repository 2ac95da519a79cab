import { ApiError } from '../../core/api/errors.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { type Remedy, remedyFor } from '../content/remedy.rules.ts'
import type { StorageContext } from '../storage.context.ts'
import type { StoredUpload } from '../storage.store.ts'
import { scratchFiles } from './upload.scratch.ts'
import { contentOf } from './upload.verify.ts'

const LOG_TEXT: Record<Remedy['how'], string> = {
  unpack: 'Decompressing the file',
  pad: 'Padding the last sector with zeros',
  convert: 'Converting to qcow2',
}

/**
 * Passes `use` the file of an upload, or a converted one unless it is an ISO or a raw disk: the uploaded data is not
 * changed, so that everything can be repeated. Converted files are scratch files, which are removed unless one became
 * an image.
 */
export async function withUsableFile(
  context: Pick<StorageContext, 'core' | 'pools' | 'quota'>,
  { id: uploadId, projectId, config: { poolId } }: StoredUpload,
  task: TaskContext,
  use: (fileId: string) => Promise<void>,
): Promise<void> {
  const driver = context.pools.filesOf(poolId)
  const scratch = scratchFiles(context)
  let id = uploadId
  const done = new Set<Remedy['how']>()
  const discard = async () => {
    if (id !== uploadId) await scratch.discard(poolId, id)
  }
  try {
    for (;;) {
      if (done.has('convert')) return await use(id)
      const file = { folder: 'uploads', id } as const
      const remedy = remedyFor(await contentOf(driver, file, await driver.sizeOfUpload(file)))
      if (remedy === undefined) return await use(id)
      // Deeply nested archives are a denial-of-service attack.
      if (done.has(remedy.how)) throw new ApiError('verification_failed', 'This file was compressed more than once.')
      done.add(remedy.how)
      task.log(LOG_TEXT[remedy.how])
      const progress = (done: number, total: number) => task.progress(done, total, 'bytes')
      const made = await scratch.create(poolId)
      const from = id
      id = made
      await driver.convertUpload(from, made, remedy, {
        freeSpace: await context.quota.freeSpace({ projectId }, await driver.space()),
        progress,
        signal: task.signal,
      })
      if (from !== uploadId) await scratch.discard(poolId, from)
    }
  } finally {
    await discard()
  }
}

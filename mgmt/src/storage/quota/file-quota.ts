import { Readable } from 'node:stream'
import { ApiError } from '../../core/api/errors.ts'
import { type InProject, projectIdOf } from '../../core/api/project-id.ts'
import { inTurnsByKey } from '../../core/lib/in-turn.ts'
import { formatSize } from '../../core/lib/size.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { FreeSpace, Space } from '../storage.driver.ts'
import { freeSpaceIn } from '../storage.rules.ts'
import type { StorageRecords, StoredUpload } from '../storage.store.ts'
import type { StorageClaims } from './storage-claims.ts'

const GIB = 2 ** 30
/** A download without a length claims this much ahead, so that it needs few commits. */
const STEP_BYTES = 64 * 2 ** 20

type Upload = Pick<StoredUpload, 'id' | 'projectId' | 'config'>
type Waiting = Pick<TaskContext, 'signal' | 'log'>

const isCode = (error: unknown, code: string) => error instanceof ApiError && error.code === code

export type FileQuota = ReturnType<typeof createFileQuota>

/** Keeps files whose size is not known in advance within the storage quota of their project (adr/0120). */
export function createFileQuota(claims: StorageClaims, uploads: StorageRecords['uploads']) {
  const inTurn = inTurnsByKey()
  /** The projects whose turn is taken, with the error for a file that exceeds what their quota has left. */
  const turns = new Map<string, { exceeded?: ApiError | undefined }>()
  /** The files that each export task has packed. */
  const packed = new WeakMap<Waiting, string[]>()

  /** Each such file may take all that the quota has left, so a project with a limit writes one at a time. */
  const oneAtATime = async <T>(owner: InProject, task: Waiting, work: () => Promise<T>): Promise<T> => {
    if ((await claims.quotaOf(owner)) === undefined) return await work()
    const projectId = projectIdOf(owner)
    if (turns.has(projectId)) task.log('Waiting for another import or export of this project')
    const cancelled = Promise.withResolvers<never>()
    const cancel = () => cancelled.reject(task.signal.reason)
    task.signal.addEventListener('abort', cancel)
    const turn = inTurn(projectId, async () => {
      task.signal.removeEventListener('abort', cancel)
      task.signal.throwIfAborted()
      turns.set(projectId, {})
      try {
        return await work()
      } catch (error) {
        throw (isCode(error, 'no_space') && turns.get(projectId)?.exceeded) || error
      } finally {
        turns.delete(projectId)
      }
    })
    return await Promise.race([turn, cancelled.promise])
  }

  /** The limits for a temporary file of a project: those of the pool, or what the quota has left. */
  const freeSpace = async (owner: InProject, space: Space): Promise<FreeSpace> => {
    const inPool = freeSpaceIn(space)
    const quota = await claims.quotaOf(owner)
    if (quota === undefined) return inPool
    const leftBytes = Math.max(0, Math.floor((quota.limitGiB - quota.usedGiB) * GIB))
    if (leftBytes >= inPool.writtenBytes) return inPool
    const message = `This exceeds the project's quota for storage: the file needs more than the ${formatSize(leftBytes)} that are left. Delete what is no longer needed, or ask an administrator to raise the quota.`
    const details = { item: 'storageGiB', limit: quota.limitGiB, used: quota.usedGiB }
    const turn = turns.get(projectIdOf(owner))
    if (turn) turn.exceeded = new ApiError('quota_exceeded', message, { details })
    return { ...inPool, writtenBytes: leftBytes }
  }

  return {
    claim: claims.set,
    release: claims.release,
    freeSpace,

    /** Runs the work that turns an upload into an image or a VM. The result takes its place in the quota. */
    replacing: <T>(upload: Upload, task: Waiting, work: () => Promise<T>) =>
      oneAtATime(upload, task, async () => {
        await claims.release(upload.id)
        try {
          return await work()
        } finally {
          if (await uploads.has(upload.id))
            await claims.set(upload.id, upload, upload.config.sizeBytes, { ignoresLimit: true })
        }
      }),

    /** Packs a file of an export, which then counts. One export is admitted at any use, so that data can always leave. */
    exporting: <T extends { sizeBytes: number }>(
      owner: InProject,
      fileId: string,
      task: Waiting,
      space: () => Promise<Space>,
      pack: (freeSpace: FreeSpace) => Promise<T>,
    ) =>
      oneAtATime(owner, task, async () => {
        const own = packed.get(task) ?? []
        packed.set(task, [...own, fileId])
        const isOnly = claims.exportsOf(owner).every(id => own.includes(id))
        const file = await pack(isOnly ? freeSpaceIn(await space()) : await freeSpace(owner, await space()))
        await claims.set(fileId, owner, file.sizeBytes, { isUpload: false, ignoresLimit: isOnly })
        return file
      }),

    /** Passes `append` the body of a download without a length, and claims its bytes before they are written. */
    async receiving<T>(upload: Upload, position: number, body: Readable, append: (body: Readable) => Promise<T>) {
      let refusal: unknown
      async function* claimed() {
        let received = position
        let claimedBytes = 0
        const claim = async (bytes: number) => {
          await claims.set(upload.id, upload, bytes)
          claimedBytes = bytes
        }
        for await (const chunk of body) {
          received += chunk.length
          if (received > claimedBytes)
            await claim(received + STEP_BYTES)
              .catch(() => claim(received))
              .catch(error => {
                refusal = error
                throw error
              })
          yield chunk
        }
        await claim(received)
      }
      const result = await append(Readable.from(claimed(), { objectMode: false })).catch(error => {
        throw refusal ?? error
      })
      if (refusal !== undefined) throw refusal
      return result
    },
  }
}

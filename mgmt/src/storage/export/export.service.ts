import { Readable } from 'node:stream'
import type { ResourceRef } from '../../core/api/common.schema.ts'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import { succeeds } from '../../core/lib/succeeds.ts'
import { checkLoss } from '../../core/loss/check-loss.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { refOf, refuseLocked, type StorageContext } from '../storage.context.ts'
import type { FreeSpace } from '../storage.driver.ts'
import { notReady } from '../storage.rules.ts'
import { namingPool, scratchPoolFor } from '../uploads/scratch-pool.ts'
import { scratchFiles } from '../uploads/upload.scratch.ts'
import { copyOfVolume } from '../volumes/intent.rules.ts'
import type { ExportPart, ExportPort, PackedDisk } from './export.port.ts'
import type { Export } from './export.schema.ts'
import type { Range } from './range.rules.ts'

/** Counted from the last use; an interrupted download can be resumed until then. */
const KEEP_MS = 24 * 3600 * 1000
/** After the last byte was sent: download managers request several parts at a time, in any order. */
const KEEP_SENT_MS = 10 * 60 * 1000

export interface ExportService extends ExportPort {
  list(): Export[]
  /** Copies a volume that no running VM uses into a qcow2 file. */
  volume(volumeId: string, requestor: Requestor, poolId?: string): Promise<{ task: Task; exportId: string }>
  /** Throws `not_found`. */
  get(id: string): Export
  /** The bytes of a range, in constant memory. */
  read(id: string, range: Range): Readable
  /** Throws `not_found`. */
  remove(id: string): Promise<void>
  /** Removes files that were not downloaded for a long time. */
  expire(): Promise<void>
}

interface Offered {
  view: Omit<Export, 'expiresAt'>
  parts: readonly ExportPart[]
  expiresAt: number
  /** Active downloads: their files are kept. */
  readers: number
}

type ScratchFile = Pick<PackedDisk, 'poolId' | 'fileId'>

const sizeOf = (part: ExportPart) => (part instanceof Uint8Array ? part.length : part.sizeBytes)

/** Files for download. They are scratch files, which the next start of the service removes in any case. */
export function createExportService(context: StorageContext): ExportService {
  const { core, pools, records, quota } = context
  const offered = new Map<string, Offered>()
  /** Their pools were offline. */
  const undeleted = new Set<ScratchFile>()
  const scratch = scratchFiles(context)

  const need = (id: string): Offered => {
    const found = offered.get(id)
    if (found === undefined) throw notFound('export', id)
    return found
  }
  const view = ({ view, expiresAt }: Offered): Export => ({ ...view, expiresAt: new Date(expiresAt).toISOString() })

  const discardFile = async (file: ScratchFile) => {
    if (await succeeds(scratch.discard(file.poolId, file.fileId))) undeleted.delete(file)
    else undeleted.add(file)
  }
  const discard = async (parts: readonly ExportPart[]) => {
    const disks = parts.flatMap(part => (part instanceof Uint8Array ? [] : part))
    // A file that cannot be deleted must not keep a claim.
    for (const { fileId } of disks) await quota.release(fileId)
    for (const disk of disks) await discardFile(disk)
  }
  const remove = async (id: string) => {
    const { parts } = need(id)
    offered.delete(id)
    await discard(parts)
  }

  const checkPool: ExportPort['checkPool'] = async poolId => {
    if (poolId === undefined) return
    pools.filesOf(poolId)
    await pools.takesNew(poolId)
  }

  const pack: ExportPort['pack'] = async (volumeId, format, task, chosenId) => {
    const record = await records.volumes.require(volumeId)
    if (record.phase !== 'ready') throw notReady(record.name)
    const from = pools.driverOf(record.config.poolId)
    const source = from.currentFile(record)
    await from.connect?.(source)
    const { allocatedBytes = 0, virtualSizeBytes = 0 } = (await from.volumeInfo(record)) ?? {}
    const dataBytes = Math.min(allocatedBytes, virtualSizeBytes)
    const isPlain = format === 'qcow2'
    const poolId = chosenId ?? (await scratchPoolFor(context, record.config.poolId, dataBytes, { isPlain }))
    await pools.usable(poolId)
    task.log(`Copying "${record.name}" to the pool "${(await records.pools.require(poolId)).name}"`)
    const [files, fileId] = [pools.filesOf(poolId), await scratch.create(poolId)]
    const progress = (done: number, total: number) => task.progress(done, total, 'bytes')
    const write = async (freeSpace: FreeSpace) => {
      const packed = await files.packDisk(source, fileId, format, { freeSpace, progress, signal: task.signal })
      return { ...packed, poolId, fileId, sizeBytes: await files.sizeOfUpload({ folder: 'uploads', id: fileId }) }
    }
    try {
      return await namingPool(context, poolId, () => quota.exporting(record, fileId, task, () => files.space(), write))
    } catch (error) {
      await discardFile({ poolId, fileId })
      throw error
    }
  }

  const offer: ExportPort['offer'] = (id, of, fileName, parts) => {
    const sizeBytes = parts.reduce((sum, part) => sum + sizeOf(part), 0)
    const createdAt = new Date(context.now()).toISOString()
    const view = { id, of, fileName, sizeBytes, createdAt }
    offered.set(id, { view, parts, expiresAt: context.now() + KEEP_MS, readers: 0 })
  }

  async function* bytes(entry: Offered, { first, last }: Range): AsyncGenerator<Uint8Array> {
    let begin = 0
    entry.readers += 1
    try {
      for (const part of entry.parts) {
        const [from, to] = [Math.max(first - begin, 0), Math.min(last - begin, sizeOf(part) - 1)]
        begin += sizeOf(part)
        if (from > to) continue
        if (part instanceof Uint8Array) yield part.subarray(from, to + 1)
        else yield* pools.filesOf(part.poolId).streamUpload({ folder: 'uploads', id: part.fileId }, from, to, part.key)
        entry.expiresAt = context.now() + KEEP_MS
      }
      if (last === entry.view.sizeBytes - 1) entry.expiresAt = context.now() + KEEP_SENT_MS
    } finally {
      entry.readers -= 1
    }
  }

  return {
    pack,
    offer,
    discard,
    remove,
    checkPool,
    list: () => [...offered.values()].map(view),
    get: id => view(need(id)),
    read: (id, range) => Readable.from(bytes(need(id), range), { objectMode: false }),

    async volume(volumeId, requestor, poolId) {
      await checkPool(poolId)
      const record = await records.volumes.require(volumeId)
      const ref = refOf('volumes', record)
      refuseLocked(context, ref)
      if (context.usage().volumeIsOpen(volumeId)) {
        throw new ApiError('illegal_state', `A running VM uses "${record.name}". Shut the VM down to export it.`)
      }
      // A qcow2 file has no key of its own. Encrypted data only goes to an unencrypted pool if there is no other.
      const ownId = record.config.poolId
      checkLoss({ changes: [copyOfVolume(volumeId, poolId ?? (await scratchPoolFor(context, ownId, 0)))] })
      const exportId = newId()
      // A VM that is started in the meantime would write to the volume that is being copied.
      const targets: ResourceRef[] = [ref, ...context.usage().usersOfVolume(volumeId)]
      const title = `Export volume ${record.name}`
      const spec = {
        kind: 'volume.export',
        title,
        targets,
        verbs: ['export'],
        requestor: requestor.name,
        cancellable: true,
      }
      const task = await core.tasks.start(spec, async task => {
        offer(exportId, ref, `${record.name}.qcow2`, [await pack(volumeId, 'qcow2', task, poolId)])
      })
      return { task, exportId }
    },

    async expire() {
      const old = [...offered].filter(([, { expiresAt, readers }]) => readers === 0 && expiresAt <= context.now())
      for (const [id] of old) await remove(id)
      for (const file of [...undeleted]) await discardFile(file)
    },
  }
}

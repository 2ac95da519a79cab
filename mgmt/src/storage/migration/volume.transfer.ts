import { Readable } from 'node:stream'
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import type { PeerPort } from '../../cluster/cluster.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { counted } from '../../core/lib/counted.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { emptyQcow2 } from '../content/qcow2.rules.ts'
import { aboveReserve } from '../pools/pool.reserve.ts'
import { refOf, refuseUsed, type StorageContext } from '../storage.context.ts'
import { type DiskFile, hasFiles } from '../storage.driver.ts'
import type { StoragePort } from '../storage.port.ts'
import { freeSpaceIn, noSpace, spareIn } from '../storage.rules.ts'
import { scratchFiles } from '../uploads/upload.scratch.ts'
import { builtOn } from '../volumes/layer.service.ts'
import { Provisioning } from '../volumes/provisioning.schema.ts'
import type { SentVolume } from './move.port.ts'

/** The reply of a host that has received a volume. */
export const ReceivedVolume = z.strictObject({
  file: z.strictObject({ path: z.string(), format: z.enum(['qcow2', 'raw']) }),
  sizeBytes: z.number(),
  provisioning: Provisioning.optional(),
})
export type ReceivedVolume = z.infer<typeof ReceivedVolume>

/** The names of the new files are not known here until the other host has created them. */
const NOT_KNOWN_YET: DiskFile = { path: '', format: 'qcow2' }

/**
 * Copies volumes into the pool of another host. The record names that pool before the first byte is sent, and the old
 * one after the move. Each host deletes the remaining files in its own pools.
 */
export interface VolumeTransfers extends Pick<StoragePort, 'sendVolume' | 'abandonSent' | 'watchRoom'> {
  /** With `fillBytes`, a running VM will write that much to the volume. */
  receive(poolId: string, volumeId: string, length: number, body: Readable, fillBytes?: number): Promise<ReceivedVolume>
  /** Deletes the files that volumes of other hosts left in pools that only this one has. */
  removeLeftovers(): Promise<void>
}

export function createVolumeTransfers(
  context: StorageContext,
  exports: StoragePort['exports'],
  peers: () => PeerPort | undefined,
): VolumeTransfers {
  const { core, pools, records } = context
  const { volumes } = records
  const scratch = scratchFiles(context)
  const removing = new Set<string>()
  const receiving = new Set<string>()

  /** True while the owner of a volume is sending it to this pool. */
  const isComing = async (volumeId: string, poolId: string) => {
    const config = (await volumes.get(volumeId))?.config
    return config?.leftIn?.poolId === poolId && config.leftIn.next !== undefined
  }

  const remove = async (id: string) => {
    // Written again first: the deleted files must be those that the record names now.
    const { config } = await volumes.update(id, present => ({ config: present.config }), undefined, { ofAnyHost: true })
    const { leftIn, poolId } = config
    const isOurs = leftIn !== undefined && leftIn.poolId !== poolId && pools.ids().includes(leftIn.poolId)
    if (!isOurs || leftIn.next !== undefined) return
    await pools.driverOf(leftIn.poolId).deleteVolume({ id, config: { file: leftIn.file } })
    const without = ({ leftIn: present, ...others }: typeof config) =>
      isDeepStrictEqual(present, leftIn) ? others : { ...others, ...(present && { leftIn: present }) }
    await volumes.update(id, present => ({ config: without(present.config) }), undefined, { ofAnyHost: true })
    core.events.resource('volumes', id, 'updated')
  }

  return {
    async sendVolume(id, { hostId, poolId, enlarge }, task: TaskContext): Promise<SentVolume> {
      const before = await volumes.require(id)
      const { name, phase, config } = before
      if (phase !== 'ready' || config.leftIn !== undefined)
        throw new ApiError(
          'illegal_state',
          `"${name}" is not ready, or an earlier move of it has not ended. Try again.`,
        )
      refuseUsed(name, context.usage().snapshotsOfVolume(id), 'Delete the snapshots that contain it first.')
      const driver = pools.driverOf(config.poolId)
      const clones = builtOn(await driver.layers.list(), id)
      const users = (await volumes.list()).filter(other => clones.includes(other.id))
      refuseUsed(
        name,
        users.map(other => refOf('volumes', other)),
        'These linked clones are built on it.',
      )
      const other = peers()
      if (other === undefined) throw new ApiError('illegal_state', 'This host belongs to no cluster.')

      const path = `/api/v1/pools/${poolId}/volumes/${id}`
      const sent = (received: ReceivedVolume): SentVolume => {
        const { provisioning: _, leftIn: _left, ...others } = config
        return { ...others, ...received, poolId, leftIn: { poolId: config.poolId, file: driver.currentFile(before) } }
      }
      await volumes.update(id, ({ config }) => ({ config: { ...config, leftIn: { poolId, next: NOT_KNOWN_YET } } }))
      if (enlarge !== undefined) {
        const info = await driver.volumeInfo(before)
        if (info === undefined) throw new ApiError('illegal_state', `A file of "${name}" is missing.`)
        const sizeBytes = info.virtualSizeBytes
        const empty = emptyQcow2(sizeBytes)
        const filled = `${path}?fillBytes=${Math.min(info.allocatedBytes, sizeBytes)}`
        const received = ReceivedVolume.parse(
          await other.send(hostId, filled, Readable.from([empty]), empty.length, task.signal),
        )
        if (received.sizeBytes > sizeBytes) {
          await enlarge(await driver.makeRoom(before, received.sizeBytes))
          await volumes.update(id, present => ({ config: { ...present.config, sizeBytes: received.sizeBytes } }))
        }
        return sent(received)
      }
      const packed = await exports.pack(id, 'qcow2', task)
      try {
        const file = { folder: 'uploads', id: packed.fileId } as const
        const body = counted(pools.filesOf(pools.localId()).streamUpload(file, 0, packed.sizeBytes - 1), done =>
          task.progress(done, packed.sizeBytes, 'bytes'),
        )
        task.log(`Sending "${name}"`)
        return sent(ReceivedVolume.parse(await other.send(hostId, path, body, packed.sizeBytes, task.signal)))
      } finally {
        await exports.discard([packed])
      }
    },

    async abandonSent(id) {
      if (await context.usage().mayHaveLeft(id)) return
      await volumes.update(id, ({ config }) => {
        const { leftIn, ...others } = config
        return { config: leftIn?.next === undefined ? config : { ...others, leftIn: { poolId: leftIn.poolId } } }
      })
    },

    async watchRoom(ids, signal) {
      const coming = await Promise.all(ids.map(async id => (await volumes.require(id)).config.leftIn))
      const poolIds = new Set(coming.flatMap(leftIn => (leftIn?.next === undefined ? [] : [leftIn.poolId])))
      const untilAborted = (either: AbortSignal) =>
        new Promise<void>((resolve, reject) => {
          const end = () => (signal.aborted ? resolve() : reject(either.reason))
          if (either.aborted) end()
          else either.addEventListener('abort', end, { once: true })
        })
      const watch = (poolId: string) =>
        aboveReserve(() => pools.driverOf(poolId).space(), signal, untilAborted, { mayHang: true })
      await Promise.all([...poolIds].map(watch))
    },

    async receive(poolId, volumeId, length, body, fillBytes = 0) {
      const { config } = await volumes.require(volumeId)
      const notMoving = () => new ApiError('illegal_state', 'This volume is not being moved to this pool.')
      if (!(await isComing(volumeId, poolId))) throw notMoving()
      // The copy of a cancelled move may still be written: it must not replace the next one.
      if (receiving.has(volumeId))
        throw new ApiError('in_use', 'An earlier copy of this volume has not ended yet. Try again in a moment.')
      receiving.add(volumeId)
      let fileId: string | undefined
      const files = pools.filesOf(pools.localId())
      try {
        await pools.takesNew(poolId)
        const target = pools.driverOf(poolId)
        const neededBytes = fillBytes > 0 && target.storesZeros ? config.sizeBytes : fillBytes
        const spareBytes = spareIn(await target.space())
        if (neededBytes > spareBytes) throw noSpace(neededBytes, spareBytes, 'Choose another pool.')
        fileId = await scratch.create(pools.localId())
        const { end, offset } = await files.appendUpload(fileId, 0, length, body)
        if (end === 'no-space') throw new ApiError('no_space', 'The pool of the other host is full.')
        if (end !== 'complete' || offset !== length)
          throw new ApiError('unavailable', 'The connection between the hosts was interrupted.')
        const room = freeSpaceIn(await target.space())
        const { signal } = new AbortController()
        const disk = await files.foreignDisk({ folder: 'uploads', id: fileId }, { room, progress: () => {}, signal })
        const provisioning = hasFiles(target) ? config.provisioning : undefined
        await target.deleteVolume({ id: volumeId })
        await target.copyToVolume(disk, volumeId, config.sizeBytes, () => {}, signal, provisioning)
        const file = await target.layers.settle({ id: volumeId })
        if (!(await isComing(volumeId, poolId))) {
          await target.deleteVolume({ id: volumeId })
          throw notMoving()
        }
        // LVM rounds up.
        const made = (await target.volumeInfo({ id: volumeId, config: { file } }))?.virtualSizeBytes ?? 0
        const sizeBytes = Math.max(config.sizeBytes, disk.virtualSizeBytes, made)
        return { file, sizeBytes, ...(provisioning === 'thick' && { provisioning }) }
      } finally {
        if (fileId !== undefined) await scratch.discard(pools.localId(), fileId)
        receiving.delete(volumeId)
      }
    },

    async removeLeftovers() {
      for (const record of (await volumes.list()).filter(each => !core.owns(each))) {
        const { id, config } = record
        const pool = config.leftIn && !config.leftIn.next && (await records.pools.get(config.leftIn.poolId))
        if (!pool || pool.config.shared || !core.owns(pool) || removing.has(id)) continue
        removing.add(id)
        await remove(id)
          .catch(error => core.log.warn({ err: error, volume: id }, 'files of a volume that has moved are still here'))
          .finally(() => removing.delete(id))
      }
    },
  }
}

import { Readable } from 'node:stream'
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import type { PeerPort } from '../../cluster/cluster.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { counted } from '../../core/lib/counted.ts'
import { inTurnsByKey } from '../../core/lib/in-turn.ts'
import { paced } from '../../core/lib/pace.ts'
import { oneByOne } from '../../core/lib/together.ts'
import { emptyQcow2 } from '../content/qcow2.rules.ts'
import type { ExportPort } from '../export/export.port.ts'
import type { StorageContext } from '../storage.context.ts'
import { hasFiles } from '../storage.driver.ts'
import { freeSpaceIn, noSpace, usableBytesIn } from '../storage.rules.ts'
import type { StoredVolume } from '../storage.store.ts'
import { scratchFiles } from '../uploads/upload.scratch.ts'
import { Provisioning } from '../volumes/provisioning.schema.ts'
import { planLayers } from './layers.rules.ts'
import { type DeliverLayer, type LayerHeader, ReceivedLayer, sendLayers, storeLayer } from './layers.transfer.ts'
import type { SentVolume, VolumeMovePort } from './move.port.ts'
import { cleaned, phaseOf, sending } from './move.rules.ts'
import { refuseLinkedClones } from './volume.move.ts'

/** The reply of a host that has received a volume. */
export const ReceivedVolume = z.strictObject({
  file: z.strictObject({ path: z.string(), format: z.enum(['qcow2', 'raw']) }),
  sizeBytes: z.number(),
  provisioning: Provisioning.optional(),
})
export type ReceivedVolume = z.infer<typeof ReceivedVolume>

/**
 * Copies volumes into the pool of another host. The record names that pool before the first byte is sent, and the old
 * one after the move. Each host deletes the remaining files in its own pools.
 */
export interface VolumeTransfers extends Pick<VolumeMovePort, 'prepareTransfer' | 'keepOldFiles'> {
  /** With `fillBytes`, a running VM will write that much to the volume. */
  receive(poolId: string, volumeId: string, length: number, body: Readable, fillBytes?: number): Promise<ReceivedVolume>
  receiveLayer(
    poolId: string,
    volumeId: string,
    length: number,
    body: Readable,
    header: LayerHeader,
  ): Promise<ReceivedLayer>
  /** Deletes the files that volumes of other hosts left in pools that only this one has. */
  removeLeftovers(): Promise<void>
}

export function createVolumeTransfers(
  context: StorageContext,
  exports: ExportPort,
  peers: () => PeerPort | undefined,
): VolumeTransfers {
  const { core, pools, records } = context
  const { volumes } = records
  const scratch = scratchFiles(context)
  const inTurn = inTurnsByKey()
  const receiving = new Set<string>()
  const kept = new Set<string>()
  /** What has arrived completely is stored to the end. */
  const { signal } = new AbortController()

  /** True while the owner of a volume is sending it to this pool. */
  const isIncoming = async (volumeId: string, poolId: string) => {
    const config = (await volumes.get(volumeId))?.config
    return config?.leftIn?.poolId === poolId && phaseOf(config) === 'sending'
  }

  const remove = async (id: string) => {
    // Written again first: the deleted files must be those that the record names now.
    const anyHost = { ofAnyHost: true }
    const { config } = await volumes.update(id, current => ({ config: current.config }), undefined, anyHost)
    const { leftIn, poolId } = config
    const isOurs = leftIn !== undefined && leftIn.poolId !== poolId && pools.ids().includes(leftIn.poolId)
    if (!isOurs || leftIn.next !== undefined) return
    await pools.driverOf(leftIn.poolId).deleteVolume({ id, config: { file: leftIn.file } })
    // The owner may have begun another move in the meantime.
    const next = (current: typeof config) => (isDeepStrictEqual(current.leftIn, leftIn) ? cleaned(current) : current)
    await volumes.update(id, current => ({ config: next(current.config) }), undefined, anyHost)
    core.events.resource('volumes', id, 'updated')
  }

  const removeIfLeft = (id: string) =>
    inTurn(id, async () => {
      const record = await volumes.get(id)
      const leftIn = record && !core.owns(record) ? record.config.leftIn : undefined
      const pool = leftIn && !leftIn.next && (await records.pools.get(leftIn.poolId))
      if (!pool || pool.config.shared || !core.owns(pool) || !(await pools.isOnline(pool.id))) return
      if (!receiving.has(id) && !kept.has(id)) await remove(id)
    })
  const removeLeftovers = async () => {
    const moved = (await volumes.list()).filter(({ config }) => config.leftIn !== undefined)
    await oneByOne(moved, ({ id }) => removeIfLeft(id))
  }

  /** Has `store` write what the owner of a volume sends to a pool of this host. */
  const accepting = async <T>(poolId: string, volumeId: string, store: (volume: StoredVolume) => Promise<T>) => {
    const volume = await volumes.require(volumeId)
    const notMoving = () => new ApiError('illegal_state', 'This volume is not being moved to this pool.')
    const isShared = (await records.pools.get(poolId))?.config.shared
    if (isShared || !(await isIncoming(volumeId, poolId))) throw notMoving()
    // The copy of a cancelled move may still be written: it must not replace the next one.
    if (receiving.has(volumeId))
      throw new ApiError('in_use', 'An earlier copy of this volume has not finished yet. Try again in a moment.')
    receiving.add(volumeId)
    try {
      const stored = await store(volume)
      if (await isIncoming(volumeId, poolId)) return stored
      await pools.driverOf(poolId).deleteVolume({ id: volumeId })
      throw notMoving()
    } finally {
      receiving.delete(volumeId)
      // The files of a move that was aborted meanwhile could not be deleted until now. `removeLeftovers` retries that.
      if (!(await isIncoming(volumeId, poolId))) await removeIfLeft(volumeId).catch(() => {})
    }
  }

  return {
    removeLeftovers,

    keepOldFiles(volumeIds) {
      for (const id of volumeIds) kept.add(id)
      return {
        [Symbol.dispose]() {
          for (const id of volumeIds) kept.delete(id)
        },
      }
    },

    async prepareTransfer(id, { hostId, poolId, isMirror, snapshotFiles, pace }, task) {
      const before = await volumes.require(id)
      const { name, phase, config } = before
      if (phase !== 'ready' || phaseOf(config) !== 'none')
        throw new ApiError('illegal_state', `"${name}" is not ready, or an earlier move has not finished. Try again.`)
      await refuseLinkedClones(context, before)
      const driver = pools.driverOf(config.poolId)
      const peer = peers()
      if (peer === undefined) throw new ApiError('illegal_state', 'This host is not in a cluster.')

      const leftIn = { poolId: config.poolId, file: driver.currentFile(before) }
      const put = (rest: string, body: Readable, length: number) =>
        peer.send(hostId, `/api/v1/pools/${poolId}/volumes/${id}${rest}`, body, length, task.signal)
      const begin = () => volumes.update(id, current => ({ config: sending(current.config, poolId) }))

      if (snapshotFiles !== undefined) {
        const current = await driver.layers.behind(leftIn.file)
        const planned = planLayers(await driver.layers.list(), { id, current, snapshotFiles, isOpen: isMirror })
        const isShared = (await records.pools.require(poolId)).config.shared
        // Two pools may be the same directory of a server: the copy would replace what it reads.
        if (isShared && (await pools.driverOf(poolId).listVolumeIds()).includes(id))
          throw new ApiError('illegal_state', 'The target pool already has files of this volume. Choose another pool.')
        // Only the owner writes to a shared pool: the work of another host could outlast an aborted move.
        const deliver: DeliverLayer = async (header, body, length) => {
          if (isShared) return await storeLayer(context, before, poolId, { header, body, length }, task.signal)
          const query = new URLSearchParams(Object.entries(header).map(([key, value]) => [key, String(value)]))
          return ReceivedLayer.parse(await put(`/layers?${query}`, body, length))
        }
        await begin()
        const layers = await sendLayers(context, before, planned, { current, isOpen: isMirror, pace, deliver }, task)
        const file = layers[current.path]
        if (file === undefined) throw new Error('the current file was not sent')
        return { sent: { ...config, poolId, file, leftIn: { ...leftIn, file: current }, layers }, growTo: undefined }
      }

      const send = async (query: string, body: Readable, length: number) => {
        const received = ReceivedVolume.parse(await put(query, body, length))
        const { provisioning: _, ...thin } = config
        return { ...thin, ...received, poolId, leftIn } satisfies SentVolume
      }
      await begin()
      if (isMirror) {
        const info = await driver.volumeInfo(before)
        if (info === undefined) throw new ApiError('illegal_state', `A file of "${name}" is missing.`)
        const { virtualSizeBytes, allocatedBytes } = info
        const empty = emptyQcow2(virtualSizeBytes)
        const query = `?fillBytes=${Math.min(allocatedBytes, virtualSizeBytes)}`
        const sent = await send(query, Readable.from([empty]), empty.length)
        const growTo = sent.sizeBytes > virtualSizeBytes ? await driver.allocate(before, sent.sizeBytes) : undefined
        return { sent, growTo }
      }
      const packed = await exports.pack(id, 'qcow2', task, { isForMigration: true })
      try {
        const file = { folder: 'uploads', id: packed.fileId } as const
        const content = pools.filesOf(pools.localId()).streamUpload(file, 0, packed.sizeBytes - 1)
        const body = counted(pace ? content.compose(paced(pace)) : content, done =>
          task.progress(done, packed.sizeBytes, 'bytes'),
        )
        task.log(`Sending "${name}"`)
        return { sent: await send('', body, packed.sizeBytes), growTo: undefined }
      } finally {
        await exports.discard([packed])
      }
    },

    receive: (poolId, volumeId, length, body, fillBytes = 0) =>
      accepting(poolId, volumeId, async ({ config }) => {
        await pools.takesNew(poolId)
        const [files, target] = [pools.filesOf(pools.localId()), pools.driverOf(poolId)]
        const neededBytes = fillBytes > 0 && target.storesZeros ? config.sizeBytes : fillBytes
        const spareBytes = usableBytesIn(await target.space())
        if (neededBytes > spareBytes) throw noSpace(neededBytes, spareBytes, 'Choose another pool.')
        const fileId = await scratch.create(pools.localId())
        try {
          const { end, offset } = await files.appendUpload(fileId, 0, length, body)
          if (end === 'no-space') throw new ApiError('no_space', 'The pool on the target host is full.')
          if (end !== 'complete' || offset !== length)
            throw new ApiError('unavailable', 'The connection between the hosts was interrupted.')
          const freeSpace = freeSpaceIn(await target.space())
          const disk = await files.foreignDisk({ folder: 'uploads', id: fileId }, { freeSpace, progress() {}, signal })
          const provisioning = hasFiles(target) ? config.provisioning : undefined
          await target.deleteVolume({ id: volumeId })
          await target.copyToVolume(disk, volumeId, config.sizeBytes, () => {}, signal, provisioning)
          const file = await target.layers.ensurePermanentName({ id: volumeId })
          // LVM rounds up.
          const made = (await target.volumeInfo({ id: volumeId, config: { file } }))?.virtualSizeBytes ?? 0
          const sizeBytes = Math.max(config.sizeBytes, disk.virtualSizeBytes, made)
          return { file, sizeBytes, ...(provisioning === 'thick' && { provisioning }) }
        } finally {
          await scratch.discard(pools.localId(), fileId)
        }
      }),

    receiveLayer: (poolId, volumeId, length, body, header) =>
      accepting(poolId, volumeId, volume => storeLayer(context, volume, poolId, { header, body, length }, signal)),
  }
}

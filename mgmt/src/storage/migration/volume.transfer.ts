import type { Duplex } from 'node:stream'
import { isDeepStrictEqual } from 'node:util'
import type { PeerStream, StreamPort } from '../../cluster/cluster.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { inTurnsByKey } from '../../core/lib/in-turn.ts'
import { oneByOne } from '../../core/lib/together.ts'
import type { StorageContext } from '../storage.context.ts'
import { namingPool } from '../uploads/scratch-pool.ts'
import type { LinkDriver } from './link.driver.ts'
import type { VolumeMovePort } from './move.port.ts'
import { cleaned, phaseOf } from './move.rules.ts'
import { type Accept, transferReceiver } from './transfer.receive.ts'
import { transferSender } from './transfer.send.ts'

/**
 * Copies volumes into the pool of another host. The record names that pool before the first byte is sent, and the old
 * one after the move. Each host deletes the remaining files in its own pools.
 */
export interface VolumeTransfers extends Pick<VolumeMovePort, 'prepareTransfer' | 'keepOldFiles'> {
  /** Serves a stream of another host, whose path begins with `TRANSFER_PREFIX`. */
  serve(stream: Duplex, from: PeerStream): void
  /** Deletes the files that volumes of other hosts left in pools that only this one has. */
  removeLeftovers(): Promise<void>
}

export function createVolumeTransfers(
  context: StorageContext,
  link: LinkDriver,
  peers: () => StreamPort | undefined,
): VolumeTransfers {
  const { core, pools, records } = context
  const { volumes } = records
  const inTurn = inTurnsByKey()
  const receiving = new Set<string>()
  const kept = new Set<string>()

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

  const accepting: Accept = async (poolId, volumeId, store) => {
    const volume = await volumes.require(volumeId)
    const notMoving = () => new ApiError('illegal_state', 'This volume is not being moved to this pool.')
    const isShared = (await records.pools.get(poolId))?.config.shared
    if (isShared || !(await isIncoming(volumeId, poolId))) throw notMoving()
    // The copy of a cancelled move may still be written: it must not replace the next one.
    if (receiving.has(volumeId))
      throw new ApiError('in_use', 'An earlier copy of this volume has not finished yet. Try again in a moment.')
    receiving.add(volumeId)
    try {
      const stored = await namingPool(context, poolId, () => store({ volume, poolId }))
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

    prepareTransfer: transferSender(context, link, peers),
    serve: transferReceiver(context, link, accepting),
  }
}

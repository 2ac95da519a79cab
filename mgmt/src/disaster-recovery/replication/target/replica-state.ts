import { diskName } from '../../../backups/catalog/disk-name.rules.ts'
import { ApiError } from '../../../core/api/errors.ts'
import { isSameValue } from '../../../core/kinds/unknown-fields.ts'
import { inTurnsByKey } from '../../../core/lib/in-turn.ts'
import { parseContents } from '../../../vms/backup/contents.rules.ts'
import { retentionOf } from '../../standby/points.rules.ts'
import type { Held, StoredStandby } from '../../standby/standby.kind.ts'
import { allVolumeIds, volumeIdsOf } from '../../standby/standby.store.ts'
import { isOfVm } from '../../standby/update.ts'
import type { Commit } from '../engine/engine.driver.ts'
import type { ReplicationContext } from '../replication.context.ts'
import { discardVolume } from './volumes.ts'

export function heldOf(commit: Commit, note: string): Held {
  const { config, networks } = parseContents(note)
  const networkIds = new Set(config.nics.map(({ networkId }) => networkId))
  return {
    backupTime: commit.capturedAt,
    contents: note,
    networks: [...networkIds].map(id => ({ id, name: networks[id] ?? id })),
    disks: config.disks.flatMap(({ id }) => {
      const disk = commit.disks.find(({ name }) => name === diskName(id))
      return disk ? [{ id, volumeId: disk.volumeId, sizeBytes: disk.sizeBytes, overlay: null }] : []
    }),
    writtenBytes: 0,
  }
}

export type ReplicaStates = ReturnType<typeof replicaStates>

/** Keeps the records of replicas in line with the engine, whose commit alone decides what a replica holds. */
export function replicaStates(context: ReplicationContext) {
  const { core, engine, standbys } = context
  const inTurn = inTurnsByKey()

  const storeHeld = async (standby: StoredStandby, held: Held | null) => {
    const before = await standbys.get(standby)
    if (before.held?.contents === held?.contents && isSameValue(before.held?.disks, held?.disks)) return
    // Without a commit, the volumes are still the best start for a new copy.
    const unheld = [...(before.incoming ?? []), ...(held ? [] : (before.held?.disks ?? []))]
    const incoming = unheld.filter(({ volumeId }) => !volumeIdsOf(held).includes(volumeId))
    const kept = [...volumeIdsOf(held), ...incoming.map(({ volumeId }) => volumeId)]
    const spareVolumeIds = allVolumeIds(before).filter(id => !kept.includes(id))
    // The error may be that of a pool which the replica has just left.
    await standbys.change(standby, {
      held,
      incoming,
      spareVolumeIds,
      ...(spareVolumeIds.length > 0 && { error: null }),
    })
  }

  /** Returns the newest commit. `writtenBytes` are those of the transfer that has just made it. */
  const publish = (standby: StoredStandby, writtenBytes?: number) =>
    inTurn(standby.id, async () => {
      const { commit } = await engine.state(standby.id)
      const shown = await standbys.cycleOf(standby)
      if (commit !== null && commit.checkpoint === shown?.position && writtenBytes === undefined) return commit
      const note = commit && (await engine.note(standby.id))
      await storeHeld(standby, commit && note ? heldOf(commit, note) : null)
      if (commit !== null)
        await standbys.noteCycle(standby, {
          position: commit.checkpoint,
          at: commit.capturedAt,
          writtenBytes: writtenBytes ?? 0,
        })
      return commit
    })

  /** `nowMs` is when the source was last heard, so that a paused or abandoned replica keeps its points. */
  const expire = async ({ id, config }: StoredStandby, nowMs: number) => {
    const { hours } = retentionOf(config, [])
    await engine.expire(id, hours === 0 ? Number.MAX_SAFE_INTEGER : core.clock.trusted(nowMs) - hours * 3_600_000)
  }

  return {
    publish,
    expire,

    /** With a removed disk for as long as points have it, because its overwritten blocks stay as long. */
    async retentionOf(standby: StoredStandby, disks: readonly { volumeId: string; sizeBytes: number }[]) {
      const { keyVolumeIds = [] } = await standbys.get(standby)
      const former = (await engine.state(standby.id)).volumeIds
        .filter(id => !keyVolumeIds.includes(id) && !disks.some(({ volumeId }) => volumeId === id))
        .flatMap(id => context.ports.storage.describeVolume(id) ?? [])
      return retentionOf(standby.config, [...disks, ...former])
    },

    addSpare: (standby: StoredStandby, volumeIds: string[], { isKey = false } = {}) =>
      inTurn(standby.id, async () => {
        const { spareVolumeIds, keyVolumeIds = [] } = await standbys.get(standby)
        const keys = isKey && {
          keyVolumeIds: [...keyVolumeIds.filter(id => spareVolumeIds.includes(id)), ...volumeIds],
        }
        await standbys.change(standby, { spareVolumeIds: [...spareVolumeIds, ...volumeIds], ...keys })
      }),

    confirm: (standby: StoredStandby, position: string, at: string) =>
      inTurn(standby.id, async () => {
        const { commit, isSealed } = await engine.state(standby.id)
        if (isSealed || commit?.checkpoint !== position)
          throw new ApiError('illegal_state', 'The replica has changed during the cycle.')
        await standbys.noteCycle(standby, { position, at, writtenBytes: 0 })
      }),

    /** No transfer will finish the volumes that one has begun to fill, so they become spare. */
    async seal(standby: StoredStandby): Promise<void> {
      await engine.setSealed(standby.id, true)
      await publish(standby)
      const { held, incoming = [], spareVolumeIds } = await standbys.get(standby)
      if (held === null || incoming.length === 0) return
      const unfinished = incoming.map(({ volumeId }) => volumeId)
      await standbys.change(standby, { incoming: [], spareVolumeIds: [...spareVolumeIds, ...unfinished] })
    },

    /** Makes the volumes equal the newest commit, and deletes those that no point needs. The caller has the lock. */
    async settle(standby: StoredStandby, signal: AbortSignal): Promise<void> {
      await publish(standby)
      // A log that arrives meanwhile may drop a volume that an unapplied one still writes to.
      const { spareVolumeIds: spare } = await standbys.get(standby)
      await engine.apply(standby.id, signal).finally(() => publish(standby))
      await expire(standby, Date.parse((await standbys.cycleOf(standby))?.at ?? '') || 0)
      const { volumeIds: needed } = await engine.state(standby.id)
      const unused = spare.filter(id => !needed.includes(id))
      if (unused.length === 0) return
      await inTurn(standby.id, async () => {
        const { spareVolumeIds } = await standbys.change(standby)
        // A failover has given copies to a VM.
        for (const id of spareVolumeIds)
          if (unused.includes(id) && !isOfVm(context, id)) await discardVolume(context, id)
        await standbys.change(standby, { spareVolumeIds: spareVolumeIds.filter(id => !unused.includes(id)) })
      })
    },
  }
}

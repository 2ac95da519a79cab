import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import type { LayerPort } from '../../storage/volumes/layer.port.ts'
import { MAX_BYTES, pack, unpack, writeWhole } from '../context/firmware.ts'
import type { SnapshotRecords } from '../snapshots/snapshot.store.ts'
import { hostStateOf } from './migration.plan.ts'
import { migrationStore, ownerOf, snapshotStateStore } from './migration.store.ts'

/** Memory stays on the host that has saved it, for the case that the VM returns. */
export const MIGRATED_PARTS = ['firmware', 'tpm'] as const

/**
 * The states of firmware and TPM that belong to snapshots. They are files on the host of the VM: until its next host
 * has stored them, they are in records that all hosts see.
 */
export interface SnapshotStates {
  pack(vmId: string, snapshotIds: readonly string[]): Promise<void>
  /** Stores them on this host. It is idempotent. */
  unpack(snapshotIds: readonly string[]): Promise<void>
  /** Deletes those of snapshots that now belong to other hosts. */
  removeOthers(): Promise<void>
  /** Deletes what a migration left during which the service ended. */
  cleanUp(): Promise<void>
}

export function createSnapshotStates(
  core: Pick<Core, 'store' | 'owns' | 'tasks'>,
  snapshots: Pick<SnapshotRecords, 'all'>,
  layers: Pick<LayerPort, 'statePath' | 'stateBytes' | 'removeState'>,
): SnapshotStates {
  const { store } = core
  const attached = snapshotStateStore(core)

  const removeOthers = async () => {
    for (const { id } of [...snapshots.all()].filter(each => !core.owns(each))) {
      if ((await layers.stateBytes(id)) === 0) continue
      // The store is the first to know when this host has got it back.
      const owner = await ownerOf(store, 'snapshots', id)
      if (owner !== undefined && !core.owns(owner)) await layers.removeState(id, MIGRATED_PARTS)
    }
  }

  return {
    removeOthers,

    async pack(vmId, snapshotIds) {
      for (const id of snapshotIds) {
        const variables = await pack(layers.statePath(id, 'firmware'))
        const tpm = await pack(layers.statePath(id, 'tpm'))
        if ((variables?.length ?? 0) + (tpm?.length ?? 0) > MAX_BYTES)
          throw new ApiError(
            'illegal_state',
            'The firmware state of a snapshot is too large to be migrated. Delete the snapshot first.',
          )
        await attached.put(id, { vmId, ...(variables && { variables }), ...(tpm && { tpm }) })
      }
    },

    async unpack(snapshotIds) {
      const found = snapshotIds.map(async id => {
        const state = (await attached.get(id))?.value
        if (state === undefined) throw new Error(`the firmware state of the snapshot ${id} is missing`)
        return { id, ...state }
      })
      for (const { id, variables, tpm } of await Promise.all(found)) {
        await layers.removeState(id, MIGRATED_PARTS)
        if (variables !== undefined) await writeWhole(layers.statePath(id, 'firmware'), await unpack(variables))
        if (tpm !== undefined) await writeWhole(layers.statePath(id, 'tpm'), await unpack(tpm))
      }
    },

    async cleanUp() {
      await removeOthers()
      for (const { id: snapshotId, value, revision } of await attached.list()) {
        const { vmId } = value
        const owner = await ownerOf(store, 'vms', vmId)
        const isOurs = owner === undefined || core.owns(owner)
        const isWanted = hostStateOf(await migrationStore(core).get(vmId))?.snapshots?.includes(snapshotId) === true
        if (isOurs && !isWanted && !core.tasks.isLocked(vmId)) await attached.delete(snapshotId, revision)
      }
    },
  }
}

import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { recordKey } from '../../core/store/keys.ts'
import type { LayerPort } from '../../storage/volumes/layer.port.ts'
import type { SnapshotRecords } from '../snapshots/snapshot.store.ts'
import { arrivalStore, Owned, SnapshotState, STATES, stateKey } from './arrival.store.ts'
import { MAX_BYTES, pack, unpack, writeWhole } from './firmware.ts'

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
  /** Deletes the files of a move during which the service ended. */
  cleanUp(): Promise<void>
}

export function createSnapshotStates(
  core: Pick<Core, 'store' | 'owns' | 'tasks'>,
  snapshots: Pick<SnapshotRecords, 'all'>,
  layers: Pick<LayerPort, 'statePath' | 'stateBytes' | 'removeState'>,
): SnapshotStates {
  const { store } = core

  const removeOthers = async () => {
    for (const { id } of [...snapshots.all()].filter(each => !core.owns(each))) {
      if ((await layers.stateBytes(id)) === 0) continue
      // The store is the first to know when this host has got it back.
      const owner = Owned.safeParse((await store.get(recordKey('snapshots', id)))?.value).data
      if (owner !== undefined && !core.owns(owner)) await layers.removeState(id)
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
            'The firmware state of a snapshot is too large to be moved. Delete it first.',
          )
        const state: SnapshotState = { vmId, ...(variables && { variables }), ...(tpm && { tpm }) }
        await store.commit([{ op: 'put', key: stateKey(id), value: state }])
      }
    },

    async unpack(snapshotIds) {
      const found = snapshotIds.map(async id => {
        const entry = await store.get(stateKey(id))
        if (entry === undefined) throw new Error(`the firmware state of the snapshot ${id} is missing`)
        return { id, ...parseStored(SnapshotState, entry.value) }
      })
      for (const { id, variables, tpm } of await Promise.all(found)) {
        await layers.removeState(id)
        if (variables !== undefined) await writeWhole(layers.statePath(id, 'firmware'), await unpack(variables))
        if (tpm !== undefined) await writeWhole(layers.statePath(id, 'tpm'), await unpack(tpm))
      }
    },

    async cleanUp() {
      await removeOthers()
      for (const { key, value, revision } of (await store.list(STATES)).entries) {
        const { vmId } = parseStored(SnapshotState, value)
        const owner = Owned.safeParse((await store.get(recordKey('vms', vmId)))?.value).data
        const isOurs = owner === undefined || core.owns(owner)
        const { arrival } = (await arrivalStore(store).get(vmId)) ?? {}
        const isWanted = arrival?.left?.snapshots?.includes(key.slice(STATES.length)) === true
        if (!isOurs || isWanted || core.tasks.holder(vmId) !== undefined) continue
        // A later move has written it again.
        await store.commit([{ op: 'delete', key }], [{ key, revision }])
      }
    },
  }
}

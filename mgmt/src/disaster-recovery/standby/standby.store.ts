import type { ResourceRef } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { joinWrites, transact } from '../../core/kinds/transaction.ts'
import {
  type Held,
  type ReplicaCycle,
  replicaCycleRecord,
  type StandbyState,
  type StoredStandby,
  standbyKind,
  standbyStateRecord,
} from './standby.kind.ts'
import { standbyRef } from './standby.rules.ts'

const EMPTY = { held: null, isSettled: true, spareVolumeIds: [], error: null, lastTest: null }

export const volumeIdsOf = (held: Held | null | undefined): string[] => held?.disks.map(disk => disk.volumeId) ?? []

export const allVolumeIds = ({ held, incoming = [], spareVolumeIds }: StandbyState): string[] => [
  ...volumeIdsOf(held),
  ...incoming.map(disk => disk.volumeId),
  ...spareVolumeIds,
]

export type StandbyStates = ReturnType<typeof standbyStates>

/** What the standby VMs hold. */
export function standbyStates(core: Core) {
  const records = openRecords(core.store, standbyStateRecord)
  const cycles = openRecords(core.store, replicaCycleRecord)
  const standbys = openKind(core, standbyKind)
  /** By the id of each volume. */
  const holders = new Map<string, ResourceRef>()
  const note = (id: string, state: StandbyState | undefined) => {
    for (const [volumeId, holder] of holders) if (holder.id === id) holders.delete(volumeId)
    if (state === undefined) return
    for (const volumeId of allVolumeIds(state)) holders.set(volumeId, standbyRef({ id, name: state.name }))
  }
  const cycleOf = async ({ id }: StoredStandby) => (await cycles.get(id))?.value
  const get = async (standby: StoredStandby): Promise<StandbyState> => {
    const state = (await records.get(standby.id))?.value ?? { name: standby.name, ...EMPTY }
    const cycle = standby.config.replication && (await cycleOf(standby))
    if (state.held === null || cycle === undefined) return state
    return { ...state, held: { ...state.held, backupTime: cycle.at, writtenBytes: cycle.writtenBytes } }
  }

  return {
    get,
    cycleOf,
    async noteCycle({ id }: StoredStandby, cycle: ReplicaCycle): Promise<void> {
      if (await standbys.has(id)) await cycles.put(id, cycle)
      core.events.resource('standby-vms', id, 'updated')
    },
    load: (signal: AbortSignal) => records.follow((id, record) => note(id, record?.value), { signal, log: core.log }),
    /** The standby that a volume belongs to. Nothing else may change it, because updates only write differences. */
    holderOf: (volumeId: string) => holders.get(volumeId),

    async requireHeld(standby: StoredStandby): Promise<Held> {
      const { held } = await get(standby)
      if (held !== null) return held
      throw new ApiError('illegal_state', `"${standby.name}" has no complete state yet. Wait for its first update.`)
    },

    /** Always writes, so that an earlier commit with an unknown outcome cannot take effect later. */
    async change({ id, name }: StoredStandby, change: Partial<StandbyState> = {}): Promise<StandbyState> {
      let next: StandbyState = { name, ...EMPTY }
      await transact(core.store, [
        async () => {
          if (!(await standbys.has(id))) throw new ApiError('not_found', `"${name}" is no longer a standby VM.`)
          const before = await records.get(id)
          next = { ...EMPTY, ...before?.value, ...change, name }
          return joinWrites(await records.putting(id, next)(), {
            reads: [records.condition(id, before?.revision ?? 0)],
          })
        },
      ])
      note(id, next)
      core.events.resource('standby-vms', id, 'updated')
      return next
    },

    /** Without cycles, no recovery point expires. */
    async pause({ id }: StoredStandby): Promise<void> {
      await standbys.update(id, ({ config }) => ({ config: { ...config, enabled: false } }))
    },

    /** Leaves its volumes alone. One commit, because a replica without its state would write to them again. */
    async forget({ id }: StoredStandby): Promise<void> {
      for (let current = await standbys.get(id); current !== undefined; current = await standbys.get(id))
        await transact(core.store, [records.deleting(id), cycles.deleting(id), standbys.deleting(current)])
      note(id, undefined)
      core.events.resource('standby-vms', id, 'deleted')
    },
  }
}

import type { Core } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { isSameValue } from '../../core/kinds/unknown-fields.ts'
import { inTurnsByKey } from '../../core/lib/in-turn.ts'
import { type ReplicationProgress, replicationKind, replicationProgressRecord } from './replication.kind.ts'

const EMPTY: ReplicationProgress = {
  standby: null,
  seedVmId: null,
  sharesHost: false,
  replicaTime: null,
  error: null,
  activity: null,
  lastCycle: null,
  lastComparison: null,
}

export type ProgressStore = ReturnType<typeof progressStore>

/** How far each replication has come. */
export function progressStore({ store }: Pick<Core, 'store'>) {
  const records = openRecords(store, replicationProgressRecord)
  const inTurn = inTurnsByKey()
  return {
    get: async (id: string) => (await records.get(id))?.value ?? EMPTY,
    /** Precedes the replication itself, which another host may begin to run at once. */
    begin: (id: string, seedVmId: string | null) => records.put(id, { ...EMPTY, seedVmId }),
    /** Writes nothing if nothing changes, or the replication has been deleted. */
    change: (id: string, change: Partial<ReplicationProgress>) =>
      inTurn(id, async () => {
        if (!(await readKind(store, replicationKind).has(id))) return
        await records.change(id, current => {
          const next = { ...EMPTY, ...current?.value, ...change }
          return isSameValue(next, current?.value) ? undefined : next
        })
      }),
    forget: (id: string) => inTurn(id, async () => (await records.has(id)) && (await records.delete(id))),
  }
}

import type { Core } from '../api/ports.ts'
import type { RecordType } from './declarations.ts'
import { openRecords } from './record-store.ts'

/** Below this feature level, they wait only in memory. */
const SAVED_LEVEL = 5

export type WaitingCore = Pick<Core, 'hostStore' | 'level' | 'log'>

/**
 * Changes to records of the cluster that wait for quorum. They outlast a restart, which is how many losses of quorum end:
 * otherwise nothing would resolve an alert that users have been told about.
 */
export function waitingChanges<V>({ hostStore, level, log }: WaitingCore, type: RecordType<V>) {
  const records = openRecords(hostStore, type)
  const changes = new Map<string, V>()
  const saved = new Set<string>()
  /** Alerts have to go on while the system disk is full. */
  const onlyInMemory = (error: unknown) => log.warn({ err: error }, 'a change that waits for quorum was not saved')

  return {
    all: changes as ReadonlyMap<string, V>,
    async load(): Promise<void> {
      for (const { id, value } of await records.listReadable()) {
        changes.set(id, value)
        saved.add(id)
      }
    },
    set: (id: string, change: V): void => void changes.set(id, change),
    /** To be called once a change is known to have to wait. */
    async save(id: string): Promise<void> {
      const change = changes.get(id)
      if (change === undefined || level.current() < SAVED_LEVEL) return
      saved.add(id)
      await records.put(id, change).catch(onlyInMemory)
    },
    async delete(id: string): Promise<void> {
      changes.delete(id)
      if (saved.delete(id)) await records.delete(id).catch(onlyInMemory)
    },
  }
}

import { z } from 'zod'
import type { Core } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'

const definingRecord = defineRecord({ key: 'settings/defining-vm-', schema: z.strictObject({}), scope: 'host' })
export const changeJournal = ({ hostStore }: Pick<Core, 'hostStore'>) => openRecords(hostStore, definingRecord)

/**
 * Runs a change of a VM's record and definition. It is recorded first: when the service ends in between, the next one
 * updates the definition from the record.
 */
export async function notingChange<T>(core: Core, id: string, run: () => Promise<T>): Promise<T> {
  const journal = changeJournal(core)
  await journal.put(id, {})
  try {
    return await run()
  } finally {
    await journal.delete(id)
  }
}

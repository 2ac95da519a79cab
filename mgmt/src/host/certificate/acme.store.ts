import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import type { Store } from '../../core/store/store.ts'
import { AcmeConfig, AcmeRecord, NO_ACME } from './acme.schema.ts'

const configRecord = defineRecord({ key: 'settings/acme-', schema: AcmeConfig, scope: 'host' })
const stateRecord = defineRecord({
  key: 'settings/acme-state-',
  schema: AcmeRecord.omit({ replaced: true }),
  scope: 'host',
})
/** A separate record, because an earlier version rejects the state with an unknown field. */
const replacedRecord = defineRecord({
  key: 'settings/acme-replaced-',
  schema: AcmeRecord.shape.replaced,
  scope: 'host',
})

/** Settings and order results of one host, without secrets. */
export function acmeStore(store: Store, hostId: string) {
  const configs = openRecords(store, configRecord)
  const states = openRecords(store, stateRecord)
  const replacements = openRecords(store, replacedRecord)
  return {
    /** The settings with their store revision, which is 0 when there are none. */
    async config(): Promise<{ config: AcmeConfig; revision: number }> {
      const entry = await configs.get(hostId)
      if (entry === undefined) return { config: NO_ACME, revision: 0 }
      return { config: entry.value, revision: entry.revision }
    },
    /** False when the settings were changed since `revision`. */
    async putConfig(config: AcmeConfig, revision: number): Promise<boolean> {
      return (await configs.put(hostId, config, revision)) !== undefined
    },
    async record(): Promise<AcmeRecord> {
      const [state, replaced] = [await states.get(hostId), await replacements.get(hostId)]
      return AcmeRecord.parse({ ...state?.value, replaced: replaced?.value })
    },
    /** Only written by the service, one order at a time. */
    async putRecord({ replaced, ...state }: AcmeRecord): Promise<void> {
      await transact(store, [states.putting(hostId, state), replacements.putting(hostId, replaced)])
    },
  }
}

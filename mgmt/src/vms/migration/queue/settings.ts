import type { Core } from '../../../core/api/ports.ts'
import { defineRecord } from '../../../core/kinds/declarations.ts'
import { openSingleton } from '../../../core/kinds/record-store.ts'
import { changedMeanwhile } from '../../../core/kinds/transaction.ts'
import { MigrationSettings, type MigrationSettingsUpdate } from './settings.schema.ts'

const DEFAULTS: MigrationSettings = { maxOutgoing: 4, maxIncoming: 4, bandwidthMiBPerSecond: 0 }

const settingsRecord = defineRecord({ key: 'settings/migration-limits', schema: MigrationSettings, scope: 'cluster' })

interface Revised {
  settings: MigrationSettings
  /** 0 while the defaults apply. */
  revision: number
}

export interface MigrationSettingsService {
  get(): Promise<Revised>
  /** Throws `etag_mismatch` when they are no longer at `revision`. */
  update(change: MigrationSettingsUpdate, revision: number): Promise<Revised>
  /** Resolves with a function that returns the current settings, until `signal` is aborted. */
  follow(signal: AbortSignal): Promise<() => MigrationSettings>
}

export function migrationSettings({ store, log }: Pick<Core, 'store' | 'log'>): MigrationSettingsService {
  const record = openSingleton(store, settingsRecord)
  const get = async () => {
    const { value = DEFAULTS, revision = 0 } = (await record.get()) ?? {}
    return { settings: value, revision }
  }
  return {
    get,
    async update(change, ifRevision) {
      const settings = MigrationSettings.parse({ ...(await get()).settings, ...change })
      const revision = await record.put(settings, ifRevision)
      if (revision === undefined) throw changedMeanwhile()
      return { settings, revision }
    },
    async follow(signal) {
      let current = DEFAULTS
      const changed = (stored: { value: MigrationSettings } | undefined) => {
        current = stored?.value ?? DEFAULTS
      }
      await record.follow(changed, { signal, log })
      return () => current
    },
  }
}

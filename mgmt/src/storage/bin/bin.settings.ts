import type { Core } from '../../core/api/ports.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import { changedMeanwhile } from '../../core/kinds/transaction.ts'
import { binSettingsRecord } from './bin.kind.ts'
import type { BinPort } from './bin.port.ts'
import { BIN_LEVEL, type RecycleBinSettings } from './bin.schema.ts'

const DEFAULTS: RecycleBinSettings = { hours: 24, exemptProjectIds: [] }

export function binSettings({ store, level }: Pick<Core, 'store' | 'level'>): BinPort['settings'] {
  const record = openSingleton(store, binSettingsRecord)
  return {
    async get() {
      const { value = DEFAULTS, revision = 0 } = (await record.get()) ?? {}
      return { settings: value, revision }
    },
    async change(settings, revision) {
      level.require(BIN_LEVEL, 'The recycle bin')
      if ((await record.put(settings, revision)) === undefined) throw changedMeanwhile()
      return settings
    },
  }
}

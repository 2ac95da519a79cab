import { defineRecord } from '../../core/kinds/declarations.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import type { Store } from '../../core/store/store.ts'
import { DownloadSettings } from './download.schema.ts'

const settingsRecord = defineRecord({ key: 'settings/downloads', schema: DownloadSettings, scope: 'installation' })

/** The settings with their store revision, which is 0 until a user changes them. */
export function downloadStore(store: Store) {
  const record = openSingleton(store, settingsRecord)
  return {
    async get(): Promise<{ settings: DownloadSettings; revision: number }> {
      const entry = await record.get()
      if (entry === undefined) return { settings: { allowPrivateAddresses: false }, revision: 0 }
      return { settings: entry.value, revision: entry.revision }
    },
    /** False when they were changed since `revision`. */
    async put(settings: DownloadSettings, revision: number): Promise<boolean> {
      return (await record.put(settings, revision)) !== undefined
    },
  }
}

import { z } from 'zod'
import { defineRecord } from '../../core/kinds/declarations.ts'
import type { Store } from '../../core/store/store.ts'
import { settingsStore } from '../settings.store.ts'
import { SecuritySettings } from './security.schema.ts'

const Stored = SecuritySettings.extend({
  /** Browsers keep HSTS for a year, unless they are told that it has been turned off. */
  hadStrictTransportSecurity: z.boolean().default(false),
})

const securityRecord = defineRecord({
  key: 'settings/security',
  schema: Stored.extend({ format: z.literal(1) }),
  scope: 'installation',
})

export const securityStore = (store: Store) => settingsStore(store, securityRecord, Stored.parse({}))
export type SecurityStore = ReturnType<typeof securityStore>

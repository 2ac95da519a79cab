import { defineRecord } from '../../core/kinds/declarations.ts'
import type { Store } from '../../core/store/store.ts'
import { settingsStore } from '../settings.store.ts'
import { NO_SSO, SsoRecord } from './sso.schema.ts'

const ssoRecord = defineRecord({
  key: 'settings/single-sign-on',
  schema: SsoRecord,
  secrets: { clientSecret: 'oidc-client-secret' },
  scope: 'installation',
})

export const ssoStore = (store: Store) => settingsStore(store, ssoRecord, NO_SSO)
export type SsoStore = ReturnType<typeof ssoStore>

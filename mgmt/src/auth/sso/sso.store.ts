import type { Logger } from 'pino'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import type { Store } from '../../core/store/store.ts'
import { NO_SSO, type SsoConfig, SsoRecord } from './sso.schema.ts'

const ssoRecord = defineRecord({ key: 'settings/single-sign-on', schema: SsoRecord, scope: 'installation' })

const configIn = ({ format: _, ...config }: SsoConfig & { format: 1 }): SsoConfig => config

/** The settings of single sign-on, which all hosts of a cluster share. */
export function ssoStore(store: Store) {
  const record = openSingleton(store, ssoRecord)
  let config = NO_SSO
  return {
    /** Reads the settings. When another host changes them later, this takes effect at once. */
    async follow(log: Logger, signal: AbortSignal): Promise<void> {
      await record.follow(
        found => {
          config = found === undefined ? NO_SSO : configIn(found.value)
        },
        { signal, log },
      )
    },
    current: (): SsoConfig => config,

    /** The settings with their store revision, which is 0 until a user changes them. */
    async get(): Promise<{ config: SsoConfig; revision: number }> {
      const entry = await record.get()
      return entry === undefined
        ? { config: NO_SSO, revision: 0 }
        : { config: configIn(entry.value), revision: entry.revision }
    },
    /** False when they were changed since `revision`. */
    async put(next: SsoConfig, revision: number): Promise<boolean> {
      const ok = (await record.put({ format: 1, ...next }, revision)) !== undefined
      if (ok) config = next
      return ok
    },
  }
}

export type SsoStore = ReturnType<typeof ssoStore>

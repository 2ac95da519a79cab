import type { Logger } from 'pino'
import { ApiError } from '../core/api/errors.ts'
import type { RecordType } from '../core/kinds/declarations.ts'
import { openSingleton } from '../core/kinds/record-store.ts'
import type { Store } from '../core/store/store.ts'

/** Settings for logins, which all hosts share. They are in memory too, because every request of a session needs them. */
export interface SettingsStore<Config> {
  /** Reads the settings. When another host changes them later, this takes effect at once. */
  follow(log: Logger, signal: AbortSignal): Promise<void>
  current(): Config
  /** Calls `listener` after this or another host has changed them. */
  onChange(listener: () => void): void
  /** The settings with their store revision, which is 0 until a user changes them. */
  get(): Promise<{ config: Config; revision: number }>
  /** Throws `etag_mismatch` when they were changed since `revision`. */
  put(next: Config, revision: number): Promise<void>
}

export function settingsStore<Config extends object>(
  store: Store,
  type: RecordType<NoInfer<Config> & { format: 1 }>,
  initial: Config,
): SettingsStore<Config> {
  const record = openSingleton(store, type)
  const configIn = ({ format: _, ...config }: Config & { format: 1 }) => config as Config
  let config = initial
  const listeners: (() => void)[] = []
  const set = (next: Config) => {
    config = next
    for (const listener of listeners) listener()
  }
  return {
    async follow(log, signal) {
      await record.follow(found => set(found === undefined ? initial : configIn(found.value)), { signal, log })
    },
    current: () => config,
    onChange: listener => void listeners.push(listener),
    async get() {
      const found = await record.get()
      return found ? { config: configIn(found.value), revision: found.revision } : { config: initial, revision: 0 }
    },
    async put(next, revision) {
      if ((await record.put({ format: 1, ...next }, revision)) === undefined)
        throw new ApiError('etag_mismatch', 'The settings were changed by someone else. Reload the page and try again.')
      set(next)
    },
  }
}

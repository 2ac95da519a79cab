import type { Core } from '../../core/api/ports.ts'

/** Longer than an election, or the restart of a daemon, makes a check fail. */
export const FAILING_MS = 5 * 60_000

interface Attempts {
  name: string
  since: number
  /** Undefined while the first attempt hangs. */
  error?: unknown
  isLogged?: true
}

/** Tracks the checks that fail or hang. Otherwise, the absence of their alerts would look like good health. */
export function failingChecks(log: Core['log']) {
  const open = new Map<string, Attempts>()
  return {
    /** Resolves with undefined when `check` fails. */
    async attempt<T>(key: string, name: string, check: () => Promise<T> | T): Promise<T | undefined> {
      const attempts = open.get(key) ?? { name, since: performance.now() }
      open.set(key, attempts)
      try {
        const result = await check()
        open.delete(key)
        return result
      } catch (error) {
        if (attempts.error === undefined) log.debug({ err: error, check: name }, 'a monitoring check has failed')
        attempts.error = error
        return undefined
      }
    },

    /** The names of those among `keys` without a result for too long. Other checks have moved to another host. */
    overdue(keys: readonly string[]): string[] {
      for (const key of open.keys()) if (!keys.includes(key)) open.delete(key)
      const overdue = [...open.values()].filter(({ since }) => performance.now() - since >= FAILING_MS)
      for (const each of overdue.filter(({ isLogged }) => !isLogged)) {
        log.warn({ err: each.error, check: each.name }, `a monitoring check ${each.error ? 'keeps failing' : 'hangs'}`)
        each.isLogged = true
      }
      return [...new Set(overdue.map(({ name }) => name))].sort()
    },
  }
}

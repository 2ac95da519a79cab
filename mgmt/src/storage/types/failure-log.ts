import type { Core } from '../../core/api/ports.ts'

export type WarningLog = Pick<Core['log'], 'warn'>

/**
 * For background work whose failure leaves a pool usable. It is repeated with each check of the pool, so only the first
 * failure in a row is logged. The returned promise never rejects.
 */
export function failureLog(log: WarningLog, message: string) {
  const failing = new Set<string>()
  return async (subject: string, work: Promise<unknown>): Promise<void> => {
    try {
      await work
      failing.delete(subject)
    } catch (error) {
      if (!failing.has(subject)) log.warn({ err: error, subject }, message)
      failing.add(subject)
    }
  }
}

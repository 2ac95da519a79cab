import type { SetupPort } from '../../auth/setup.port.ts'
import type { JoinCode } from '../cluster.schema.ts'

const VALID_MS = 30 * 60_000

/** The code of this host: until its setup, the one on its screen, afterwards one that was requested. */
export function joinCodes(setup: Pick<SetupPort, 'code' | 'newCode'>, now: () => number = Date.now) {
  let made: { code: string; until: number } | undefined
  const current = (): JoinCode | undefined => {
    const code = setup.code()
    if (code !== undefined) return { code, validUntil: null }
    if (made === undefined || made.until <= now()) return undefined
    return { code: made.code, validUntil: new Date(made.until).toISOString() }
  }
  return {
    current,
    /** A new one, unless the current one is valid for a while yet. */
    make(): JoinCode {
      const known = current()
      if (known !== undefined && (made === undefined || made.until - now() > VALID_MS / 2)) return known
      made = { code: setup.newCode(), until: now() + VALID_MS }
      return { code: made.code, validUntil: new Date(made.until).toISOString() }
    },
    /** A code is invalidated once it has added a host. */
    spend(): void {
      made = undefined
    },
  }
}
export type JoinCodes = ReturnType<typeof joinCodes>

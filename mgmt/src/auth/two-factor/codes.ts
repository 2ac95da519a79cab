import { randomInt } from 'node:crypto'
import { Secret, TOTP } from 'otpauth'
import { hexHashOf } from '../../core/lib/secrets.ts'

/** Apps and printouts show codes in groups, and some keyboards type full-width digits. */
export const plainCode = (typed: string): string =>
  typed
    .normalize('NFKC')
    .replace(/[\s\p{Pd}]/gu, '')
    .toLowerCase()

export const isTotpCode = (code: string): boolean => /^\d{6}$/.test(code)

/** With SHA-1, six digits and 30 seconds, because some apps ignore other parameters. */
export function newTotp(account: string): { secret: string; uri: string } {
  const secret = new Secret({ size: 20 })
  return { secret: secret.base32, uri: new TOTP({ issuer: 'LimiQuantix', label: account, secret }).toString() }
}

/** The time step of a code, if it is the current one or next to it. */
export function stepOfCode(secret: string, code: string): number | undefined {
  if (!isTotpCode(code)) return undefined
  const [totp, timestamp] = [new TOTP({ secret }), Date.now()]
  const delta = totp.validate({ token: code, timestamp, window: 1 })
  return delta === null ? undefined : totp.counter({ timestamp }) + delta
}

/** Without characters that look alike. Twenty-four of them are 118 bits, too many to guess even from the hash. */
const ALPHABET = 'abcdefghjkmnpqrstuvwxyz23456789'
const group = () => Array.from({ length: 4 }, () => ALPHABET[randomInt(ALPHABET.length)]).join('')

export const newRecoveryCodes = (): string[] =>
  Array.from({ length: 10 }, () => Array.from({ length: 6 }, group).join('-'))

export const recoveryHashOf = (typed: string): string => hexHashOf(plainCode(typed))

import { type Argon2Parameters, argon2, randomBytes, timingSafeEqual } from 'node:crypto'
import { promisify } from 'node:util'
import { PHC } from './phc.rules.ts'

const derive = promisify<'argon2id', Argon2Parameters, Buffer>(argon2)

/** OWASP Password Storage Cheat Sheet: argon2id with 19 MiB, two passes, one lane. */
const COST = { memory: 19_456, passes: 2, parallelism: 1 }
const NONCE_LENGTH = 16
const TAG_LENGTH = 32

const encode = (bytes: Buffer): string => bytes.toString('base64').replace(/=+$/, '')
const phcOf = (nonce: Buffer, tag: Buffer): string =>
  `$argon2id$v=19$m=${COST.memory},t=${COST.passes},p=${COST.parallelism}$${encode(nonce)}$${encode(tag)}`

/** Devices send `ö` as one character or as a letter and a mark, so each of these forms is the same password. */
const formsOf = (password: string): Set<string> =>
  new Set([password, password.normalize('NFC'), password.normalize('NFD')])

/**
 * The canonical form of a password. A decomposed password is not composed, because after a rollback, an earlier version
 * only checks it as typed.
 */
const toHash = (password: string): string =>
  password === password.normalize('NFD') ? password : password.normalize('NFC')

/**
 * Hashes a password into a PHC string: `$argon2id$v=19$m=…,t=…,p=…$salt$hash`. Takes about 40 ms in the thread pool.
 */
export async function hashPassword(password: string): Promise<string> {
  const nonce = randomBytes(NONCE_LENGTH)
  const tag = await derive('argon2id', { message: toHash(password), nonce, tagLength: TAG_LENGTH, ...COST })
  return phcOf(nonce, tag)
}

/** A hash of no known password. It costs nothing to create, and as much to verify as any other. */
export const decoyHash = (): string => phcOf(randomBytes(NONCE_LENGTH), randomBytes(TAG_LENGTH))

/** True when the password matches. Throws when `phc` is not a valid hash. */
export async function verifyPassword(password: string, phc: string): Promise<boolean> {
  const match = PHC.exec(phc)
  if (match === null) throw new Error('not an argon2id PHC string')
  const [, memory, passes, parallelism, salt = '', hash = ''] = match
  const expected = Buffer.from(hash, 'base64')
  const parameters = {
    nonce: Buffer.from(salt, 'base64'),
    tagLength: expected.length,
    memory: Number(memory),
    passes: Number(passes),
    parallelism: Number(parallelism),
  }
  for (const message of formsOf(password))
    if (timingSafeEqual(await derive('argon2id', { message, ...parameters }), expected)) return true
  return false
}

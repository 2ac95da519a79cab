import { createHmac, randomBytes } from 'node:crypto'
import { sameText } from '../../core/lib/secrets.ts'
import type { PairingRequest } from './join.schema.ts'

/** Separates these proofs from other values derived from a code. */
const PURPOSE = 'limiquantix pairing 1'

/** Case and punctuation of a typed code are ignored. */
const normalised = (code: string): string => code.toUpperCase().replaceAll(/[^A-Z0-9]/g, '')

export const sameCode = (typed: string, code: string): boolean => sameText(normalised(typed), normalised(code))

export const newNonce = (): string => randomBytes(16).toString('base64url')

/**
 * Proves that `side` knows the code, on exactly this connection: a man in the middle has another certificate, so
 * relayed messages are refused. A code has 72 random bits, which cannot be brute-forced.
 */
export function proofOf(
  side: 'sender' | 'receiver',
  code: string,
  { intent, nonce, fingerprint, port, id, name }: Omit<PairingRequest, 'proof'>,
  receiverFingerprint: string,
): string {
  const said = JSON.stringify([PURPOSE, side, intent, nonce, id, name, port, fingerprint, receiverFingerprint])
  return createHmac('sha256', normalised(code)).update(said).digest('base64url')
}

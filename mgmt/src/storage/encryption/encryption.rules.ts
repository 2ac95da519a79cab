import { ApiError } from '../../core/api/errors.ts'
import type { PoolSource } from '../types/source.schema.ts'
import { EncryptedPool } from './encryption.schema.ts'
import { isEncrypted } from './source.rules.ts'

/** Labels and errors of encrypted pools. */

/** Each disk has its pool in the label of its header, which identifies it wherever it is connected. */
export const labelOf = ({ type, id }: EncryptedPool): string => `lqx-${type === 'disk' ? 'disk' : 'thin'}-${id}`

/** Null for a label that is not ours. */
export function poolInLabel(label: string): EncryptedPool | null {
  const [, kind, id] = /^lqx-(disk|thin)-(.*)$/.exec(label) ?? []
  return EncryptedPool.safeParse({ type: kind === 'disk' ? 'disk' : 'lvm-thin', id }).data ?? null
}

const LOCKED = 'The pool is locked. Unlock it with its passphrase on the page "Storage pools".'
export const poolLocked = () => new ApiError('unavailable', LOCKED)
export const saysLocked = (problem: string | null): boolean => problem === LOCKED

export const wrongPassphrase = () =>
  new ApiError('verification_failed', 'Incorrect passphrase.', {
    details: { passphrase: 'is wrong' },
  })

export const missingPassphrase = () =>
  new ApiError('invalid_request', 'An encrypted pool requires a passphrase.', {
    details: { passphrase: 'is required' },
  })

export const hostNotEncrypted = () =>
  new ApiError(
    'illegal_state',
    'The system disk of this host is not encrypted, so it cannot store a key to unlock the pool automatically.',
  )

/** A user who enters a passphrase expects encryption, and must not get an unencrypted pool. */
export function refuseMismatch(source: PoolSource, passphrase: string | undefined, isAutomatic = false): void {
  if (isEncrypted(source) && passphrase === undefined) throw missingPassphrase()
  if (!isEncrypted(source) && (passphrase !== undefined || isAutomatic))
    throw new ApiError(
      'invalid_request',
      'Only encrypted pools have a passphrase. Set "encrypted" in the source of a Disk pool, or of an LVM-thin pool on blank disks.',
    )
}

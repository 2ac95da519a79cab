import { ApiError } from '../../core/api/errors.ts'
import type { PoolSource } from '../types/source.schema.ts'
import { EncryptedPool } from './encryption.schema.ts'
import { needsPassphrase } from './source.rules.ts'

/** Labels and errors of encrypted pools. */

const IN_LABEL = { disk: 'disk', 'lvm-thin': 'thin', 'shared-disk': 'san' } as const

/** Each disk has its pool in the label of its header, which identifies it wherever it is connected. */
export const labelOf = ({ type, id }: EncryptedPool): string => `lqx-${IN_LABEL[type]}-${id}`

/** Null for a label that is not ours. */
export function poolInLabel(label: string): EncryptedPool | null {
  const [, kind, id] = /^lqx-([a-z]+)-(.*)$/.exec(label) ?? []
  const [type] = Object.entries(IN_LABEL).find(([, short]) => short === kind) ?? []
  return EncryptedPool.safeParse({ type, id }).data ?? null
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
  if (needsPassphrase(source) && passphrase === undefined) throw missingPassphrase()
  if (!needsPassphrase(source) && (passphrase !== undefined || isAutomatic))
    throw new ApiError(
      'invalid_request',
      source.type === 'ceph'
        ? 'A Ceph pool has no passphrase. With "encrypted" in its source, each host keeps the keys of its disks.'
        : 'Only encrypted pools have a passphrase. Set "encrypted" in the source of a pool on blank disks.',
    )
}

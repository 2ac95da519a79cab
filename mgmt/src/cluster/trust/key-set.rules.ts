import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import type { KeyStep } from './keys.schema.ts'

const KeyPair = z.strictObject({ certificate: z.string(), key: z.string() })
export type KeyPair = z.infer<typeof KeyPair>

/** All cluster keys of a member, in PEM. */
export const KeySet = z.strictObject({
  format: z.literal(1),
  /** The CA that has issued `own`, and from whose key that of the secrets is derived. */
  active: KeyPair,
  own: KeyPair,
  /** Includes the active one. The last is that of the latest rotation. */
  trusted: z.array(KeyPair),
  /** Keys of CAs that are no longer trusted. They still decrypt: quorum can be forced from an outdated copy. */
  retired: z.array(z.string()),
  incomplete: z.boolean(),
  rotatedAt: z.string().nullable(),
})
export type KeySet = z.infer<typeof KeySet>

const superseded = () => new ApiError('illegal_state', 'Another key rotation was started, and replaces this one.')

/** `issued` is this host's certificate from the CA of the step. Throws for a step of any but the latest rotation. */
export function afterStep(keys: KeySet, { step, authority }: KeyStep, issued: KeyPair, now: string): KeySet {
  const isIt = (other: KeyPair | undefined) => other?.key === authority.key
  if (step === 'trust' && !keys.trusted.some(isIt) && !keys.retired.includes(authority.key))
    return { ...keys, trusted: [...keys.trusted, authority], incomplete: true }
  if (!isIt(keys.trusted.at(-1))) throw superseded()
  if (step === 'trust') return keys
  if (step === 'use') return { ...keys, active: authority, own: issued }
  if (!isIt(keys.active)) throw superseded()
  if (step === 'finish') return { ...keys, incomplete: false, rotatedAt: now }
  const earlier = keys.trusted.slice(0, -1).map(({ key }) => key)
  return { ...keys, trusted: [authority], retired: [...keys.retired, ...earlier] }
}

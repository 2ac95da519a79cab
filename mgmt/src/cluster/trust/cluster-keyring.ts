import { createPrivateKey, hkdfSync } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { type DataKey, dataKey, KEY_BYTES, type Keyring } from '../../core/secrets/envelope.ts'
import type { MembershipFiles } from '../membership/membership.ts'

export interface ClusterKeyring extends Keyring {
  /** To be called when the files have changed. */
  reload(): void
  /** No member encrypts with it any more. */
  isRetired(id: string): boolean
}

/**
 * Derived from the key of the CA, which every member has and no store contains: so nothing has to be distributed when
 * encryption begins, or when a host joins. Undefined for a damaged key.
 */
export function dataKeyOf(authorityKey: string): DataKey | undefined {
  try {
    const { d } = createPrivateKey(authorityKey).export({ format: 'jwk' })
    if (d === undefined) return undefined
    return dataKey(Buffer.from(hkdfSync('sha256', Buffer.from(d, 'base64url'), '', 'limiquantix secrets', KEY_BYTES)))
  } catch {
    return undefined
  }
}

/** The keys of the secrets that the members share. */
export function clusterKeyring(files: MembershipFiles): ClusterKeyring {
  let cached: DataKey | undefined
  const load = () => {
    cached ??= dataKeyOf(readFileSync(files.caKey, 'utf8'))
    return cached
  }
  return {
    async active() {
      const key = load()
      if (key === undefined) throw new Error(`${files.caKey} is damaged`)
      return key
    },
    find: id => (load()?.id === id ? cached : undefined),
    isRetired: () => false,
    reload() {
      cached = undefined
    },
  }
}

import { createPrivateKey, hkdfSync } from 'node:crypto'
import { type DataKey, dataKey, KEY_BYTES, type Keyring } from '../../core/secrets/envelope.ts'
import type { MembershipFiles } from '../membership/membership.ts'
import { readKeySet } from './key-set.ts'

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
function dataKeyOf(authorityKey: string): DataKey | undefined {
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
  const read = () => {
    const { active, trusted, retired } = readKeySet(files)
    const derived = (keys: string[]) => keys.flatMap(key => dataKeyOf(key) ?? [])
    return { active: dataKeyOf(active.key), trusted: derived(trusted.map(({ key }) => key)), retired: derived(retired) }
  }
  let cached: ReturnType<typeof read> | undefined
  const load = () => {
    if (cached?.active === undefined) cached = read()
    return cached
  }
  return {
    async active() {
      const { active } = load()
      if (active === undefined) throw new Error(`${files.caKey} is damaged`)
      return active
    },
    find: id => [...load().trusted, ...load().retired].find(key => key.id === id),
    isRetired: id => load().retired.some(key => key.id === id),
    reload() {
      cached = undefined
    },
  }
}

import type { Holder } from '../../claims/claim.rules.ts'
import type { ClaimDriver } from '../../claims/pool-claims.port.ts'
import type { SharedGroup } from './shared-disk.group.ts'
import { claimsOfGroup, generationIn } from './shared-disk.rules.ts'

/** The check of the pool has a reading of this age at hand. Connecting a volume and changing the group read it again. */
const KNOWN = { maxAgeMs: 15_000 }

/**
 * The claims are the tags that the group has anyway. Connecting a volume tags it with its host, as soon as the group is
 * not locked, so only the generation is left to write.
 */
export const sharedDiskClaims = (group: SharedGroup, self: () => Holder, memberIds: () => readonly string[]) =>
  ({
    list: async () => claimsOfGroup(await group.read(KNOWN), self(), memberIds()),
    async replace() {
      if (generationIn((await group.read(KNOWN)).tags) === self().generation) return 'written'
      if (await group.isLockedElsewhere()) return 'blocked'
      await group.change(async () => {})
      return 'written'
    },
  }) satisfies ClaimDriver

import type { Claim } from '../../../storage/claims/claim.rules.ts'
import type { ClaimDriver } from '../../../storage/claims/pool-claims.port.ts'
import type { Random } from '../random.ts'

const LONGEST_MS = 100

/** The claims in the pool that all hosts reach. Requests and responses take their time, so those of two hosts overlap. */
export function simulatedClaims(random: Random): ClaimDriver {
  const claims = new Map<string, Claim>()
  const travel = () => new Promise(resolve => setTimeout(resolve, random.below(LONGEST_MS)))
  const request = async <T>(work: () => T) => {
    await travel()
    const result = work()
    await travel()
    return result
  }
  return {
    list: () => request(() => [...claims.values()]),
    replace: changes =>
      request(() => {
        if (changes.some(({ volumeId, from }) => claims.get(volumeId) !== from[0])) return 'outdated'
        for (const { volumeId, to } of changes) to === undefined ? claims.delete(volumeId) : claims.set(volumeId, to)
        return 'written'
      }),
  }
}

import { readValues, replaceValues } from '../../../system/ceph/omap.ts'
import type { RbdPool } from '../../../system/ceph/rbd.ts'
import { type Claim, claimsIn, textOf } from '../../claims/claim.rules.ts'
import type { ClaimDriver } from '../../claims/pool-claims.port.ts'
import { StorageNotReady } from '../../not-ready.rules.ts'

/** An object with a key for each volume. */
const HOLDERS = 'limiquantix.holders'

const stored = (claim: Claim | undefined) => (claim === undefined ? '' : textOf(claim))

function notReady(cause: unknown): never {
  const message = 'Ceph does not report who holds its volumes. Check the health of the pool, and the network.'
  throw new StorageNotReady('unavailable', message, { cause })
}

export const cephHolders = (at: RbdPool): ClaimDriver => ({
  list: async () => claimsIn(await readValues(at, HOLDERS).catch(notReady)),
  async replace(changes) {
    const values = changes.map(({ volumeId, from, to }) => ({ key: volumeId, from: stored(from[0]), to: stored(to) }))
    return await replaceValues(at, HOLDERS, values).catch(notReady)
  },
})

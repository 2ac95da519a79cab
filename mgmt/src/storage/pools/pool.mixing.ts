import { ApiError } from '../../core/api/errors.ts'
import { together } from '../../core/lib/together.ts'
import type { CephClusterDisk } from '../types/ceph/cluster.schema.ts'
import { areMixed, MIXED } from '../types/ceph/mixing.rules.ts'
import type { PoolPeers } from './pool.peers.ts'

/** Throws when these disks would give a Ceph pool with the `current` ones both hard disks and SSDs. */
export async function refuseMixing(
  peers: Pick<PoolPeers, 'disksOf'> | undefined,
  added: readonly { hostId: string; disks: readonly string[] }[],
  current: readonly CephClusterDisk[] = [],
): Promise<void> {
  const found = await together(
    added.map(
      async ({ hostId, disks }) => (await peers?.disksOf(hostId))?.filter(({ id }) => disks.includes(id)) ?? [],
    ),
  )
  if (!areMixed([...current, ...found.flat()])) return
  const advice = 'Select disks of one type, or set allowMixedDisks to true.'
  throw new ApiError('invalid_request', `The pool would have both hard disks and SSDs. ${MIXED} ${advice}`)
}

import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import type { MemberPort } from '../../core/api/peers.ts'
import type { Core } from '../../core/api/ports.ts'
import { remedyFor } from '../../core/level/level.rules.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { askPeer } from '../../core/tasks/run-on-peer.ts'
import type { UpdatePort } from '../../updates/host/update.port.ts'
import type { Levels } from './levels.ts'

const RISE_MS = 15_000
const POLL_MS = 50

const Versions = z.object({ level: z.object({ obstacle: z.string().optional() }) })

/**
 * Confirms the update on every host that has not yet. All are checked first, so that none gives up its rollback for
 * nothing. Throws `illegal_state`, and `unavailable` for a host that does not respond; it can be repeated.
 */
export async function confirmOnAllHosts(
  { hostId: self }: Pick<Core, 'hostId'>,
  levels: Pick<Levels, 'view' | 'reconcile' | 'current'>,
  { peers, updates }: { peers: MemberPort; updates: Pick<UpdatePort, 'get' | 'confirm'> },
): Promise<void> {
  const { obstacles, supported } = levels.view()
  const others = obstacles.filter(({ needs }) => needs !== 'confirmation')
  if (others.length > 0) throw new ApiError('illegal_state', `The update cannot be confirmed yet. ${remedyFor(others)}`)
  const pathOf = (hostId: string) => `/api/v1/hosts/${hostId}/update`
  for (const { hostId, name } of obstacles) {
    const versions = hostId === self ? await updates.get(self) : await askPeer(peers, hostId, { path: pathOf(hostId) })
    const { obstacle } = Versions.parse(versions).level
    if (obstacle !== undefined) throw new ApiError('illegal_state', `${name}: ${obstacle}`)
  }
  for (const { hostId } of obstacles) {
    if (hostId === self) await updates.confirm(self)
    else await askPeer(peers, hostId, { method: 'POST', path: `${pathOf(hostId)}/actions/confirm` })
  }
  // The last host raises the level, and this host's copy follows a moment later.
  const hasRisen = () => {
    levels.reconcile().catch(() => {})
    return levels.current() >= supported
  }
  if (!(await pollUntil(hasRisen, { everyMs: POLL_MS, forMs: RISE_MS })))
    throw new ApiError('unavailable', 'The update is confirmed. The feature level rises when the cluster has quorum.')
}

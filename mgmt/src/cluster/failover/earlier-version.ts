import { z } from 'zod'
import type { MemberPort } from '../../core/api/peers.ts'
import type { Core } from '../../core/api/ports.ts'
import type { Store } from '../../core/store/store.ts'
import { askPeer } from '../../core/tasks/run-on-peer.ts'
import { memberStore } from '../membership/member.store.ts'
import { type FailoverStore, failoverStore } from './failover.store.ts'

/**
 * Planned downtime of the voting host in a two-host cluster, while one host runs an earlier version. Such a host
 * neither announces a shutdown nor reacts to one, and its lease has no `shuttingDown`.
 */

/** A host reports that it is shutting down for at least a second. */
const ASK_MS = 400
const TIMEOUT_MS = 2_000
const HostStatus = z.object({ state: z.object({ status: z.string() }) })

/** Asks a voting host of an earlier version whether it is shutting down. */
export function watchEarlierVoter(options: {
  core: Pick<Core, 'hostId' | 'store' | 'workers'>
  store: FailoverStore
  peers(): MemberPort
}) {
  const { core, store } = options
  let shuttingDown: string | undefined

  const findVoter = async () => {
    const members = await memberStore(core.store).list()
    const voter = members.length === 2 ? members.find(({ id, voter }) => voter && id !== core.hostId) : undefined
    const lease = voter && (await store.lease(voter.id))
    return lease?.shuttingDown === undefined ? lease?.hostId : undefined
  }
  const isShuttingDown = async (hostId: string) => {
    const request = { path: `/api/v1/hosts/${hostId}`, signal: AbortSignal.timeout(TIMEOUT_MS) }
    return HostStatus.parse(await askPeer(options.peers(), hostId, request)).state.status === 'shutting-down'
  }

  return {
    /** The id of the voting host, from the start of its shutdown until it responds again. */
    shuttingDown: () => shuttingDown,
    /** The worker is to be woken by each lease of an earlier version. */
    start: (changed: () => void) =>
      core.workers.add('earlier-voter', {
        title: 'Checking whether a voting host of an earlier version is shutting down',
        maxRetryMs: ASK_MS,
        mayHang: true,
        async run({ again }) {
          const before = shuttingDown
          const voterId = await findVoter()
          // Without a response, the last one still applies.
          const isDown = voterId !== undefined && (await isShuttingDown(voterId).catch(() => undefined))
          if (isDown !== undefined) shuttingDown = isDown ? voterId : undefined
          if (shuttingDown !== before) changed()
          if (voterId !== undefined) again(ASK_MS)
        },
      }),
  }
}

/**
 * An earlier version suspends self-fencing only when its member record says that there is no quorum without it. So the
 * voting host marks it as a voter. etcd is not changed, and any version corrects the record when the voting host is back.
 */
export async function suspendEarlierVersion(store: Store, hostId: string): Promise<void> {
  await memberStore(store).change(hostId, found =>
    found?.value.voter === false ? { ...found.value, voter: true } : undefined,
  )
  // Any write of the setting makes it renew its lease at once.
  await failoverStore(store).touch()
}

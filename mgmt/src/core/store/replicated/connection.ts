import { setTimeout as delay } from 'node:timers/promises'
import type { z } from 'zod'
import { type Endpoint, EtcdError, etcdClient } from '../../../system/etcd/client.ts'
import { type MemberStatus, memberStatus } from '../../../system/etcd/members.ts'
import type { ReplicatedStoreOptions } from './replicated.ts'
import { databaseUpkeep } from './upkeep.ts'

const CHECK_EVERY_MS = 2_000
/** For this long, a loss of quorum may only be a leader election, so commits wait. */
const ELECTION_MS = 4_000

const NO_VOTER =
  'The cluster has no quorum: no voting host is responding. It is read-only until a majority of them is back.'
const NO_MAJORITY =
  'The cluster has no quorum: a majority of its voting hosts is not responding. It is read-only until quorum is restored.'
const NO_SPACE = 'The cluster database is full. It is cleaned up automatically; try again in a few minutes.'

interface Finding {
  /** Whether the endpoint can be used at all. */
  usable: boolean
  writable: true | string
  status?: MemberStatus
}

/**
 * The etcd member that this host uses, and whether the cluster has quorum. Checked every two seconds, so that a loss of
 * quorum is known before a request waits for it.
 */
export function connection(
  options: Pick<ReplicatedStoreOptions, 'endpoints' | 'hostId' | 'tls' | 'onWritable'> & {
    /**
     * Whether an etcd cluster is the one that this host has a copy of: other hosts may have recovered the cluster
     * without it.
     */
    isOurs(cluster: bigint): boolean
  },
) {
  const client = etcdClient(options.tls)
  const upkeep = databaseUpkeep(client)
  const closed = new AbortController()
  let endpoints = options.endpoints
  let current = endpoints[0]
  let writable: true | string = true
  let missingSince: number | undefined
  /** Aborted when another endpoint is used, or the same one again. */
  let used = new AbortController()
  /** Streams to a machine that lost power stay open, but deliver nothing. */
  let isCutOff = false
  let checking: Promise<void> | undefined

  const examine = async (endpoint: Endpoint): Promise<Finding> => {
    try {
      const status = await memberStatus(client, endpoint, closed.signal)
      const { cluster, hasLeader, isLearner, isFull } = status
      if (isLearner || !options.isOurs(cluster)) return { usable: false, writable: NO_VOTER }
      if (!hasLeader) return { usable: false, writable: NO_MAJORITY }
      return { usable: true, writable: isFull ? NO_SPACE : true, status }
    } catch {
      return { usable: false, writable: NO_VOTER }
    }
  }
  const use = (endpoint: Endpoint) => {
    if (!isCutOff && endpoint.url === current?.url && endpoint.hostId === current.hostId) return
    isCutOff = false
    current = endpoint
    used.abort()
    used = new AbortController()
  }
  const conclude = (now: true | string) => {
    const isMissing = now === NO_VOTER || now === NO_MAJORITY
    missingSince = isMissing ? (missingSince ?? performance.now()) : undefined
    if (missingSince !== undefined && writable === true && performance.now() - missingSince < ELECTION_MS) return
    if (now === writable || closed.signal.aborted) return
    writable = now
    options.onWritable?.(now)
  }
  const examineMembers = async () => {
    // The nearest member is enough while it is healthy.
    const known = endpoints
    const [nearest, ...others] = known
    if (nearest === undefined) return conclude(NO_VOTER)
    const first = await examine(nearest)
    const findings = first.usable ? [first] : [first, ...(await Promise.all(others.map(examine)))]
    const index = findings.findIndex(({ usable }) => usable)
    const [endpoint, finding] = [known[index], findings[index]]
    if (endpoint === undefined) isCutOff = true
    else use(endpoint)
    if (endpoint && finding?.status) upkeep.observe(endpoint, finding.status, endpoint.hostId === options.hostId)
    const isOneThere = findings.some(({ writable }) => writable === NO_MAJORITY)
    conclude(finding?.writable ?? (isOneThere ? NO_MAJORITY : NO_VOTER))
  }
  /** Checks now, or joins the check in progress. */
  const check = async (): Promise<true | string> => {
    checking ??= examineMembers().finally(() => {
      checking = undefined
    })
    await checking
    return writable
  }
  const watch = async () => {
    while (!closed.signal.aborted) {
      await check()
      await delay(CHECK_EVERY_MS, undefined, { signal: closed.signal }).catch(() => {})
    }
  }
  const watching = watch()

  const endpoint = (): Endpoint => {
    if (current === undefined) throw new EtcdError('no endpoint is known', 'unreachable')
    return current
  }
  return {
    writable: () => writable,
    check,
    fullness: upkeep.fullness,
    noteWritten(bytes: number): void {
      if (upkeep.noteWritten(bytes)) void check()
    },
    closed: closed.signal,
    setEndpoints(next: readonly Endpoint[]) {
      if (JSON.stringify(next) === JSON.stringify(endpoints)) return
      endpoints = next
      void check()
    },
    call: async <T>(path: string, body: object, response: z.ZodType<T>, timeoutMs?: number): Promise<T> =>
      await client.call(endpoint(), path, body, response, {
        signal: closed.signal,
        ...(timeoutMs === undefined ? {} : { timeoutMs }),
      }),
    /** Ends when another endpoint is used, and when the cluster responds again. */
    stream: <T>(path: string, body: object, message: z.ZodType<T>): AsyncGenerator<T> =>
      client.stream(endpoint(), path, body, message, AbortSignal.any([closed.signal, used.signal])),
    async close() {
      closed.abort()
      await watching
      client.close()
    },
  }
}

export type Connection = ReturnType<typeof connection>

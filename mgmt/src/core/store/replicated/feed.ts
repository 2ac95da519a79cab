import { setTimeout as delay } from 'node:timers/promises'
import type { Logger } from 'pino'
import { toBase64 } from '../../../system/etcd/client.ts'
import type { Connection } from './connection.ts'
import type { Copy, Origin, Remote } from './copy.ts'
import { ORIGIN, RangeResponse, rangeAfter, toRemote, WatchResponse } from './messages.ts'

const PAGE = 500
const RETRY_MS = 100

/** Keeps this host's copy up to date. Needs one member that responds, but no quorum. */
export function feed(options: {
  connection: Connection
  copy: Copy
  isOurs(cluster: bigint): boolean
  /** The copy stops before a deletion of this record, so that the host never sees its own records disappear. */
  isOwn(key: string): boolean
  /** Called when the copy has advanced. */
  advance: () => void
  log: Pick<Logger, 'info' | 'warn'>
}) {
  const { connection, copy, isOurs, isOwn, advance, log } = options
  let isRemoved = false
  let origin: Origin | undefined

  /** The endpoint may by now belong to a cluster that other hosts have recovered. */
  const refuseOther = (cluster: bigint, from: Origin) => {
    if (cluster !== from.cluster) throw new Error('this member of etcd belongs to another cluster now')
  }

  /** Copies everything, as of one revision. */
  const copyAll = async (from: Origin) => {
    const entries: Remote[] = []
    let at: number | undefined
    for (let after: string | undefined, more = true; more; after = entries.at(-1)?.key) {
      const revision = at === undefined ? {} : { revision: at }
      const request = { ...rangeAfter(after), limit: PAGE, serializable: true, ...revision }
      const page = await connection.call('kv/range', request, RangeResponse)
      refuseOther(page.header.cluster_id, from)
      at ??= page.header.revision
      entries.push(...page.kvs.map(kv => toRemote(kv, from.offset)))
      more = page.more
    }
    const revision = (at ?? 0) + from.offset
    const isSame = copy.origin()?.cluster === from.cluster
    if (isSame && revision < copy.revision()) throw new Error('this member of etcd is behind the copy')
    const own = isSame ? copy.list('', '', -1).entries.find(({ key }) => isOwn(key)) : undefined
    isRemoved = own !== undefined && !entries.some(({ key }) => key === own.key)
    if (isRemoved) return
    copy.replace(from, entries, revision)
    log.info({ entries: entries.length, revision }, 'the store was copied from the cluster')
  }

  /** Checks that the copy belongs to this cluster. */
  const begin = async (): Promise<Origin> => {
    const request = { key: toBase64(ORIGIN), serializable: true }
    const { header, kvs } = await connection.call('kv/range', request, RangeResponse)
    const [found] = kvs
    if (found === undefined) throw new Error('the cluster database has not been initialised yet')
    if (!isOurs(header.cluster_id)) throw new Error('other hosts have recovered the cluster without this host')
    const from = { cluster: header.cluster_id, offset: Number(found.value) }
    const own = copy.origin()
    if (own?.cluster !== from.cluster || own.offset !== from.offset) await copyAll(from)
    return from
  }

  const follow = async (from: Origin) => {
    const first = copy.revision() - from.offset + 1
    const request = { create_request: { ...rangeAfter(), start_revision: first, fragment: true } }
    let held: Remote[] = []
    for await (const message of connection.stream('watch', request, WatchResponse)) {
      refuseOther(message.header.cluster_id, from)
      if (message.compact_revision > 0) return await copyAll(from)
      if (message.canceled) throw new Error(`etcd ended the watch: ${message.cancel_reason}`)
      const changes = [...held, ...message.events.map(({ type, kv }) => toChange(type, toRemote(kv, from.offset)))]
      // A commit is copied as a whole: the rest of the last one may be in the next message.
      const last = message.fragment ? changes.at(-1)?.revision : undefined
      held = changes.filter(({ revision }) => revision === last)
      const whole = changes.filter(({ revision }) => revision !== last)
      const end = whole.find(({ key, value }) => value === undefined && isOwn(key))
      isRemoved = end !== undefined
      copy.apply(end === undefined ? whole : whole.filter(({ revision }) => revision < end.revision))
      advance()
      if (isRemoved) return
    }
  }

  const run = async () => {
    let failure = ''
    while (!connection.closed.aborted && !isRemoved) {
      try {
        origin = await begin()
        advance()
        if (!isRemoved) await follow(origin)
        failure = ''
      } catch (error) {
        if (connection.closed.aborted) return
        if (String(error) !== failure) log.warn({ err: error }, 'cannot watch the cluster database; retrying')
        failure = String(error)
        await delay(RETRY_MS, undefined, { signal: connection.closed }).catch(() => {})
      }
    }
  }
  const running = run()

  return {
    /** Known when the copy belongs to this cluster. */
    origin: () => origin,
    isRemoved: () => isRemoved,
    ended: running,
  }
}

const toChange = (type: 'PUT' | 'DELETE', remote: Remote): Remote =>
  type === 'DELETE' ? { ...remote, value: undefined } : remote

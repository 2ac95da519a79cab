import { ApiError } from '../../../core/api/errors.ts'
import { TxnResponse } from '../../../core/store/replicated/messages.ts'
import { conflictsOf, toTxn } from '../../../core/store/replicated/transaction.ts'
import { type Change, CopyBehindError, type Entry, OutcomeUnknownError, type Store } from '../../../core/store/store.ts'
import { etcdClient } from '../etcd.client.ts'
import { type EtcdGroup, isRunning, type Version } from '../etcd.group.ts'
import { areConnected, change, onWake } from '../machines.ts'
import type { Computer } from './computer.ts'

const CATCH_UP_MS = 10_000
const unused = () => Promise.reject(new Error('this is not simulated'))

/** A host's copy of the store, on its disk. */
export interface Copy {
  readonly entries: Map<string, Entry>
  revision: number
}

const decoded = new WeakMap<Version, Entry>()

/** The same object for all hosts. */
function entryOf(version: Version): Entry {
  const { key, value, mod, create } = version
  const entry = decoded.get(version) ?? { key, value: JSON.parse(value), revision: mod, createRevision: create }
  decoded.set(version, entry)
  return entry
}

/**
 * The store of a service. It behaves like the replicated one, which has random runs of its own and would make these
 * much slower. The copy stalls while the disk is full.
 */
export function openStore(computer: Computer, group: EtcdGroup, copy: Copy): Store {
  const { entries } = copy
  const client = etcdClient()
  const changes: Change[] = []
  const watches: { prefix: string; pending: Change[]; wake?: () => void }[] = []
  const watchesOf = new Map<string, typeof watches>()
  /** The sorted keys below each prefix, until a key is added or deleted. */
  const listed = new Map<string, string[]>()
  const { life } = computer
  const reachable = () => group.members.filter(each => isRunning(each) && areConnected(computer, each.machine))

  const pull = () => {
    if (computer.isDiskFull || copy.revision === group.revision) return
    const newest = reachable().reduce((most, { applied }) => Math.max(most, applied), 0)
    while (copy.revision < newest)
      for (const event of group.history.get(++copy.revision) ?? []) {
        const { type, key, mod } = event
        if (type === 'DELETE' || !entries.has(key)) listed.clear()
        if (type === 'DELETE') entries.delete(key)
        else entries.set(key, entryOf(event))
        const found: Change = { type: type === 'PUT' ? 'put' : 'delete', key, revision: mod }
        changes.push(found)
        const concerned = watchesOf.get(key) ?? watches.filter(({ prefix }) => key.startsWith(prefix))
        watchesOf.set(key, concerned)
        for (const watch of concerned) {
          watch.pending.push(found)
          watch.wake?.()
        }
      }
  }
  const feed = () => {
    if (life?.isOver) return
    pull()
    onWake(feed)
  }
  onWake(feed)

  return {
    get: async key => entries.get(key),
    async list(prefix) {
      const keys = listed.get(prefix) ?? [...entries.keys()].filter(key => key.startsWith(prefix)).sort()
      listed.set(prefix, keys)
      return {
        entries: keys.map(key => entries.get(key)).filter(entry => entry !== undefined),
        revision: copy.revision,
      }
    },

    async commit(operations, conditions = []) {
      const member = reachable().find(each => group.leaderFor(each) !== undefined)
      if (member === undefined) throw new ApiError('unavailable', 'The cluster has no quorum.')
      const endpoint = { hostId: member.machine.id, url: `https://${member.machine.address}` }
      const body = toTxn({ operations, conditions, offset: 0, mark: undefined, token: '', isRepeated: false })
      const { header, succeeded, responses } = await client
        .call(endpoint, 'kv/txn', body, TxnResponse, { timeoutMs: 2_000 })
        .catch(error => Promise.reject(new OutcomeUnknownError(error)))
      const late = AbortSignal.timeout(CATCH_UP_MS)
      while (copy.revision < header.revision) {
        await change(late).catch(error => Promise.reject(new CopyBehindError(error)))
        pull()
      }
      if (succeeded) return { ok: true, revision: header.revision }
      const found = responses.map(({ response_range }) => response_range?.kvs[0]?.mod_revision)
      return { ok: false, conflicts: conflictsOf(conditions, 0, found) }
    },

    async *watch(prefix, from) {
      const pending = changes.filter(({ key, revision }) => revision > from && key.startsWith(prefix))
      const watch: (typeof watches)[number] = { prefix, pending }
      watches.push(watch)
      watchesOf.clear()
      for (;;) {
        const found = pending.shift()
        if (found !== undefined) yield found
        else await new Promise<void>(wake => Object.assign(watch, { wake }))
      }
    },
    grantLease: unused,
    keepAlive: unused,
    revokeLease: unused,
    close: async () => {},
  }
}

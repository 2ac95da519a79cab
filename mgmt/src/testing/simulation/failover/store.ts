import { ApiError } from '../../../core/api/errors.ts'
import { TxnResponse } from '../../../core/store/replicated/messages.ts'
import { conflictsOf, toTxn } from '../../../core/store/replicated/transaction.ts'
import { type Change, CopyBehindError, type Entry, OutcomeUnknownError, type Store } from '../../../core/store/store.ts'
import { etcdClient } from '../etcd.client.ts'
import { type EtcdGroup, isRunning } from '../etcd.group.ts'
import { areConnected, change } from '../machines.ts'
import type { Computer } from './computer.ts'

const CATCH_UP_MS = 10_000
const unused = () => Promise.reject(new Error('this is not simulated'))

/** A host's copy of the store, on its disk. */
export interface Copy {
  readonly entries: Map<string, Entry>
  revision: number
}

/**
 * The store of a service. It behaves like the replicated one, which has random runs of its own and would make these
 * much slower. The copy stalls while the disk is full.
 */
export function openStore(computer: Computer, group: EtcdGroup, copy: Copy): Store {
  const { entries } = copy
  const client = etcdClient()
  const changes: Change[] = []
  let advanced = Promise.withResolvers<void>()
  const reachable = () => group.members.filter(each => isRunning(each) && areConnected(computer, each.machine))

  const pull = () => {
    if (computer.isDiskFull || copy.revision === group.revision) return
    const newest = Math.max(...reachable().map(({ applied }) => applied))
    if (newest <= copy.revision) return
    while (copy.revision < newest)
      for (const { type, key, value, mod, create } of group.history.get(++copy.revision) ?? []) {
        if (type === 'DELETE') entries.delete(key)
        else entries.set(key, { key, value: JSON.parse(value), revision: mod, createRevision: create })
        changes.push({ type: type === 'PUT' ? 'put' : 'delete', key, revision: mod })
      }
    advanced.resolve()
    advanced = Promise.withResolvers()
  }
  const feed = async () => {
    for (;;) {
      await change()
      pull()
    }
  }
  void feed()

  return {
    get: async key => entries.get(key),
    list: async prefix => ({
      entries: [...entries.values()]
        .filter(({ key }) => key.startsWith(prefix))
        .sort((a, b) => (a.key < b.key ? -1 : 1)),
      revision: copy.revision,
    }),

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
      for (let next = 0; ; next++) {
        while (next >= changes.length) await advanced.promise
        const found = changes[next]
        if (found !== undefined && found.revision > from && found.key.startsWith(prefix)) yield found
      }
    },
    grantLease: unused,
    keepAlive: unused,
    revokeLease: unused,
    close: async () => {},
  }
}

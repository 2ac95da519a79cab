import { randomBytes } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { EtcdError } from '../../../system/etcd/client.ts'
import { ApiError } from '../../api/errors.ts'
import { bytesOf } from '../operations.ts'
import { type CommitResult, type Condition, type Operation, OutcomeUnknownError } from '../store.ts'
import type { Connection } from './connection.ts'
import { TxnResponse } from './messages.ts'
import { conflictsOf, type Mark, toTxn } from './transaction.ts'

/** Long enough for several leader elections. */
const GIVE_UP_MS = 10_000
/** Requests to a leader that died get no response, so they are repeated soon. */
const ATTEMPT_MS = 2_000
/** Extra time for large commits: 1 MiB takes half a second on a slow network. */
const BYTES_PER_MS = 2_000
const RETRY_MS = 100

const errorFor = (error: EtcdError): Error => {
  if (/lease not found/.test(error.message)) return new Error('there is no lease of this id', { cause: error })
  if (/too large/.test(error.message))
    return new ApiError('too_large', 'The change is too large for the cluster database.', { cause: error })
  if (/space exceeded/.test(error.message))
    return new ApiError('unavailable', 'The cluster database is full. Try again in a few minutes.', {
      cause: error,
    })
  return error
}

/** Commits of this host, each of which happens exactly once or not at all, whatever is lost in transit. */
export function committer(connection: Connection, hostId: string, isOurs: (cluster: bigint) => boolean) {
  /** Idle marks. A mark whose commit has an unknown outcome is not reused. */
  const free: Mark[] = []
  let marks = 0

  const attempt = async (
    operations: readonly Operation[],
    conditions: readonly Condition[],
    offset: number,
    mark: Mark | undefined,
  ): Promise<CommitResult & { revision: number }> => {
    const token = randomBytes(12).toString('hex')
    const size = bytesOf(operations)
    connection.noteWritten(size)
    const extraMs = Math.ceil(size / BYTES_PER_MS)
    const end = performance.now() + GIVE_UP_MS + extraMs
    let isUndecided = false
    for (;;) {
      try {
        const body = toTxn({ operations, conditions, offset, mark, token, isRepeated: isUndecided })
        const { header, succeeded, responses } = await connection.call(
          'kv/txn',
          body,
          TxnResponse,
          ATTEMPT_MS + extraMs,
        )
        // It has done nothing: see `toTxn`.
        if (!isOurs(header.cluster_id)) throw new EtcdError('this member belongs to another cluster', 'unreachable')
        const now = header.revision
        if (succeeded) {
          if (mark !== undefined) mark.revision = now
          return { ok: true, revision: now + offset }
        }
        const found = responses.map(response => response.response_range?.kvs[0])
        const left = found[conditions.length]
        const isDone = left?.value === token
        if (mark !== undefined) mark.revision = isUndecided && !isDone ? now : (left?.mod_revision ?? 0)
        if (isDone) return { ok: true, revision: left.mod_revision + offset }
        const conflicts = conflictsOf(
          conditions,
          offset,
          found.map(kv => kv?.mod_revision),
        )
        if (conflicts.length > 0) return { ok: false, conflicts, revision: now + offset }
        // Only the mark differed: it was that of this host's last run, and is known now.
        isUndecided = false
      } catch (error) {
        if (!(error instanceof EtcdError)) throw error
        if (error.outcome === 'refused') throw isUndecided ? new OutcomeUnknownError(error) : errorFor(error)
        isUndecided ||= error.outcome === 'undecided'
        if (connection.closed.aborted || performance.now() > end) {
          if (isUndecided) throw new OutcomeUnknownError(error)
          throw new ApiError('unavailable', 'No voting host is responding. Nothing was changed.', { cause: error })
        }
        await delay(RETRY_MS)
        await connection.check()
      }
    }
  }

  /**
   * `changes` tells whether the operations would change anything. The result contains the revision for which this is
   * true.
   */
  return async (
    operations: readonly Operation[],
    conditions: readonly Condition[],
    { offset, changes }: { offset: number; changes: boolean },
  ): Promise<CommitResult & { revision: number }> => {
    const mark = changes ? (free.pop() ?? { key: `commits/${hostId}/${marks++}`, revision: 0 }) : undefined
    try {
      const result = await attempt(operations, conditions, offset, mark)
      if (mark !== undefined) free.push(mark)
      return result
    } catch (error) {
      if (mark !== undefined && !(error instanceof OutcomeUnknownError)) free.push(mark)
      throw error
    }
  }
}

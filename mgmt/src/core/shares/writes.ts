import type { Logger } from 'pino'
import { currentScope } from '../loss/check-loss.ts'
import type { Space } from '../state/space.rules.ts'
import { bytesOf } from '../store/operations.ts'
import type { Operation, Store } from '../store/store.ts'
import type { Refusals } from './refusals.ts'
import { asOwnGroup, type Consumer, ShareError } from './share.rules.ts'
import { createShares } from './shares.ts'
import { storedShares } from './stored-bytes.ts'
import * as rules from './writes.rules.ts'

interface Options {
  /** Of the cluster's database, from 0 to 1. */
  fullness(): number
  /** Of the state partition. */
  space(): Promise<Space>
  refusals: Refusals
  signal: AbortSignal
  log: Logger
  storedBytes?: number
}

/**
 * Divides the store among those who request changes, and keeps a reserve (ADR 220). The service's own work is not
 * limited. A request is refused at its first commit, and a task before it starts.
 */
export function shareWrites<S extends Store>(inner: S, options: Options) {
  const [ofCustomers, ofAdministrators] = [createShares(rules.WRITES), createShares(rules.WRITES_OF_ADMINISTRATORS)]
  const requireStoredShare = storedShares(inner, options.storedBytes ?? rules.STORED_BYTES, options)
  const accountOf = (consumer: Consumer) =>
    consumer.isAdministrator
      ? { shares: ofAdministrators, of: asOwnGroup(consumer.user) }
      : { shares: ofCustomers, of: consumer }

  const requireRoom = async (consumer: Consumer) => {
    const refusal =
      rules.databaseRefusal(consumer, options.fullness()) ??
      (consumer.isAdministrator ? undefined : rules.diskRefusal(await options.space()))
    if (refusal !== undefined) throw refusal
  }
  const requireShare = (consumer: Consumer) => {
    const { shares, of } = accountOf(consumer)
    if (shares.isAvailable(of)) return
    const message = 'You or your project have saved too many large changes in the last minute. Send them more slowly.'
    const { limit, retryAfterSeconds } = rules.LARGE_CHANGES
    throw new ShareError(limit, 'rate_limited', message, { details: { retryAfterSeconds } })
  }

  const admit = async (writer: rules.Writer, operations: readonly Operation[], isTask: boolean) => {
    const { consumer, isRelief, largestBytes } = writer
    const bytes = bytesOf(operations)
    if (bytes === 0) return
    const mayRefuse = !isTask && !isRelief
    if (mayRefuse && largestBytes === 0) await requireRoom(consumer)
    if (!isRelief && !consumer.isAdministrator) await requireStoredShare(operations, isTask)
    if (bytes >= rules.LARGE_BYTES) {
      // Checked and charged in one tick, so that parallel requests cannot all pass.
      if (mayRefuse && largestBytes < rules.LARGE_BYTES) requireShare(consumer)
      const { shares, of } = accountOf(consumer)
      setTimeout(shares.add(of, { weight: bytes }), rules.WRITE_WINDOW_MS).unref()
    }
    writer.largestBytes = Math.max(writer.largestBytes, bytes)
  }

  const commit: Store['commit'] = async (operations, conditions) => {
    const { writer, task } = currentScope() ?? {}
    if (writer === undefined) return await inner.commit(operations, conditions)
    await admit(writer, operations, task !== undefined).catch(error => {
      // The errors of requests are noted when they are sent.
      if (task !== undefined) options.refusals.note(error, writer.name)
      throw error
    })
    return await inner.commit(operations, conditions)
  }

  return {
    store: { ...inner, commit } as S,
    /** Administrators can always start a task: it may be the failover that the reserve is for. */
    async admitTask({ consumer, isRelief }: rules.Writer): Promise<void> {
      if (isRelief || consumer.isAdministrator) return
      await requireRoom(consumer)
      requireShare(consumer)
    },
  }
}

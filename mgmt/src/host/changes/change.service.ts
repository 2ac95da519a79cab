import { setTimeout as delay } from 'node:timers/promises'
import type { SuspensionPort } from '../../cluster/failover/protection.port.ts'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core, Requestor, Service } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import type { ChangeExecutor, ChangePort, ChangeStatusPort } from './change.port.ts'
import {
  afterRestart,
  CAN_CUT_OFF,
  type ChangeEvent,
  isOver,
  isProof,
  nextStatus,
  remainingSeconds,
  whyNotChange,
  whyNotConfirm,
  whyNotRevert,
} from './change.rules.ts'
import type { Change, ChangeKind } from './change.schema.ts'
import { changeStore, type StoredChange } from './change.store.ts'

export interface ChangeServiceOptions extends SuspensionPort {
  /** Identifies the current boot of the machine. */
  bootId: string
  hostIds: () => string[]
  executors: Record<ChangeKind, ChangeExecutor>
  /** Milliseconds between the response and the change, which can cut the connection. */
  graceMs?: number
  retryMs?: number
  /** A monotonic clock, the same as for the start of connections. */
  now?: () => number
}

export interface ChangeService extends Service, ChangePort, ChangeStatusPort {
  /** The last change of each host. */
  list(): Change[]
  /**
   * Makes it permanent. `forwardedFor` is the address of a client whose request came through another host. Throws
   * `not_found`, `illegal_state`, `new_connection_required`.
   */
  confirm(id: string, connectedAtMs: number | undefined, forwardedFor?: string): Promise<Change>
  /** Reverts it now. Throws `not_found`, `illegal_state`. */
  revert(id: string, requestor: Requestor): Promise<Change>
}

interface Slot {
  change: StoredChange
  revision: number
  appliedAtMs?: number
  timer?: NodeJS.Timeout
  resumeFailover?: () => void
}

const reasonOf = (error: unknown) => (error instanceof Error ? error.message : String(error))

/**
 * Pending changes: each is recorded, applied, and reverted automatically unless a client that can still reach the host
 * confirms it.
 */
export function createChangeService(core: Core, options: ChangeServiceOptions): ChangeService {
  const { bootId, hostIds, executors, graceMs = 500, retryMs = 5_000, now = () => performance.now() } = options
  const records = changeStore(core.hostStore)
  const slots = new Map<string, Slot>()
  const workers = core.workers.group()
  const working = new Set<Promise<void>>()

  const view = ({ change, appliedAtMs }: Slot): Change => {
    const { format: _, bootId: __, wanted: ___, ...rest } = change
    const counting = change.status === 'waiting' && appliedAtMs !== undefined
    const remaining = counting ? remainingSeconds(appliedAtMs, change.confirmWithinSeconds, now()) : null
    return { ...rest, remainingSeconds: remaining }
  }

  const require = (id: string): Slot => {
    const slot = [...slots.values()].find(each => each.change.id === id)
    if (slot === undefined) throw notFound('change', id)
    return slot
  }

  const save = async (slot: Slot, change: StoredChange) => {
    const revision = await records.put(change, slot.revision)
    if (revision === undefined)
      throw new ApiError('illegal_state', 'Another change was started first. Review it before you continue.')
    slot.change = change
    slot.revision = revision
    core.events.resource('hosts', change.hostId, 'updated')
  }

  /** Records an event. The consequences of a status only follow after it was recorded. */
  const advance = async (slot: Slot, event: ChangeEvent, reason: string | null = slot.change.reason) => {
    const status = nextStatus(slot.change.status, event)
    if (status === undefined) throw new Error(`a change that is ${slot.change.status} cannot be ${event}`)
    const endedAt = isOver(status) ? new Date().toISOString() : null
    await save(slot, { ...slot.change, status, reason, endedAt })
    if (status === 'confirmed') slot.resumeFailover?.()
    core.log.info({ change: slot.change.id, kind: slot.change.kind, status, reason }, 'pending change')
  }

  const inBackground = (work: () => Promise<void>) => {
    const promise = work()
      .catch(error => {
        if (!workers.signal.aborted) core.log.error({ err: error }, 'a pending change is stuck')
      })
      .finally(() => working.delete(promise))
    working.add(promise)
  }
  const wait = (ms: number) => delay(ms, undefined, { signal: workers.signal })

  /** No request stands for an automatic revert in the timeline. The task comes afterwards, because it needs disk space. */
  const report = async ({ title, reason }: StoredChange) => {
    const spec = { kind: 'change.revert', title: `Revert "${title}", because ${reason}`, requestor: 'system' }
    await core.tasks.start({ ...spec, targets: [] }, async ({ log }) => log('The previous settings are restored'))
  }

  /**
   * Restores the previous settings, which may be the only way to reach the host again. Afterwards only the record is
   * retried: every revert reconfigures the network, and the disk may be full for long.
   */
  const restore = async (slot: Slot, isAutomatic: boolean) => {
    let isReverted = false
    const run = async () => {
      if (!isReverted) await executors[slot.change.kind].revert(slot.change)
      isReverted = true
      slot.resumeFailover?.()
      await advance(slot, 'undone')
      if (isAutomatic) await report(slot.change).catch(err => core.log.warn({ err }, 'a revert is not in the timeline'))
    }
    const title = 'Reverting a change to the host'
    await workers.recover(`revert-change ${slot.change.hostId}`, { title, retryMs, maxRetryMs: retryMs, run }).done
  }

  /** Starts to revert a change. A full disk must not leave a host unreachable: then it is reverted without a record. */
  const startRevert = async (slot: Slot, reason: string, isAutomatic = true) => {
    const before = slot.change
    try {
      await advance(slot, 'revert', reason)
    } catch (error) {
      if (error instanceof ApiError || slot.change !== before) throw error
      core.log.error({ err: error, change: before.id }, 'reverting a change that could not be recorded as reverted')
      slot.change = { ...before, status: 'reverting', reason }
    }
    clearTimeout(slot.timer)
    inBackground(async () => {
      if (!isAutomatic) await wait(graceMs)
      await restore(slot, isAutomatic)
    })
  }

  const apply = async (slot: Slot) => {
    await wait(graceMs)
    if (slot.change.status !== 'applying') return
    try {
      if (CAN_CUT_OFF[slot.change.kind]) {
        slot.resumeFailover = await options.suspendFailover('a pending change of its network')
        if (slot.change.status !== 'applying') return slot.resumeFailover()
      }
      await executors[slot.change.kind].apply(slot.change)
      slot.appliedAtMs = now()
      // Reverted while it was being applied: revert it again, because applying may have finished last.
      if (slot.change.status !== 'applying') return await executors[slot.change.kind].revert(slot.change)
      await advance(slot, 'applied')
    } catch (error) {
      core.log.warn({ err: error, change: slot.change.id }, 'a change could not be applied')
      if (slot.change.status === 'applying') await startRevert(slot, `it could not be applied: ${reasonOf(error)}`)
      return
    }
    const expire = () => {
      if (slot.change.status === 'waiting') inBackground(() => startRevert(slot, 'it was not confirmed in time'))
    }
    slot.timer = setTimeout(expire, slot.change.confirmWithinSeconds * 1000)
  }

  const makePermanent = async (slot: Slot) => {
    try {
      await executors[slot.change.kind].makePermanent(slot.change)
    } catch (error) {
      core.log.error({ err: error, change: slot.change.id }, 'a confirmed change could not be saved')
      await startRevert(slot, `it could not be saved: ${reasonOf(error)}`)
      throw new ApiError(
        'unavailable',
        'The change could not be saved and is being reverted. See the logs of the host.',
      )
    }
    await advance(slot, 'kept')
  }

  const requireNone = (hostId: string) => {
    const current = slots.get(hostId)?.change
    const reason = whyNotChange(current)
    if (reason !== undefined) throw new ApiError('illegal_state', reason, { details: { changeId: current?.id } })
  }

  return {
    async start() {
      for (const hostId of hostIds()) {
        const found = await records.get(hostId)
        if (found === undefined) continue
        const slot: Slot = { ...found }
        slots.set(hostId, slot)
        const todo = afterRestart(found.change.status, found.change.bootId === bootId)
        if (todo.act === 'keep') await makePermanent(slot).catch(() => {})
        if (todo.act !== 'revert') continue
        if (found.change.status === 'reverting') inBackground(() => restore(slot, false))
        else await startRevert(slot, todo.reason)
        // The previous settings are restored before other services start.
        await Promise.race([Promise.all(working), wait(retryMs)])
      }
    },

    async close() {
      const stopped = workers.close()
      for (const slot of slots.values()) clearTimeout(slot.timer)
      await Promise.all([stopped, ...working])
    },

    list: () => [...slots.values()].map(view),
    get: id => view(require(id)),
    requireNone,

    async propose({ hostId, ...wanted }, { name }) {
      requireNone(hostId)
      const [id, createdAt] = [newId(), new Date().toISOString()]
      const change: StoredChange = {
        format: 1,
        id,
        hostId,
        ...wanted,
        requestor: name,
        bootId,
        status: 'applying',
        reason: null,
        createdAt,
        endedAt: null,
      }
      const slot: Slot = { change, revision: slots.get(hostId)?.revision ?? 0 }
      await save(slot, change)
      slots.set(hostId, slot)
      inBackground(() => apply(slot))
      return view(slot)
    },

    async confirm(id, connectedAtMs, forwardedFor) {
      const slot = require(id)
      const { change } = slot
      const lockOut =
        forwardedFor === undefined ? undefined : executors[change.kind].whyLockedOut?.(change, forwardedFor)
      const reason = whyNotConfirm(change.status) ?? lockOut
      if (reason !== undefined) throw new ApiError('illegal_state', reason)
      const { appliedAtMs = Number.POSITIVE_INFINITY } = slot
      if (!isProof({ connectedAtMs, appliedAtMs })) {
        throw new ApiError(
          'new_connection_required',
          'Confirm from a new connection: this one was opened before the change. Try again.',
        )
      }
      await advance(slot, 'confirm')
      clearTimeout(slot.timer)
      await makePermanent(slot)
      return view(slot)
    },

    async revert(id, { name }) {
      const slot = require(id)
      const reason = whyNotRevert(slot.change.status)
      if (reason !== undefined) throw new ApiError('illegal_state', reason)
      await startRevert(slot, `${name} reverted it`, false)
      return view(slot)
    },
  }
}

import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { withDeadline } from '../../core/lib/deadline.ts'
import { assertOwn } from '../../core/store/own.ts'
import type { VmRecords } from '../vm.store.ts'

/** Reconciling takes a few calls to the hypervisor. When that hangs, clients get a response before they time out. */
export const RECONCILE_WAIT_MS = 20_000
const EDITING = 'its settings are being changed'

export const locked = (name: string, what: string, taskId?: string) =>
  new ApiError('locked', `"${name}" is busy: ${what}. Try again when that has finished.`, {
    details: taskId === undefined ? {} : { taskId },
  })

/** One change to a VM at a time: a task, a short edit, or a reconciliation. */
export interface VmLocks {
  /** Throws `locked` during a task or an edit, and `illegal_state` when the VM belongs to another host. */
  assertFree(id: string): void
  /** Waits for a reconciliation, checks like `assertFree`, and calls `take`, which has to lock before it yields. */
  whenFree<T>(id: string, take: () => Promise<T>): Promise<T>
  /** Runs a short change without a task. */
  exclusively<T>(id: string, run: () => Promise<T>): Promise<T>
  /**
   * Runs a short change that nobody has requested, and that alters neither the config nor the power state. Clients
   * cannot see it coming, so their changes wait for it instead of failing.
   */
  reconcile(id: string, run: () => Promise<void>): Promise<void>
}

export function vmLocks(core: Core, records: Pick<VmRecords, 'find'>): VmLocks {
  const editing = new Set<string>()
  const reconciling = new Map<string, Promise<void>>()
  const nameOf = (id: string) => records.find(id)?.name ?? id

  const assertFree = (id: string) => {
    const record = records.find(id)
    if (record !== undefined) assertOwn(core, record)
    const holder = core.tasks.holder(id)
    if (holder !== undefined) throw locked(nameOf(id), holder.title, holder.id)
    if (editing.has(id)) throw locked(nameOf(id), EDITING)
  }

  const whenFree: VmLocks['whenFree'] = async (id, take) => {
    const reconciled = reconciling.get(id)
    if (reconciled !== undefined) await withDeadline(reconciled, RECONCILE_WAIT_MS, EDITING).catch(() => {})
    if (reconciling.has(id)) throw locked(nameOf(id), EDITING)
    assertFree(id)
    return await take()
  }

  return {
    assertFree,
    whenFree,
    exclusively: (id, run) =>
      whenFree(id, async () => {
        editing.add(id)
        try {
          return await run()
        } finally {
          editing.delete(id)
          core.events.resource('vms', id, 'updated')
        }
      }),
    reconcile: (id, run) =>
      whenFree(id, async () => {
        const ended = Promise.withResolvers<void>()
        reconciling.set(id, ended.promise)
        try {
          await run()
        } finally {
          reconciling.delete(id)
          ended.resolve()
          core.events.resource('vms', id, 'updated')
        }
      }),
  }
}

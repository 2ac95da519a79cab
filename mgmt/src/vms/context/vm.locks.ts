import type { ResourceRef } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Core, Requestor } from '../../core/api/ports.ts'
import { assertOwn } from '../../core/store/own.ts'
import type { Admission, Hold } from '../../core/tasks/locks.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskControl } from '../../core/tasks/task-engine.ts'
import type { ObservedVm } from '../vm.driver.ts'
import { POWER_CHANGED, START_LOCKS, VM_RULES, type VmVerb } from '../vm.rules.ts'
import type { StoredVm, VmRecords } from '../vm.store.ts'

/**
 * All that an operation does to a VM, in order. Its holds must allow each verb, and its state the first. `background` is
 * work of the service that checks the state itself. Work that no hold may keep out, such as a repair, has no verbs.
 */
export type VmVerbs = readonly (VmVerb | 'background')[]

type VmHold = Hold & { allows: VmVerbs }

/** While a task switches the disks of a VM to other files, its definition does not show the current ones. */
export const SWITCHING_FILES: VmHold = { operation: 'its disks are being switched to other files', allows: [] }

/** Such a switch was interrupted. If the repair keeps failing, users can still remove its cause, or the VM. */
export const AWAITING_REPAIR: VmHold = {
  operation: 'an interrupted snapshot or restore is being repaired',
  allows: ['stop', 'editHardware', 'delete'],
}

export const NOT_RESTORED = 'Its restore from a backup is incomplete. Start it to continue, or delete it.'

/** The VM was started from a backup that has not been copied completely. */
export const RESTORING: VmHold = {
  operation: 'it is being restored from a backup',
  allows: ['start', 'stop', 'editHardware', 'delete', 'background'],
  refusal: () => new ApiError('illegal_state', NOT_RESTORED),
}

export const NOT_IMPORTED = 'Its disks are still being copied from VMware. The page of its wave shows the progress.'

/** The VM was started at once, and reads from its source what has not been copied yet. */
export const STREAMING: VmHold = {
  operation: 'its disks are being imported',
  allows: ['shutdown', 'stop', 'reboot', 'reset', 'pause', 'resume', 'background'],
  refusal: () => new ApiError('illegal_state', NOT_IMPORTED),
}

export const IN_DISPUTE =
  'The former cluster of this host may be using its disks. If it does, delete the VM here and keep its disks. Otherwise, an administrator can start it by confirming that no other host uses them.'

/** This host has lost its membership, and the VM has disks in a shared pool. */
export const DISPUTED: VmHold = {
  operation: 'the former cluster of its host may be using its disks',
  allows: ['start', 'shutdown', 'stop', 'pause', 'resume', 'console', 'convert', 'editHardware', 'delete'],
  refusal: () => new ApiError('illegal_state', IN_DISPUTE),
}

/** Its disks and settings must stay as the last cycle of its replication finds them. */
export const FAILING_OVER: VmHold = {
  operation: 'it is failing over to another site',
  allows: ['shutdown', 'stop', 'background'],
  refusal: () => new ApiError('illegal_state', START_LOCKS['failing-over']),
}

export const SUPERSEDED: VmHold = {
  operation: 'it has failed over to another site',
  allows: [...(Object.keys(VM_RULES) as VmVerb[]).filter(verb => verb !== 'start' && verb !== 'revert'), 'background'],
  refusal: () => new ApiError('illegal_state', START_LOCKS.superseded),
}

export function startLockOf({ tasks }: Pick<Core, 'tasks'>, id: string): keyof typeof START_LOCKS | undefined {
  if (tasks.hasHold(id, SUPERSEDED)) return 'superseded'
  return tasks.hasHold(id, FAILING_OVER) ? 'failing-over' : undefined
}

export const NOT_REPAIRED =
  'An interrupted snapshot or restore has not been repaired yet. The repair is retried automatically.'

/** See `Locks`. All but `reconcile` throw `illegal_state` for a VM that belongs to another host. */
export interface VmLocks {
  /** The dry run of `task` and `edit`, for previews, and to refuse a request before it is validated. */
  assertCan(verbs: VmVerb | VmVerbs, record: StoredVm): void
  /**
   * Starts a task on one VM; nothing else changes the VM, the volumes `volumeIds`, or `more`, until it ends. A task
   * that the next service start would complete anyway is not `cancellable`.
   */
  task(
    kind: string,
    title: string,
    record: StoredVm,
    by: Requestor,
    run: (task: TaskControl) => Promise<void>,
    options: { verbs: VmVerbs; volumeIds?: readonly string[]; more?: readonly ResourceRef[]; cancellable?: boolean },
  ): Promise<Task>
  edit<T>(id: string, verbs: VmVerbs, operation: string, run: () => Promise<T>): Promise<T>
  /** Does nothing if, after the wait, the VM is deleted or belongs to another host. */
  reconcile(id: string, operation: string, signal: AbortSignal, run: (vm: StoredVm) => Promise<void>): Promise<void>
}

/** `assertState` throws when the state of a VM does not allow a verb. */
export function vmLocks(
  core: Core,
  records: Pick<VmRecords, 'find' | 'known'>,
  assertState: (verb: VmVerb, vm: StoredVm) => void,
  observe: (id: string) => Promise<ObservedVm | undefined>,
): VmLocks {
  /** The hypervisor only says that the VM is not running, also when it has died in the middle of a task. */
  const explainDeath = (id: string) => async (error: unknown) => {
    const isGone = error instanceof ApiError && error.message === POWER_CHANGED
    const vm = isGone ? await observe(id).catch(() => undefined) : undefined
    if (vm?.power !== 'crashed') throw error
    throw new ApiError('illegal_state', `The VM has crashed. ${vm.problem ?? ''}`.trim(), { cause: error })
  }

  const ownVm = (id: string): ResourceRef => {
    const record = records.find(id)
    if (record !== undefined) assertOwn(core, record)
    return { kind: 'vms', id, name: record?.name ?? id }
  }

  const assertFirst = ([verb]: VmVerbs, id: string) => {
    if (verb !== undefined && verb !== 'background') assertState(verb, records.known(id))
  }
  const admission = (id: string, verbs: VmVerbs): Admission => ({
    verbs,
    check(isResumed) {
      ownVm(id)
      if (!isResumed) assertFirst(verbs, id)
    },
  })

  return {
    assertCan(verbs, { id }) {
      if (verbs !== 'console') core.tasks.assertFree(ownVm(id), [verbs].flat())
      assertFirst([verbs].flat(), id)
    },
    async task(kind, title, { id, name }, by, run, { verbs, volumeIds = [], more = [], cancellable = true }) {
      const volumes = volumeIds.map(volumeId => ({ kind: 'volumes', id: volumeId, name: `a disk of ${name}` }))
      const targets = [{ ...ownVm(id), name }, ...volumes, ...more]
      return await core.tasks.start(
        { kind, title, targets, requestor: by.name, cancellable, ...admission(id, verbs) },
        task => run(task).catch(explainDeath(id)),
      )
    },
    edit: async (id, verbs, operation, run) => await core.tasks.edit(ownVm(id), operation, run, admission(id, verbs)),
    async reconcile(id, operation, signal, run) {
      const name = records.find(id)?.name
      if (name === undefined) return
      await core.tasks.reconcile({ kind: 'vms', id, name }, operation, signal, async () => {
        const vm = records.find(id)
        if (vm !== undefined && core.owns(vm)) await run(vm)
      })
    },
  }
}

/** Places `SWITCHING_FILES` on a locked VM until the end of the block. */
export function switchFiles({ tasks }: Pick<Core, 'tasks'>, id: string): Disposable {
  tasks.setHold(id, SWITCHING_FILES, true)
  return { [Symbol.dispose]: () => tasks.setHold(id, SWITCHING_FILES, false) }
}

import type { IncomingVm } from '../../cluster/placement/placement.port.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { CANCELLED } from '../../core/tasks/task-engine.ts'
import { inStartOrder } from '../power/vm.autostart.ts'
import { waitingVms } from '../power/vm.waiting.ts'
import type { VmContext } from '../vm.context.ts'
import type { GuestPort } from '../vm.port.ts'
import type { StoredVm } from '../vm.store.ts'
import type { VmMigrate, VmMoveOptions } from './migration.schema.ts'
import { copyTarget, previewOfAll } from './preview.ts'
import type { Source } from './source.ts'

export type Evacuation = Pick<GuestPort, 'moveAway' | 'moveRunning' | 'preview'>

const messageOf = (error: unknown) => (error instanceof Error ? error.message : String(error))

/** Evacuates a host for maintenance mode, and previews the result. */
export function createEvacuation(
  context: VmContext,
  {
    migrate,
    optionsOf,
  }: Pick<Source, 'migrate'> & { optionsOf(vm: StoredVm, planned?: readonly IncomingVm[]): Promise<VmMoveOptions> },
): Evacuation {
  const { core, records, powerOf } = context
  const vmsOn = (hostId: string) =>
    inStartOrder([...records.all()].filter(vm => vm.hostId === hostId && vm.phase === 'ready'))

  /** Migrates a VM and waits for that. Returns the target host. */
  const move = async (
    vm: StoredVm,
    wanted: Partial<VmMigrate>,
    { requestor, copyDisks, signal }: { requestor: Requestor; copyDisks: boolean; signal: AbortSignal },
  ) => {
    const target = copyDisks ? copyTarget(await optionsOf(vm)) : undefined
    const to = target && { hostId: target.host.id, poolId: target.pool.id }
    const { task, hostName } = await migrate(vm, { ...wanted, ...to }, requestor)
    // Copying may take hours, so it is cancelled with the task that enters maintenance mode.
    const cancel = () => {
      try {
        if (target !== undefined && signal.reason === CANCELLED) core.tasks.cancel(task.id)
      } catch {
        // It has just ended.
      }
    }
    if (signal.aborted) cancel()
    signal.addEventListener('abort', cancel)
    const { status, error } = await core.tasks.wait(task.id).finally(() => signal.removeEventListener('abort', cancel))
    return { hostName, failure: status === 'succeeded' ? undefined : (error?.message ?? 'its migration was cancelled') }
  }

  return {
    async preview(hostId, { vmIds, copyDisks = false } = {}) {
      const isAffected = (vm: StoredVm) =>
        vmIds?.includes(vm.id) ?? !['off', 'crashed', 'unknown'].includes(powerOf(vm))
      const judge = async (vm: StoredVm, planned: readonly IncomingVm[]) => {
        const options = await optionsOf(vm, planned)
        const isInterrupted = vmIds === undefined && powerOf(vm) !== 'running'
        return isInterrupted ? { ...options, liveProblem: `It is ${powerOf(vm).replace('-', ' ')}.` } : options
      }
      return await previewOfAll(vmsOn(hostId).filter(isAffected).reverse(), judge, { copyDisks })
    },

    async moveRunning(hostId, { requestor, copyDisks = false }, { signal, log }) {
      // Those that others need come last.
      for (const { id } of vmsOn(hostId).reverse()) {
        signal.throwIfAborted()
        // It may have been changed, stopped or deleted while others moved.
        const vm = records.find(id)
        if (vm?.hostId !== hostId || powerOf(vm) !== 'running') continue
        try {
          const { hostName, failure } = await move(vm, { live: true }, { requestor, copyDisks, signal })
          log(
            failure === undefined
              ? `"${vm.name}" is now running on ${hostName}`
              : `"${vm.name}" was not migrated: ${failure}`,
          )
        } catch (error) {
          log(`"${vm.name}" was not migrated: ${messageOf(error)}`)
        }
      }
    },

    async moveAway(hostId, { start, requestor, copyDisks = false }, { signal, log }) {
      const vms = vmsOn(hostId)
      // They would run if their pools were available.
      const wanted = [...start, ...(await waitingVms(core).ids())]
      for (const { id } of vms) {
        signal.throwIfAborted()
        const vm = records.find(id)
        if (vm === undefined) continue
        try {
          // The preview lists only VMs that were on, so the disks of others are not copied.
          const how = { requestor, copyDisks: copyDisks && start.includes(id), signal }
          const { hostName, failure } = await move(vm, { start: wanted.includes(id) }, how)
          log(
            failure === undefined
              ? `"${vm.name}" was migrated to ${hostName}`
              : `"${vm.name}" was not migrated: ${failure}`,
          )
        } catch (error) {
          log(messageOf(error))
        }
      }
    },
  }
}

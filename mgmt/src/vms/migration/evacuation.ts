import type { ComingVm } from '../../cluster/placement/placement.port.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { CANCELLED } from '../../core/tasks/task-engine.ts'
import { inStartOrder } from '../power/vm.autostart.ts'
import { waitingVms } from '../power/vm.waiting.ts'
import type { VmContext } from '../vm.context.ts'
import type { GuestPort } from '../vm.port.ts'
import type { StoredVm } from '../vm.store.ts'
import type { Departures } from './departure.ts'
import type { VmMigrate, VmMoveOptions } from './migration.schema.ts'
import { copyTarget, outlookOfAll } from './outlook.ts'

export type Evacuation = Pick<GuestPort, 'moveAway' | 'moveRunning' | 'outlook'>

const messageOf = (error: unknown) => (error instanceof Error ? error.message : String(error))

/** Moves the VMs of a host to others before its maintenance, and predicts what that does. */
export function createEvacuation(
  context: VmContext,
  {
    migrate,
    optionsOf,
  }: Pick<Departures, 'migrate'> & { optionsOf(vm: StoredVm, planned?: readonly ComingVm[]): Promise<VmMoveOptions> },
): Evacuation {
  const { core, records, powerOf } = context
  const vmsOn = (hostId: string) =>
    inStartOrder([...records.all()].filter(vm => vm.hostId === hostId && vm.phase === 'ready'))

  /** Moves a VM and waits for that. Returns its new host. */
  const move = async (
    vm: StoredVm,
    wanted: Partial<VmMigrate>,
    { requestor, copyDisks, signal }: { requestor: Requestor; copyDisks: boolean; signal: AbortSignal },
  ) => {
    const target = copyDisks ? copyTarget(await optionsOf(vm)) : undefined
    const to = target && { hostId: target.host.id, poolId: target.pool.id }
    const { task, hostName } = await migrate(vm, { ...wanted, ...to }, requestor)
    // Copying may take hours, which nobody who cancels the maintenance wants to wait for.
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
    return { hostName, failure: status === 'succeeded' ? undefined : (error?.message ?? 'its move was cancelled') }
  }

  return {
    async outlook(hostId, { vmIds, copyDisks = false } = {}) {
      const isAffected = (vm: StoredVm) =>
        vmIds?.includes(vm.id) ?? !['off', 'crashed', 'unknown'].includes(powerOf(vm))
      const judge = async (vm: StoredVm, planned: readonly ComingVm[]) => {
        const options = await optionsOf(vm, planned)
        const isInterrupted = vmIds === undefined && powerOf(vm) !== 'running'
        return isInterrupted ? { ...options, liveProblem: `It is ${powerOf(vm).replace('-', ' ')}.` } : options
      }
      return await outlookOfAll(vmsOn(hostId).filter(isAffected).reverse(), judge, { copyDisks })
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
          log(failure === undefined ? `"${vm.name}" runs on ${hostName} now` : `"${vm.name}" was not moved: ${failure}`)
        } catch (error) {
          log(`"${vm.name}" was not moved: ${messageOf(error)}`)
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
            failure === undefined ? `"${vm.name}" is on ${hostName} now` : `"${vm.name}" stays where it is: ${failure}`,
          )
        } catch (error) {
          log(messageOf(error))
        }
      }
    },
  }
}

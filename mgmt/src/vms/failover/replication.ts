import { protectedRecord } from '../../cluster/failover/vm-failover.kind.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { isOff } from '../power/vm.power.ts'
import type { StoredVm } from '../vm.store.ts'
import { type FailoverContext, isPortable, isUnavailable } from './failover.context.ts'
import type { FirmwareStates } from './firmware-states.ts'
import type { PowerStates } from './power-states.ts'

/** Keeps what the other hosts know about the VMs of this one up to date. */
export function createReplication(
  context: FailoverContext,
  { firmware, power }: { firmware: FirmwareStates; power: PowerStates },
) {
  const { core, observer } = context
  const marks = openRecords(core.store, protectedRecord)
  /** All that the records of each VM were last written from. */
  const known = new Map<string, string>()

  const mark = async ({ id, config }: StoredVm, isActive: boolean, isProtected: boolean) => {
    const isMarked = await marks.has(id)
    if (isProtected && !isMarked) await marks.put(id, {})
    if (isMarked && (!isActive || config.restartElsewhere === false)) await marks.delete(id)
  }

  const update = async (vm: StoredVm, generation: number | undefined) => {
    const isActive = generation !== undefined
    const isOn = !isOff(observer.get(vm.id))
    const isProtected = context.protection.protectionOf(vm.id)?.protected === true
    const isEligible = isActive && (isProtected || (await isPortable(context, vm)))
    // A task may replace the firmware state of a VM that is off, after it has changed its record.
    const inputs = [generation, vm.revision, isOn, isProtected, core.tasks.isLocked(vm.id)]
    const key = JSON.stringify(isActive && [inputs, isEligible && [await context.schedules.handover(vm.id)]])
    if (power.wasStarted(vm.id)) known.delete(vm.id)
    if (known.get(vm.id) === key) {
      if (isEligible && isOn && (vm.config.firmware === 'uefi' || vm.config.tpm)) await firmware.update(vm)
      return
    }
    known.delete(vm.id)
    await mark(vm, isActive, isProtected)
    const isStored = !isEligible || (await firmware.update(vm))
    // A VM counts as off only once its final firmware state is stored.
    const mustWait = !isStored && !isOn && observer.get(vm.id) !== undefined
    if (mustWait || !(await power.update(vm, isEligible)) || !isStored) return
    known.set(vm.id, key)
  }

  return {
    /** Throws `unavailable` at once without quorum, and the failure of a single VM after the others. */
    async update(vms: readonly StoredVm[]): Promise<void> {
      const ids = new Set(vms.map(({ id }) => id))
      for (const id of known.keys()) if (!ids.has(id)) known.delete(id)
      let failure: Error | undefined
      for (const vm of vms)
        await update(vm, context.protection.activeGeneration()).catch(cause => {
          if (isUnavailable(cause)) throw cause
          failure ??= new Error(`The state of ${vm.name} is not replicated: ${cause.message}`, { cause })
        })
      if (failure !== undefined) throw failure
    },
  }
}

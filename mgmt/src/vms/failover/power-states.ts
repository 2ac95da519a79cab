import { isDeepStrictEqual } from 'node:util'
import { powerRecord } from '../../cluster/failover/vm-failover.kind.ts'
import { ApiError } from '../../core/api/errors.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import type { StartGate } from '../context/start-gate.ts'
import { migrationStore, ownerOf } from '../migration/migration.store.ts'
import { isOff } from '../power/vm.power.ts'
import type { StoredVm } from '../vm.store.ts'
import { type GateContext, isPortable, isUnavailable, unchanged } from './failover.context.ts'
import { createOwnership, REFUSALS } from './ownership.ts'
import { noteStarted } from './restart.store.ts'

/** A VM may be changed at the same moment. */
const ATTEMPTS = 3

/** Records whether VMs on shared storage are running, so that those of a failed host can be recovered safely. */
export interface PowerStates extends Pick<StartGate, 'starting' | 'mayAutostart' | 'checkOwner' | 'vouch'> {
  /** Brings the record of a VM of this host up to date. False when that has to be repeated. */
  update(vm: StoredVm, isEligible: boolean): Promise<boolean>
  /** Whether a start of the VM has ended since the last call. It changes the record, even if it fails. */
  wasStarted(vmId: string): boolean
}

export function createPowerStates(context: GateContext): PowerStates {
  const { core, records, driver } = context
  const states = openRecords(core.store, powerRecord)
  const ownership = createOwnership(context)
  const migrations = migrationStore(core)
  const beingStarted = new Set<string>()
  const started = new Set<string>()

  const activeGeneration = () => context.protection.activeGeneration()
  const putting = (vmId: string, isOn: boolean, generation: number, ifRevision?: number) =>
    states.putting(vmId, { isOn, generation }, ifRevision)

  /** The copy of the store may lack a record whose commit was not confirmed, so eligibility counts as well. */
  const claim = async (vm: StoredVm) => {
    const active = activeGeneration()
    const generation = active !== undefined && (await isPortable(context, vm)) ? active : undefined
    if (generation === undefined && !(await states.has(vm.id))) return
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const owner = await ownerOf(core.store, 'vms', vm.id)
      if (owner === undefined || !core.owns(owner)) throw new ApiError('illegal_state', REFUSALS.recovered)
      const write = generation === undefined ? states.deleting(vm.id) : putting(vm.id, true, generation)
      const steps = [unchanged(context, { id: vm.id, revision: owner.revision }), write]
      const revision = await transact(core.store, steps).catch(cause => {
        throw isUnavailable(cause) ? new ApiError('illegal_state', REFUSALS.noQuorum, { cause }) : cause
      })
      if (revision !== undefined) return
    }
    throw new ApiError('illegal_state', 'Not possible: it was changed in the meantime. Try again.')
  }

  return {
    async starting(vmId, start, how) {
      beingStarted.add(vmId)
      try {
        await ownership.confirm(records.known(vmId), how)
        await claim(records.known(vmId))
        await start()
      } finally {
        beingStarted.delete(vmId)
        started.add(vmId)
      }
      await Promise.all([how.isManual && ownership.settle(vmId), noteStarted(core, vmId)]).catch(error =>
        core.log.warn({ err: error, vm: vmId }, 'a start was not recorded yet'),
      )
    },

    wasStarted: vmId => started.delete(vmId),

    mayAutostart: ownership.mayAutostart,
    checkOwner: ownership.checkOwner,
    vouch: ownership.vouch,

    async update(vm, isEligible) {
      const { id } = vm
      const generation = isEligible ? activeGeneration() : undefined
      // In this order: a start that begins after the check changes the revision.
      const stored = await states.get(id)
      if (beingStarted.has(id)) return false
      if (generation === undefined) return stored === undefined || (await states.delete(id, stored.revision))
      const isOn = !isOff(await driver.get(id))
      // A VM that is being migrated may be running on the other host.
      if ((await migrations.get(id)) !== undefined) return false
      if (isDeepStrictEqual(stored?.value, { isOn, generation })) return true
      const steps = [unchanged(context, vm), putting(id, isOn, generation, stored?.revision ?? 0)]
      return (await transact(core.store, steps)) !== undefined
    },
  }
}

import { isDeepStrictEqual } from 'node:util'
import { firmwareRecord } from '../../cluster/failover/vm-failover.kind.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { changedMeanwhile, transact } from '../../core/kinds/transaction.ts'
import { inTurnsByKey } from '../../core/lib/in-turn.ts'
import { MAX_BYTES, pack } from '../context/firmware.ts'
import { type HostState, hostStateOf } from '../migration/migration.plan.ts'
import { migrationStore } from '../migration/migration.store.ts'
import type { StoredVm } from '../vm.store.ts'
import { type FailoverContext, unchanged } from './failover.context.ts'

/** A guest decides how often its state changes, and must not flood the cluster store. The usual size is 10 KiB. */
const BYTES_PER_SECOND = 2048

/** Replicates the firmware and TPM state of VMs to the cluster store, for their next host. */
export interface FirmwareStates {
  /** Stores the state of a VM of this host, if it has changed. False when that has to be repeated. */
  update(vm: StoredVm): Promise<boolean>
  /** Stores it at once, if an earlier state is stored. */
  replace(vm: StoredVm): Promise<void>
  /** Whether the VM would get a new TPM on its next host. Its guest may have sealed keys to the current one. */
  isMissing(vm: StoredVm): Promise<boolean>
  /** For the next host of the VM. */
  of(vmId: string): Promise<HostState>
  forget(vmId: string): Promise<void>
}

export function createFirmwareStates(
  context: Pick<FailoverContext, 'core' | 'driver' | 'observer' | 'tools' | 'schedules'>,
  now = () => performance.now(),
): FirmwareStates {
  const { core, driver, observer, tools, schedules } = context
  const states = openRecords(core.store, firmwareRecord)
  const migrations = migrationStore(core)
  const { layers } = tools.storage
  const stored = new Map<string, { version: string; notBefore: number }>()

  const read = async (vmId: string) => {
    // A migration uses its own files.
    const own = `${vmId}-kept`
    const files = { variables: layers.statePath(own, 'firmware'), tpm: layers.statePath(own, 'tpm') }
    try {
      await driver.saveFirmware(vmId, files)
      const [variables, tpm] = [await pack(files.variables), await pack(files.tpm)]
      return { ...(variables && { variables }), ...(tpm && { tpm }) }
    } finally {
      await layers.removeState(own)
    }
  }

  const update = async (vm: StoredVm) => {
    const { id } = vm
    const schedule = await schedules.handover(id)
    // Before the files are read, so that a change in the meantime is noticed next time.
    const version = JSON.stringify([await driver.firmwareVersion(id), schedule])
    const last = stored.get(id)
    if (last?.version === version) return true
    // The files of a VM that is arriving or leaving are incomplete.
    const isHere = observer.get(id) !== undefined && hostStateOf(await migrations.get(id)) === undefined
    if (!isHere || now() < (last?.notBefore ?? 0)) return false
    const next = { ...(await read(id)), ...schedule }
    const bytes = (next.variables?.length ?? 0) + (next.tpm?.length ?? 0)
    const current = await states.get(id)
    if (bytes > MAX_BYTES) core.log.warn({ vm: vm.name }, 'its firmware state is too large to be replicated')
    else if (!isDeepStrictEqual(current?.value ?? {}, next)) {
      const steps = [unchanged(context, vm), states.putting(id, next, current?.revision ?? 0)]
      if ((await transact(core.store, steps)) === undefined) return false
      // The VM is protected from now on.
      if (next.tpm && !current?.value.tpm) core.events.resource('vms', id, 'updated')
    }
    stored.set(id, { version, notBefore: now() + (1000 * bytes) / BYTES_PER_SECOND })
    return true
  }

  const inTurn = inTurnsByKey()
  return {
    update: vm => inTurn(vm.id, () => update(vm)),
    replace: vm =>
      inTurn(vm.id, async () => {
        stored.delete(vm.id)
        if ((await states.has(vm.id)) && !(await update(vm))) throw changedMeanwhile()
      }),
    isMissing: async ({ id, config }) => config.tpm === true && (await states.get(id))?.value.tpm === undefined,
    async of(vmId) {
      return (await states.get(vmId))?.value ?? {}
    },
    async forget(vmId) {
      stored.delete(vmId)
      if (await states.has(vmId)) await states.delete(vmId)
    },
  }
}

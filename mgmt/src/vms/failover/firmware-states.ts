import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { MAX_BYTES, pack } from '../migration/firmware.ts'
import type { HostState } from '../migration/migration.plan.ts'
import { SnapshotSchedule } from '../schedule/schedule.schema.ts'
import type { ScheduleService } from '../schedule/schedule.service.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'

/** The local state of a VM, up to some minutes old: firmware files, compressed and in base64. */
const Kept = z.strictObject({
  variables: z.string().optional(),
  tpm: z.string().optional(),
  schedule: SnapshotSchedule.optional(),
})
const stateRecord = defineRecord({ key: 'settings/failover-state-', schema: Kept, scope: { follows: 'vms' } })

/** They change when a guest is installed or updated, and whenever it uses its TPM. */
const KEEP_EVERY_MS = 10 * 60_000

/** Replicates the firmware and TPM state of protected VMs to the cluster store, for failover. */
export interface FirmwareStates {
  /** Refreshes those that are older than ten minutes. */
  keep(vmIds: readonly string[]): Promise<void>
  /** For the next host of the VM. */
  of(vmId: string): Promise<HostState>
  forget(vmId: string): Promise<void>
}

export function createFirmwareStates(
  { core, records, driver, tools }: Pick<VmContext, 'core' | 'records' | 'driver' | 'tools'>,
  schedules: Pick<ScheduleService, 'get'>,
  now = () => performance.now(),
): FirmwareStates {
  const { log } = core
  const states = openRecords(core.store, stateRecord)
  const { layers } = tools.storage
  const keptAt = new Map<string, number>()

  const read = async ({ id }: StoredVm): Promise<z.infer<typeof Kept>> => {
    // A migration uses its own files.
    const own = `${id}-kept`
    const files = { variables: layers.statePath(own, 'firmware'), tpm: layers.statePath(own, 'tpm') }
    try {
      await driver.saveFirmware(id, files)
      const [variables, tpm] = [await pack(files.variables), await pack(files.tpm)]
      const { config: schedule } = (await schedules.get(id)).view
      return { ...(variables && { variables }), ...(tpm && { tpm }), ...(schedule && { schedule }) }
    } finally {
      await layers.removeState(own)
    }
  }
  const keep = async (vm: StoredVm) => {
    const next = await read(vm)
    if ((next.variables?.length ?? 0) + (next.tpm?.length ?? 0) > MAX_BYTES)
      throw new Error('its firmware state is too large')
    const current = await states.get(vm.id)
    if (!isDeepStrictEqual(current?.value ?? {}, next)) await states.put(vm.id, next, current?.revision ?? 0)
  }

  return {
    async keep(vmIds) {
      for (const id of keptAt.keys()) if (!vmIds.includes(id)) keptAt.delete(id)
      for (const id of vmIds) {
        const vm = records.find(id)
        const isRecent = now() - (keptAt.get(id) ?? Number.NEGATIVE_INFINITY) < KEEP_EVERY_MS
        if (vm === undefined || isRecent) continue
        keptAt.set(id, now())
        await keep(vm).catch(error =>
          log.warn({ err: error, vm: vm.name }, 'its firmware state is not replicated to other hosts'),
        )
      }
    },
    async of(vmId) {
      return (await states.get(vmId))?.value ?? {}
    },
    async forget(vmId) {
      keptAt.delete(vmId)
      if (await states.has(vmId)) await states.delete(vmId)
    },
  }
}

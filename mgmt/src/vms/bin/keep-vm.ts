import { firmwareRecord } from '../../cluster/failover/vm-failover.kind.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { allOf } from '../../core/kinds/transaction.ts'
import { newId } from '../../core/lib/id.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { BinChange } from '../../storage/bin/bin.port.ts'
import { messageOf } from '../backup/backup.context.ts'
import { manifestWithVolumesOf } from '../backup/contents.ts'
import { packFirmware } from '../context/firmware.ts'
import { AWAITING_REPAIR, DISPUTED, RESTORING } from '../context/vm.locks.ts'
import type { StoredVm } from '../vm.store.ts'
import { assignedAddresses } from './addresses.ts'
import type { BinContext } from './bin.context.ts'
import { type SavedVm, savedVmRecord } from './bin.kind.ts'

/** A VM whose disks are incomplete, or are not this host's, could not come back as it was. */
export async function undoHoursOf({ core, tools }: BinContext, vm: StoredVm): Promise<number> {
  const isWhole =
    vm.phase === 'ready' && ![AWAITING_REPAIR, DISPUTED, RESTORING].some(each => core.tasks.hasHold(vm.id, each))
  return isWhole ? await tools.storage.bin.hoursFor(vm) : 0
}

/** It is read through the local storage of the host, and a deletion has to work when that is full. */
async function firmwareOf(context: BinContext, { id, config }: StoredVm, log: TaskContext['log']) {
  const { core, driver, tools } = context
  if (config.firmware !== 'uefi' && !config.tpm) return {}
  try {
    await context.finishArrival(id)
    return await packFirmware({ driver, layers: tools.storage.layers }, id)
  } catch (error) {
    const { variables, tpm } = (await openRecords(core.store, firmwareRecord).get(id))?.value ?? {}
    if (variables !== undefined) return { variables, tpm }
    log(`Its UEFI variables and its TPM cannot be kept. ${messageOf(error)}`)
    return undefined
  }
}

/** Prepares the commit that moves a VM into the recycle bin. Undefined when its deletion is final. */
export async function keepingVm(
  context: BinContext,
  vm: StoredVm,
  { volumeIds, by }: { volumeIds: readonly string[]; by: Requestor },
  log: TaskContext['log'],
): Promise<BinChange | undefined> {
  const { core, tools, snapshots, belongings } = context
  if ((await undoHoursOf(context, vm)) === 0) return undefined
  const id = newId()
  const moved = await snapshots.moving(vm.id, id)
  const saved: SavedVm = {
    manifest: await manifestWithVolumesOf(context, vm),
    firmware: await firmwareOf(context, vm, log),
    createdAt: vm.createdAt,
    snapshotCount: moved.count,
    addresses: await assignedAddresses(core.store, vm.config),
    belongings: {},
  }
  for (const [name, { save }] of belongings) saved.belongings[name] = await save(vm.id)
  const { name, projectId, config } = vm
  const entry = await tools.storage.bin.keeping({
    id,
    type: 'vm',
    name,
    projectId,
    resourceId: vm.id,
    folderId: config.folderId ?? undefined,
    deletedBy: by.name,
    volumeIds,
    stateBytes: moved.stateBytes,
  })
  return (
    entry && {
      step: allOf([entry.step, moved.step, openRecords(core.store, savedVmRecord).putting(id, saved, 0)]),
      async committed() {
        await moved.committed()
        await entry.committed(log)
      },
    }
  )
}

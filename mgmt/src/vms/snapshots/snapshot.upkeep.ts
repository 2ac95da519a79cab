import { ApiError } from '../../core/api/errors.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { allSteps } from '../../core/lib/together.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { binKind } from '../../storage/bin/bin.kind.ts'
import { devicesOf } from './saved-settings.rules.ts'
import type { SnapshotContext } from './snapshot.context.ts'
import { snapshotKind } from './snapshot.kind.ts'

/** A pool that is offline has an alert of its own. */
const noneIfOffline = (error: unknown) =>
  error instanceof ApiError && error.code === 'unavailable' ? [] : Promise.reject(error)

/** Looks after the parts of snapshots that are not on their disks, while VMs come and go. */
export function startUpkeep(context: SnapshotContext): void {
  const { vms, snapshots, storage, firmware } = context
  const { core } = vms
  /** The record of a VM is replaced when it changes or migrates. */
  const done = new WeakSet<object>()

  /** Memory stays here when its VM leaves, and another host may delete the snapshot. */
  const removeUnusedMemory = async () => {
    for (const id of await storage.layers.listStates('memory').catch(noneIfOffline)) {
      if (!(await readKind(core.store, snapshotKind).has(id))) await storage.layers.removeState(id)
      else if (snapshots.find(id)?.config.memory === false) await storage.layers.removeState(id, ['memory'])
    }
  }

  const removeUnusedFirmware = async () => {
    for (const id of await firmware.vmIds())
      if (!(await readKind(core.store, vmKind).has(id)) && !(await readKind(core.store, binKind).has(id)))
        await firmware.replicate(id)
  }

  /** For older snapshots, and those that were taken on local storage. */
  const makePortable = async () => {
    for (const vm of [...vms.records.all()]) {
      if (done.has(vm) || !core.owns(vm) || core.tasks.isLocked(vm.id)) continue
      await firmware.replicate(vm.id)
      for (const { id, config } of snapshots.ofVm(vm.id))
        if (config.takenOn === undefined && devicesOf(config.vm) > 0) await context.note(id, { takenOn: vm.hostId })
      done.add(vm)
    }
  }

  core.workers.add('snapshot-states', {
    title: 'Maintaining the memory and firmware state of snapshots',
    everyMs: 60_000,
    atOnce: true,
    mayHang: true,
    run: () => allSteps(removeUnusedMemory, removeUnusedFirmware, makePortable),
  })
}

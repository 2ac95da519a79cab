import type { Core } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import { newId } from '../../core/lib/id.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { volumeKind } from '../../storage/storage.kind.ts'
import type { StoragePort } from '../../storage/storage.port.ts'
import { savedDiskRecord } from '../bin/bin.kind.ts'
import { settingsToKeep } from '../devices/serial.rules.ts'
import type { Hardware } from '../domain-xml/spec.ts'
import type { VmContext } from '../vm.context.ts'
import type { VmDriver } from '../vm.driver.ts'
import type { StoredVm, VmRecords } from '../vm.store.ts'
import type { SpecOf } from './vm.spec.ts'
import { BY_THE_SERVICE } from './vm.tasks.ts'

type Context = Pick<VmContext, 'core' | 'observer' | 'tools' | 'own' | 'follow' | 'reconcile'>

export interface RemovalTools {
  core: Pick<Core, 'events' | 'store' | 'tasks'>
  records: VmRecords
  driver: Pick<VmDriver, 'get' | 'define'>
  storage: Pick<StoragePort, 'volumeForVm' | 'keepSettings' | 'deleteVolume' | 'bin'>
  specOf: SpecOf
}

type Disk = VmConfig['disks'][number]

const removedDisks = (config: VmConfig | undefined) => (config?.disks ?? []).filter(disk => disk.removal !== undefined)

/**
 * Returns a function that completes the removal of disks once the guest has released them or is off: it removes them
 * from definition and config, and deletes their volumes if requested. Disks that the guest still uses stay marked. It
 * is idempotent, so it continues after a crash. The caller has locked the VM.
 */
export function removalFinisher({
  core,
  records,
  driver,
  storage,
  specOf,
}: RemovalTools): (id: string) => Promise<void> {
  const isHeld = async (disk: Disk, live: Hardware) => {
    const path = await storage.volumeForVm(disk.volumeId).then(
      volume => volume.path,
      () => undefined,
    )
    return live.disks.some(each => each.id === disk.id || each.path === path)
  }
  const keepInBin = async ({ id: vmId, name, projectId, config }: StoredVm, { removal: _, ...disk }: Disk) => {
    const volume = await readKind(core.store, volumeKind).header(disk.volumeId)
    const task = core.tasks.holder(vmId)
    // Nothing has been written to a disk that could not be added.
    if (volume === undefined || disk.temporary || task?.kind === 'vm.add-disk') return
    const id = newId()
    const kept = await storage.bin.keeping({
      id,
      type: 'disk',
      name: volume.name,
      projectId,
      resourceId: disk.volumeId,
      vm: { kind: 'vms', id: vmId, name },
      deletedBy: task?.requestor ?? BY_THE_SERVICE.name,
      volumeIds: [disk.volumeId],
    })
    if (kept === undefined) return
    const position = config.disks.findIndex(each => each.id === disk.id)
    await transact(core.store, [kept.step, openRecords(core.store, savedDiskRecord).putting(id, { disk, position })])
    await kept.committed()
  }
  return async id => {
    if (removedDisks(records.find(id)?.config).length === 0) return
    const observed = await driver.get(id)
    const record = records.find(id)
    if (record === undefined) return
    for (const disk of removedDisks(record.config)) {
      if (observed?.live && (await isHeld(disk, observed.live))) continue
      if (observed !== undefined && (await isHeld(disk, observed.hardware))) await driver.define(await specOf(record))
      await storage.keepSettings(disk.volumeId, settingsToKeep(disk))
      if (disk.removal === 'delete-volume') {
        await keepInBin(record, disk)
        await storage.deleteVolume(disk.volumeId)
      }
      await records.update(id, ({ config }) => ({
        config: { ...config, disks: config.disks.filter(each => each.id !== disk.id) },
      }))
      core.events.resource('vms', id, 'updated')
      core.events.resource('volumes', disk.volumeId, disk.removal === 'delete-volume' ? 'deleted' : 'updated')
    }
  }
}

/** A guest may release a disk long after the task that removed it has ended. */
export function followRemovals(context: Context): void {
  const worker = context.core.workers.addKeyed('disk-removals', {
    title: 'Detaching disks that guests have released',
    mayHang: true,
    run: (id, { signal }) =>
      context.reconcile(id, 'a disk is being detached', signal, () => context.tools.finishRemovals(id)),
  })
  context.follow(id => context.observer.known && removedDisks(context.own(id)?.config).length > 0 && worker.wake(id))
}

import type { VmRestore } from '../../backups/catalog/restore.schema.ts'
import { leftoverRecord } from '../../cluster/failover/vm-failover.kind.ts'
import { ApiError } from '../../core/api/errors.ts'
import { projectIdOf } from '../../core/api/project-id.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { volumeKind } from '../../storage/storage.kind.ts'
import { type BackupContext, messageOf } from '../backup/backup.context.ts'
import { settingsFor } from '../backup/restore/settings.ts'
import { packFirmware } from '../context/firmware.ts'
import { onVolume } from '../devices/attached.rules.ts'
import { unchanged } from '../failover/failover.context.ts'
import { migrationStore } from '../migration/migration.store.ts'
import { isOff } from '../power/vm.power.ts'
import { snapshotKind } from '../snapshots/snapshot.kind.ts'
import type { StoredVm } from '../vm.store.ts'
import type { PlannedReplacement, VmCopy } from './recoverable.port.ts'

const ARRIVAL = { everyMs: 200, forMs: 300_000 }

const DEFINING = { phase: 'defining', sourceName: 'its replica', afterFailure: false } as const

const refusal = (message: string) => new ApiError('illegal_state', message)

/**
 * A definition on this host would name the former files. Its firmware state is deleted with it, so a record is written
 * first that restores both, unless the handover replaces it.
 */
async function undefineOwn(context: BackupContext, { id, name, hostId }: StoredVm): Promise<void> {
  const { core, driver, observer, tools } = context
  if (!isOff(await observer.refresh(id)) || (await migrationStore(core).get(id)) !== undefined)
    throw refusal(`"${name}" has just been started or migrated. Try again.`)
  const hostState = await packFirmware({ driver, layers: tools.storage.layers }, id)
  await migrationStore(core).put(id, { ...DEFINING, hostId, hostState, start: false })
  await driver.undefine(id)
  await observer.refresh(id)
}

export async function planReplacement(
  context: BackupContext,
  { contents, volumeOf }: VmCopy,
  vm: StoredVm,
  { hostId, ...wanted }: VmRestore & { hostId: string },
): Promise<PlannedReplacement> {
  const { core, observer } = context
  const { firmware } = contents
  context.checks.host(hostId)
  const { config: settings, notes } = await settingsFor(context, contents, wanted, { hostId, isCopy: false })
  const disks = contents.config.disks.map(disk => onVolume(disk, volumeOf(disk.id), core.level.current()))
  const config = { ...settings, disks }
  const [migrations, snapshots, volumes] = [
    migrationStore(core),
    openKind(core, snapshotKind),
    openKind(core, volumeKind),
  ]
  const start = wanted.start && !config.template

  const handOver = async () => {
    const ofVm = (await snapshots.list()).filter(each => each.config.vmId === vm.id)
    const leftover = openRecords(core.store, leftoverRecord).putting(`${vm.id}-${vm.hostId}`, {
      vmId: vm.id,
      hostId: vm.hostId,
      snapshotIds: ofVm.map(({ id }) => id),
    })
    if (core.owns(vm)) await undefineOwn(context, vm)
    await migrations.handOver({
      vm: { ...vm, config },
      config,
      snapshots: [],
      next: { ...DEFINING, hostId, hostState: firmware, start },
      revision: (await migrations.get(vm.id))?.revision ?? 0,
      conditions: [unchanged(context, vm), leftover, ...ofVm.map(snapshots.deleting)],
    })
  }

  const carryOut: PlannedReplacement['carryOut'] = async (task, onHandedOver) => {
    await (core.owns(vm) ? context.edit(vm.id, [], 'it is failing over to its replica', handOver) : handOver())
    await onHandedOver()

    const hasArrived = async () => (await migrations.get(vm.id)) === undefined && !core.tasks.isLocked(vm.id)
    await pollUntil(hasArrived, { ...ARRIVAL, signal: task.signal })
    // Last, because the quota of the project must not prevent a failover.
    for (const { volumeId } of vm.projectId === undefined ? [] : config.disks)
      await transact(core.store, [volumes.transferring(await volumes.require(volumeId), projectIdOf(vm))]).catch(
        error => task.log(`A volume stays in the default project: ${messageOf(error)}`),
      )
    if (start && isOff(await observer.refresh(vm.id)))
      throw refusal(`"${vm.name}" has failed over, but has not started. Its last task has the reason.`)
  }
  return { vm: { name: vm.name, projectId: vm.projectId, hostId, config }, notes, carryOut }
}

import type { PlacementPort } from '../../cluster/placement/placement.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import { binKind } from '../../storage/bin/bin.kind.ts'
import type { BinUsagePort } from '../../storage/bin/bin.port.ts'
import type { DeletedItemRestore } from '../../storage/bin/bin.schema.ts'
import type { StepTools } from '../context/vm.tools.ts'
import type { SnapshotRecords } from '../snapshots/snapshot.store.ts'
import type { StoredVm } from '../vm.store.ts'
import type { BinContext, PlannedUndo } from './bin.context.ts'
import { savedDiskRecord, savedVmRecord } from './bin.kind.ts'
import { keepingVm, undoHoursOf } from './keep-vm.ts'
import { planReplaced, planVolume } from './restore-disks.ts'
import { planVm } from './restore-vm.ts'

export type BinAction = 'restore' | 'purge'

/** The part of the recycle bin that knows VMs. Storage keeps its entries, and purges them. */
export interface VmBin {
  readonly usage: BinUsagePort
  keepingVm: StepTools['keepingVm']
  /** For how long the deletion of a VM could be undone. */
  undoHoursOf(vm: StoredVm): Promise<number>
  /** Throws why the entry cannot be restored. */
  plan(id: string, wanted: DeletedItemRestore, by: Requestor): Promise<PlannedUndo>
  /** The host that restores or purges an entry; undefined when any has to stand in. */
  hostOf(id: string, action: BinAction): Promise<string | undefined>
}

export function createVmBin(
  context: BinContext,
  snapshotRecords: Pick<SnapshotRecords, 'all'>,
  placement: Pick<PlacementPort, 'hostStatuses'>,
): VmBin {
  const { core, records, snapshots } = context
  const { bin } = context.tools.storage
  const [savedVms, savedDisks] = [openRecords(core.store, savedVmRecord), openRecords(core.store, savedDiskRecord)]
  const responds = async (hostId: string) =>
    core.owns({ hostId }) ||
    (await placement.hostStatuses()).some(({ id, state }) => id === hostId && state.status !== 'offline')

  const usage: BinUsagePort = {
    responds,

    async forgetDeleted({ id, config }) {
      const saved = config.type === 'vm' ? (await savedVms.get(id))?.value : undefined
      await snapshots.forget(id)
      await transact(core.store, [savedVms.deleting(id), savedDisks.deleting(id)])
      const jobs = saved?.manifest.origin?.leftBehind?.filter(title => title.startsWith('backup job ')) ?? []
      return [
        ...jobs.map(title => `The backups that the ${title} has made of it remain`),
        ...(saved?.belongings.replication ? ['Its replica remains'] : []),
      ]
    },

    async forgetDeletedSnapshotsOf(volumeId) {
      const containing = [...snapshotRecords.all()].filter(({ config }) =>
        config.disks.some(disk => disk.volumeId === volumeId),
      )
      for (const { id } of bin.all())
        if (containing.some(({ config }) => config.vmId === id)) await snapshots.forget(id)
    },
  }

  return {
    usage,
    keepingVm: (...deletion) => keepingVm(context, ...deletion),
    undoHoursOf: vm => undoHoursOf(context, vm),

    async plan(id, wanted, by) {
      const entry = await bin.require(id)
      core.tasks.assertFree({ kind: binKind.name, id, name: entry.name })
      const { type } = entry.config
      if (type === 'volume' || type === 'disk') return await planVolume(context, entry, wanted)
      const saved = (await savedVms.get(id))?.value
      if (saved === undefined) throw new ApiError('illegal_state', `"${entry.name}" is being purged.`)
      return await (type === 'vm' ? planVm : planReplaced)(context, entry, saved, wanted, by)
    },

    async hostOf(id, action) {
      const entry = bin.all().find(each => each.id === id)
      if (entry === undefined) return undefined
      // Disks go back to the host that has their VM by now, but their owner erases them.
      const followsVm = action === 'restore' && (await bin.isPortable(entry))
      const vmHostId = followsVm ? records.find(entry.config.vm?.id ?? '')?.hostId : undefined
      for (const hostId of [vmHostId, entry.hostId]) if (hostId && (await responds(hostId))) return hostId
      return undefined
    },
  }
}

import { openKind } from '../../core/kinds/kind-store.ts'
import { allOf, type Step } from '../../core/kinds/transaction.ts'
import type { SnapshotContext } from './snapshot.context.ts'
import { snapshotKind } from './snapshot.kind.ts'
import type { StoredSnapshot } from './snapshot.store.ts'

export interface MovedSnapshots {
  /** Without those that count against no limit. */
  count: number
  /** Of their memory and firmware files on this host. */
  stateBytes: number
  step: Step
  /** To be called after the commit. */
  committed(): Promise<void>
}

/**
 * Gives the snapshots of a VM to its entry in the recycle bin, or back. While the entry stands in for the VM, a backup
 * can be restored under the same id. A snapshot with a volume that is not available is dropped.
 */
export async function movingSnapshots(
  { vms: { core }, snapshots, storage, firmware }: SnapshotContext,
  fromId: string,
  toId: string,
  isAvailable: (volumeId: string) => Promise<boolean> = async () => true,
): Promise<MovedSnapshots> {
  const records = openKind(core, snapshotKind)
  const all = snapshots.ofVm(fromId)
  const dropped = new Map<string, StoredSnapshot>()
  let stateBytes = 0
  for (const snapshot of all) {
    const available = await Promise.all(snapshot.config.disks.map(({ volumeId }) => isAvailable(volumeId)))
    if (available.includes(false)) dropped.set(snapshot.id, snapshot)
    stateBytes += await storage.layers.stateBytes(snapshot.id).catch(() => 0)
  }
  const nearest = (id: string | null): string | null => {
    const gone = dropped.get(id ?? '')
    return gone === undefined ? id : nearest(gone.config.parentId)
  }
  const move = ({ config }: StoredSnapshot) => ({
    hostId: core.hostId,
    config: { ...config, vmId: toId, parentId: nearest(config.parentId) },
  })
  const steps = all.map(each => (dropped.has(each.id) ? records.deleting(each) : records.rewriting(each.id, move)))
  return {
    count: all.filter(({ id, config }) => !dropped.has(id) && !config.undoesRevert).length,
    stateBytes,
    step: allOf([...steps, firmware.moving(fromId, toId)]),
    async committed() {
      for (const { id } of all) await snapshots.refresh(id)
      for (const id of dropped.keys()) await storage.layers.removeState(id)
    },
  }
}

import { ApiError } from '../../core/api/errors.ts'
import { recordKey } from '../../core/store/keys.ts'
import type { Condition, Operation } from '../../core/store/store.ts'
import type { SentVolume } from '../../storage/migration/move.port.ts'
import type { StoredSnapshot } from '../snapshots/snapshot.store.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { type Arrival, arrivalKey, Owned, putArrival } from './arrival.store.ts'

/**
 * One commit: the VM, its volumes and its snapshots belong to one host at any moment. `revision` is that of the arrival
 * recorded before: once this host has defined the VM again, a delayed commit has no effect.
 */
export type HandOver = (
  vm: StoredVm,
  arrival: Arrival,
  recorded: { revision: number; sent: ReadonlyMap<string, SentVolume>; more?: readonly Condition[] },
) => Promise<void>

/** The volumes of its disks, and of those in its snapshots. */
export const volumesOf = ({ config }: Pick<StoredVm, 'config'>, snapshots: readonly StoredSnapshot[]): string[] => [
  ...new Set([...config.disks, ...snapshots.flatMap(snapshot => snapshot.config.disks)].map(disk => disk.volumeId)),
]

export function createHandOver(
  { core }: Pick<VmContext, 'core'>,
  snapshotsOf: (vmId: string) => StoredSnapshot[],
): HandOver {
  return async (vm, arrival, { revision, sent, more = [] }) => {
    const { id, config } = vm
    const needed = [recordKey('vms', id), ...config.disks.map(disk => recordKey('volumes', disk.volumeId))]
    const present = snapshotsOf(id)
    const snapshots = present.map(snapshot => recordKey('snapshots', snapshot.id))
    const volumes = volumesOf(vm, present).map(volumeId => recordKey('volumes', volumeId))
    const operations: Operation[] = [putArrival(id, arrival)]
    const conditions: Condition[] = [{ key: arrivalKey(id), revision }, ...more]
    const configs = new Map([...sent].map(([volumeId, config]) => [recordKey('volumes', volumeId), { config }]))
    for (const key of new Set([...needed, ...snapshots, ...volumes])) {
      const entry = await core.store.get(key)
      // Versions that do not know snapshots delete volumes that are part of one.
      if (entry === undefined && !needed.includes(key)) continue
      if (entry === undefined) throw new ApiError('illegal_state', 'One of its disks is gone.')
      const value = { ...Owned.parse(entry.value), ...configs.get(key), hostId: arrival.hostId }
      operations.push({ op: 'put', key, value })
      conditions.push({ key, revision: entry.revision })
    }
    if ((await core.store.commit(operations, conditions)).ok) return
    throw new ApiError('illegal_state', 'The VM or one of its disks was changed in the meantime. Try again.')
  }
}

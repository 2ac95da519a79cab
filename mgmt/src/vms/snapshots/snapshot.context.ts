import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { DiskFile } from '../../storage/storage.port.ts'
import type { VolumeLayer } from '../../storage/volumes/layer.port.ts'
import type { PowerContext, VmContext, VmPorts } from '../vm.context.ts'
import type { ObservedVm } from '../vm.driver.ts'
import type { StoredVm } from '../vm.store.ts'
import { createSavedFirmware, type SavedFirmware } from './saved-firmware.ts'
import type { SnapshotConfig } from './snapshot.kind.ts'
import type { SnapshotRecords, StoredSnapshot } from './snapshot.store.ts'

export interface SnapshotPorts extends Pick<VmPorts, 'storage' | 'networks'> {
  /** Holds a VM whose snapshot or revert could be neither completed nor undone, until it is repaired. */
  requestRepair(vmId: string): Promise<unknown>
}

/** Shared by taking, reverting and deleting snapshots. */
export interface SnapshotContext extends SnapshotPorts {
  readonly vms: PowerContext & Pick<VmContext, 'view' | 'hooks' | 'learn' | 'reconcile'>
  readonly snapshots: SnapshotRecords
  readonly firmware: SavedFirmware
  /** Changes the record of a snapshot; undefined keys are removed. */
  note(id: string, change: Partial<Record<keyof SnapshotConfig, unknown>>): Promise<StoredSnapshot>
  memoryPath(snapshot: StoredSnapshot): string
}

/** The task of a snapshot, or a substitute when the service completes an interrupted operation. */
export type Work = Pick<TaskContext, 'signal' | 'log' | 'progress'>

export const isOn = (vm: ObservedVm | undefined): vm is ObservedVm & { live: object } => vm?.live != null

/** The backing chain of `from`, including itself. */
export function chainIn(layers: readonly VolumeLayer[], from: string): string[] {
  const byPath = new Map(layers.map(layer => [layer.path, layer]))
  const chain: string[] = []
  for (let at: string | undefined = from; at !== undefined && !chain.includes(at); at = byPath.get(at)?.base?.path) {
    chain.push(at)
  }
  return chain
}

export const sameFile = (one: DiskFile, other: DiskFile): boolean => one.path === other.path

export function createSnapshotContext(
  vms: SnapshotContext['vms'],
  snapshots: SnapshotRecords,
  ports: SnapshotPorts,
): SnapshotContext {
  const { statePath } = ports.storage.layers
  return {
    vms,
    snapshots,
    ...ports,
    firmware: createSavedFirmware(vms, snapshots, ports.storage),
    async note(id, change) {
      return await snapshots.update(id, ({ config }) => ({ config: { ...config, ...change } as SnapshotConfig }))
    },
    memoryPath: ({ id }) => statePath(id, 'memory'),
  }
}

/** Defines a VM that is off, or will be started, from its record; whatever its definition contains. */
export async function redefineVm({ vms }: SnapshotContext, vm: StoredVm): Promise<void> {
  await vms.driver.define(await vms.tools.specOf(vm))
  await vms.observer.refresh(vm.id)
}

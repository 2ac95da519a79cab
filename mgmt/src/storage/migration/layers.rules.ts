import { ApiError } from '../../core/api/errors.ts'
import type { DiskFile, Layer } from '../storage.driver.ts'
import type { VolumeLayer } from '../volumes/layer.port.ts'

export interface PlannedLayer extends Layer {
  /** What it takes in its pool now, with the files that are flattened into it. */
  allocatedBytes: number
}

/**
 * The layers that a copy of a volume needs for its current file and its snapshots, each after its base. One without a
 * base is flattened, so that the copy of a linked clone does not depend on its source. An open file cannot be
 * flattened, because the hypervisor copies only its own data: its base becomes a layer of the copy, whoever owns it.
 */
export function planLayers(
  inPool: readonly VolumeLayer[],
  volume: { id: string; current: DiskFile; snapshotFiles: readonly DiskFile[]; isOpen: boolean },
): PlannedLayer[] {
  const byPath = new Map(inPool.map(layer => [layer.path, layer]))
  const planned = new Map<string, PlannedLayer>()
  const chainOf = (path: string, above: readonly string[] = []): VolumeLayer[] => {
    const layer = byPath.get(path)
    if (layer === undefined || above.includes(path))
      throw new ApiError(
        'illegal_state',
        `The file ${path} is missing, or was created by another tool. Delete the snapshots of this VM to migrate it.`,
      )
    return [layer, ...(layer.base ? chainOf(layer.base.path, [...above, path]) : [])]
  }

  const add = (chain: readonly VolumeLayer[]) => {
    const [layer, below] = chain
    if (layer === undefined || planned.has(layer.path)) return
    const { path, format } = layer
    const keepsBase = below?.volumeId === volume.id || (volume.isOpen && path === volume.current.path)
    if (keepsBase) add(chain.slice(1))
    const allocatedBytes = (keepsBase ? [layer] : chain).reduce((sum, each) => sum + each.allocatedBytes, 0)
    planned.set(path, { file: { path, format }, base: keepsBase ? layer.base : undefined, allocatedBytes })
  }
  for (const { path } of [...volume.snapshotFiles, volume.current]) add(chainOf(path))
  return [...planned.values()]
}

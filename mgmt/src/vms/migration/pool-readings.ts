import type { Batch } from '../../cluster/placement/placement.port.ts'
import type { StoragePort } from '../../storage/storage.port.ts'
import { builtOn } from '../../storage/volumes/layer.rules.ts'

type Layers = StoragePort['layers']

const readings = new WeakMap<Batch, Map<string | undefined, ReturnType<Layers['list']>>>()

/** For previews. Linked clones are found by reading all files of a pool, which this does once for each batch. */
export function readingPoolsOnce(
  storage: Pick<StoragePort, 'layers' | 'bin' | 'describeVolume'>,
  batch: Batch = { planned: [] },
): Pick<StoragePort, 'layers'> {
  const pools = readings.getOrInsert(batch, new Map())
  const clonesOf: Layers['clonesOf'] = async volumeId => {
    const poolId = storage.describeVolume(volumeId)?.poolId
    const layers = await pools.getOrInsertComputed(poolId, () => storage.layers.list(volumeId))
    return builtOn(layers, volumeId).filter(id => !storage.bin.holds(id))
  }
  return { layers: { ...storage.layers, clonesOf } }
}

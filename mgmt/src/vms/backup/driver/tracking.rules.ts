/** Bitmaps and checkpoints with other names belong to other tools. */
export const CHECKPOINT_PREFIX = 'lqx-backup-'

interface Layer {
  sizeBytes: number
  bitmaps: readonly { name: string; isIntact: boolean }[]
}

/**
 * The files of a backing chain, top first, whose bitmaps together have all changes since a checkpoint. None when changes
 * may be missing: the top file or one in between lacks the bitmap, a crash has broken one, or the disk was resized.
 */
export function layersWithChanges<L extends Layer>(chain: readonly L[], checkpoint: string, sizeBytes: number): L[] {
  const bitmapOf = (layer: L) => layer.bitmaps.find(({ name }) => name === checkpoint)
  const layers = chain.slice(0, chain.findLastIndex(bitmapOf) + 1)
  return layers.every(layer => bitmapOf(layer)?.isIntact && layer.sizeBytes === sizeBytes) ? layers : []
}

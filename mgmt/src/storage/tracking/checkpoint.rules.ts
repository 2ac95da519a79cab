import type { DiskFile } from '../storage.port.ts'

/** Bitmaps and checkpoints with other names belong to other tools. */
const CHECKPOINT_PREFIX = 'lqx-backup-'

/** Other tools can change a disk without its bitmap, so everything is read and compared after this time. */
export const AUDIT_MS = 30 * 24 * 3600 * 1000

export const isCheckpoint = (name: string): boolean => name.startsWith(CHECKPOINT_PREFIX)

/** Its time and the random end of an id. A whole id would make the names of logical volumes too long. */
export const checkpointName = (id: string): string => `${CHECKPOINT_PREFIX}${id.slice(0, 13)}-${id.slice(-12)}`

/** In milliseconds since 1970. */
export const timeOfCheckpoint = (name: string): number =>
  Number.parseInt(name.slice(CHECKPOINT_PREFIX.length).replace('-', ''), 16)

/** Only qcow2 stores bitmaps, in a file or on a block device. Raw disks are tracked in memory. */
export const storesBitmaps = ({ file }: { file: DiskFile }): boolean => file.format === 'qcow2'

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

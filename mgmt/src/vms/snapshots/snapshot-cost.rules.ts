import type { VolumeLayer } from '../../storage/volumes/layer.port.ts'
import type { SnapshotConfig } from './snapshot.kind.ts'

/** What snapshots use in their pools, and which ones somebody should look at. Pure. */

const DAY_MS = 24 * 3_600_000
export const STALE = { days: 7, bytes: 10 * 1024 ** 3 }

/** A snapshot that is old and large, or that has expired and cannot be deleted. */
export interface StaleSnapshot {
  vm: { id: string; name: string }
  name: string
  days: number
  costBytes: number
  isOverdue: boolean
}

type Files = Pick<SnapshotConfig, 'disks'>

export const sizeIn = (layers: readonly VolumeLayer[], { disks }: Files): number =>
  disks.reduce((sum, { file }) => sum + (layers.find(({ path }) => path === file.path)?.allocatedBytes ?? 0), 0)

/**
 * The most that deleting it frees: its blocks that have been written again since, or all of them if nothing is based on
 * it. Nothing while a linked clone needs it.
 */
export function costIn(layers: readonly VolumeLayer[], { disks }: Files): number {
  let cost = 0
  for (const disk of disks) {
    const above = layers.filter(({ base }) => base?.path === disk.file.path)
    if (above.some(({ volumeId }) => volumeId !== disk.volumeId)) return 0
    const written = above.length === 0 ? Infinity : Math.max(...above.map(({ allocatedBytes }) => allocatedBytes))
    cost += Math.min(sizeIn(layers, { disks: [disk] }), written)
  }
  return cost
}

/** Schedules delete their own snapshots, and the owner of one that expires has chosen its age. */
export function staleness(
  { createdAt, config }: { createdAt: string; config: Pick<SnapshotConfig, 'scheduled' | 'expiresAt'> },
  costBytes: number,
  now: number,
): Pick<StaleSnapshot, 'days' | 'isOverdue'> | undefined {
  const days = Math.floor((now - Date.parse(createdAt)) / DAY_MS)
  if (config.expiresAt) return now - Date.parse(config.expiresAt) > DAY_MS ? { days, isOverdue: true } : undefined
  return !config.scheduled && days >= STALE.days && costBytes >= STALE.bytes ? { days, isOverdue: false } : undefined
}

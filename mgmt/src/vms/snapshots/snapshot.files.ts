import type { DiskFile } from '../../storage/storage.port.ts'
import { chainIn, type SnapshotContext } from './snapshot.context.ts'
import type { Move } from './snapshot.kind.ts'

export const toNext = (moves: readonly Move[]) => moves.map(({ volumeId, next }) => ({ volumeId, file: next }))

/** The moves whose new file is in use: by one of the files `open`, or without them, by its volume. */
export async function switchedOf(
  { storage }: SnapshotContext,
  moves: readonly Move[],
  open?: readonly { path: string }[],
): Promise<Move[]> {
  const switched: Move[] = []
  for (const move of moves) {
    const paths = (open ?? [await storage.volumeForVm(move.volumeId)]).map(({ path }) => path)
    const layers = await storage.layers.list(move.volumeId, { paths })
    if (paths.some(path => chainIn(layers, path).includes(move.next.path))) switched.push(move)
  }
  return switched
}

/** Files that the service creates; files of other tools beside them are left alone. */
const OWN = /\.\d+\.(?:qcow2|raw)$/

/**
 * Removes the files of a volume that neither it, nor a snapshot, nor another volume is based on: all of them after a
 * revert, which discards later writes, otherwise those of `files`.
 */
export async function removeUnused(
  { storage, snapshots }: SnapshotContext,
  volumeId: string,
  files?: readonly DiskFile[],
): Promise<void> {
  const layers = await storage.layers.list(volumeId)
  const frozen = [...snapshots.all()].flatMap(({ config }) => [...config.disks, ...(config.take ?? [])])
  const roots = [
    (await storage.volumeForVm(volumeId)).path,
    ...frozen.filter(disk => disk.volumeId === volumeId).map(disk => disk.file.path),
    ...layers.filter(layer => layer.volumeId !== volumeId).map(layer => layer.path),
  ]
  const used = new Set(roots.flatMap(path => chainIn(layers, path)))
  // A file named by another tool, such as a snapshot by virsh, is not listed: its backing file may be ours.
  const listed = new Set(layers.map(layer => layer.path))
  if ([...used].some(path => !listed.has(path))) return
  for (const file of files ?? layers.filter(layer => layer.volumeId === volumeId)) {
    if (OWN.test(file.path) && !used.has(file.path)) await storage.layers.remove(volumeId, file)
  }
}

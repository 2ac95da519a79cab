import { framesOf } from './changes.ts'
import { isZero, readChunk } from './disks.ts'
import type { ReplicaDisk } from './engine.driver.ts'
import { dataIn, FRAME, type Frame } from './frames.ts'
import { readLog } from './log-file.ts'
import type { LogKeys } from './log-keys.ts'
import { Need } from './room.ts'
import type { Volumes } from './volumes.ts'

/** What is done with the changes in one log, or in one undo log. */

export interface Replay {
  keys: LogKeys
  /** Where the changes of a volume go; undefined to skip them. */
  targetOf(volumeId: string): string | undefined
}

export const among = (volumeIds: readonly string[]) => (id: string) => (volumeIds.includes(id) ? id : undefined)

export async function eachChange(
  path: string,
  { keys, targetOf }: Replay,
  use: (disk: ReplicaDisk, change: Frame) => Promise<void> | void,
): Promise<void> {
  await readLog(path, async (disk, change, { commit }) => {
    const volumeId = targetOf(disk.volumeId)
    if (volumeId !== undefined) await use({ ...disk, volumeId }, await keys.decrypt(commit, change))
  })
}

export async function writeLog(path: string, replay: Replay, volumes: Volumes): Promise<void> {
  await eachChange(path, replay, (disk, change) => volumes.write(disk, change, dataIn(change)))
  await volumes.settle()
}

/** The frames that bring back what a change is about to overwrite. */
export async function undoOf(volumes: Volumes, disk: ReplicaDisk, change: Frame): Promise<Frame[]> {
  const [former, data] = [await readChunk(await volumes.open(disk), change), dataIn(change)]
  return (data ? data.equals(former.data) : isZero(former.data)) ? [] : framesOf(change.disk, former)
}

/** What a log needs, by what it overwrites. Devices do not tell their holes, so all zeros count as such. */
export async function measureLog(path: string, replay: Replay, volumes: Volumes, isUndoable: boolean): Promise<Need> {
  const need = new Need()
  await eachChange(path, replay, async (disk, change) => {
    for (const { type, length, payload } of await undoOf(volumes, disk, change)) {
      if (type === FRAME.zeros && change.type !== FRAME.zeros) need.grow(disk.volumeId, length)
      if (isUndoable) need.undoBytes += payload.length
    }
  })
  return need
}

import { link, readdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { frameEncoder } from '../../mgmt/src/disaster-recovery/replication/engine/frames.ts'
import { History } from '../../mgmt/src/disaster-recovery/replication/engine/history.ts'
import { openingFrames, readLog } from '../../mgmt/src/disaster-recovery/replication/engine/log-file.ts'

const CYCLE_MS = 30_000
export const POINTS_A_DAY = 86_400_000 / CYCLE_MS

/**
 * Gives a replica without queued logs the history of a day, which then expires as new points arrive. All its undo logs
 * are links to its newest one, so they cost what real ones do to list and to delete, but cannot be started.
 */
export async function addDayOfPoints(directory: string): Promise<void> {
  const history = new History(join(directory, 'undo'))
  await history.load()
  const newest = history.logs.at(-1)
  if (newest === undefined) throw new Error(`${directory} has no undo log, but ${await readdir(directory)}`)
  for (let number = 1; number <= POINTS_A_DAY; number++) {
    const savedMs = Date.now() - (POINTS_A_DAY - number) * CYCLE_MS
    const undo = { ...newest, sequence: newest.sequence + number, pointMs: savedMs - CYCLE_MS, savedMs }
    await link(history.pathOf(newest), history.pathOf(undo))
  }
  for (const undo of history.logs) await rm(history.pathOf(undo))
  const { heading, note } = await readLog(join(directory, 'applied'))
  const frames = openingFrames({ ...heading, sequence: heading.sequence + POINTS_A_DAY }, note)
  await writeFile(join(directory, 'applied'), Buffer.concat(frames.map(frameEncoder())))
}

import type { TaskContext } from './task-engine.ts'

/** Runs `copy` for each disk, with one progress in bytes for all. */
export async function forEachDisk<D extends { sizeBytes: number }>(
  disks: readonly D[],
  task: TaskContext,
  copy: (disk: D, task: TaskContext) => Promise<unknown>,
): Promise<void> {
  const totalBytes = disks.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  let doneBytes = 0
  for (const disk of disks) {
    task.signal.throwIfAborted()
    const progress = (done: number, total: number) =>
      task.progress(doneBytes + Math.round((disk.sizeBytes * done) / Math.max(1, total)), totalBytes, 'bytes')
    await copy(disk, { ...task, progress })
    doneBytes += disk.sizeBytes
  }
}

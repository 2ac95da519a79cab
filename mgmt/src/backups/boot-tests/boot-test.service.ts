import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Screenshots } from '../../system/files/screenshots.ts'
import type { BackupRef, BootTestResult } from '../../vms/backup/backup.port.ts'
import type { BackupContext } from '../backup.context.ts'

export type BootTestService = ReturnType<typeof createBootTestService>

/** Runs boot tests, and keeps the last result for each VM and target. */
export function createBootTestService({ core, store, ports }: BackupContext, screenshots: Screenshots) {
  const testOf = async ({ targetId, backupId }: BackupRef) =>
    (await store.bootTests()).find(each => each.targetId === targetId && each.backupId === backupId)

  const keep = async (ref: BackupRef & { vmId: string }, { status, message, screenshot }: BootTestResult) => {
    let hasScreenshot = false
    try {
      if (screenshot !== null) await screenshots.save(ref.targetId, ref.vmId, screenshot)
      hasScreenshot = screenshot !== null
    } catch (error) {
      core.log.warn({ err: error }, 'the screenshot of a boot test was not saved')
    }
    const result = { status, message, hasScreenshot, at: new Date().toISOString() }
    await store.noteBootTest({ ...ref, hostId: core.hostId, result })
    return result
  }

  return {
    /** `result` may be ignored: the task reports a failure. */
    async start(ref: BackupRef, vmId: string, options: { timeoutSeconds?: number | undefined }, by: Requestor) {
      const started = await ports.vmBackups.bootTest(ref, options, by)
      const result = started.result.then(outcome => keep({ ...ref, vmId }, outcome))
      result.catch(() => {})
      return { task: started.task, result }
    },
    hostOfScreenshot: async (ref: BackupRef) => (await testOf(ref))?.hostId,
    async screenshot(ref: BackupRef): Promise<Buffer> {
      const test = await testOf(ref)
      const png = test?.result.hasScreenshot ? await screenshots.read(test.targetId, test.vmId) : undefined
      if (png === undefined) throw new ApiError('not_found', 'This backup has no screenshot. Run a boot test first.')
      return png
    },
    forget: screenshots.forget,
  }
}

import { readKind } from '../../core/kinds/kind-reader.ts'
import { newId } from '../../core/lib/id.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { channelKind } from '../../model/alerts/notification.kind.ts'
import type { BackupContext } from '../backup.context.ts'
import type { StoredJob } from '../backup.kind.ts'
import { backingOff } from '../waiting.ts'
import { type Outcome, runReport } from './run-report.rules.ts'

const ATTEMPTS = 3

/** Sends the report of a run to the channels of its job. Returns a sentence for each that has not received it. */
export async function sendRunReport(
  { core, ports, retryMs }: BackupContext,
  job: StoredJob,
  outcomes: readonly Outcome[],
  task: TaskContext,
): Promise<string[]> {
  const report = runReport(newId(), job.name, ports.hosts.hostName(core.hostId), outcomes)
  const sendTo = async (id: string) => {
    const channel = await readKind(core.store, channelKind).get(id)
    if (!channel?.config.enabled) {
      task.log(`No report is sent to ${channel ? `the disabled channel ${channel.name}` : 'a deleted channel'}`)
      return []
    }
    let error: string | null = null
    const send = async () => {
      error = await ports.reports.sendReport(id, report)
      return error === null
    }
    if (!(await pollUntil(send, { ...backingOff(retryMs, task), attempts: ATTEMPTS })))
      return [`The report was not sent to "${channel.name}". ${error}`]
    task.log(`Sent the report to ${channel.name}`)
    return []
  }
  return (await Promise.all((job.config.reportChannelIds ?? []).map(sendTo))).flat()
}

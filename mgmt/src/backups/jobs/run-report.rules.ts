import type { Report } from '../../monitoring/notifications/report.port.ts'

export interface Outcome {
  vmName: string
  status: 'succeeded' | 'failed' | 'skipped'
  detail: string
}

const ORDER = ['failed', 'skipped', 'succeeded']

/** What one host did in a run. Failures come first, because chats show only the first lines. */
export function runReport(id: string, jobName: string, hostName: string, outcomes: readonly Outcome[]): Report {
  const count = (status: Outcome['status']) => outcomes.filter(each => each.status === status).length
  const succeeded = count('failed') === 0
  const total = `of ${outcomes.length} ${outcomes.length === 1 ? 'VM' : 'VMs'}`
  const result = succeeded ? `backed up ${count('succeeded')} ${total}` : `failed for ${count('failed')} ${total}`
  return {
    id,
    succeeded,
    title: `Backup job ${jobName} ${result} on ${hostName}`,
    lines: outcomes
      .toSorted((a, b) => ORDER.indexOf(a.status) - ORDER.indexOf(b.status))
      .map(({ vmName, detail }) => `${vmName}: ${detail}`),
    page: '/backups?tab=jobs',
  }
}

import type { Problem } from '../monitoring/alerts/problems.rules.ts'
import type { StoredJob, StoredTarget, TargetStatus } from './backup.kind.ts'
import { type Inventory, jobRef, type Member, membersOf, overdueAmong } from './jobs/job.rules.ts'
import { whyIncomplete } from './jobs/selection.rules.ts'
import { shortList } from './names.rules.ts'
import { findingsOf, targetRef } from './targets/target.rules.ts'

const namesOf = (members: readonly Member[]) => shortList(members.map(({ vm }) => vm.name))

/** At most three for a job, because its VMs usually fail together. */
export function jobProblems(job: StoredJob, inventory: Inventory, now: number): Problem[] {
  if (!job.config.enabled) return []
  const members = membersOf(job, inventory)
  const failed = members.filter(({ attempt }) => attempt?.error)
  const overdue = overdueAmong(members, job, now)
  const where = { kind: 'backup', resource: jobRef(job), page: '/backups' } as const
  const problems: Problem[] = []
  const gap = whyIncomplete(job.config, members.length, inventory)
  if (gap !== null) {
    const title = `Backup job ${job.name} ${members.length === 0 ? 'backs up nothing' : 'has lost a part of its selection'}`
    problems.push({
      ...where,
      subject: `${job.id} selection`,
      severity: 'warning',
      title,
      message: gap,
      raiseAfter: 60,
    })
  }
  if (failed.length > 0) {
    const title = `Backup job ${job.name} failed for ${namesOf(failed)}`
    problems.push({
      ...where,
      subject: `${job.id} failed`,
      severity: 'warning',
      title,
      message: failed[0]?.attempt?.error ?? '',
    })
  }
  if (overdue.length > 0) {
    const title = `No recent backup of ${namesOf(overdue)}`
    const message = `The job ${job.name} is more than 12 hours late. Check its tasks and its target, then run it.`
    problems.push({ ...where, subject: `${job.id} overdue`, severity: 'critical', title, message })
  }
  return problems
}

export const targetProblems = (target: StoredTarget, status: TargetStatus, now: number): Problem[] =>
  findingsOf(target, status, now).map(({ topic, ...finding }) => ({
    ...finding,
    kind: 'backup',
    subject: `${target.id} ${topic}`,
    resource: targetRef(target),
    page: '/backups?tab=targets',
  }))

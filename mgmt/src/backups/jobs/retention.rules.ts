import { type Schedule, WEEKDAYS } from '../../core/lib/schedule.schema.ts'
import type { Backup } from '../catalog/backup.schema.ts'
import type { BackupJobConfig, BackupRetention } from './job.schema.ts'

/** Which backups are kept. Pure, and shared with the UI for its preview. */

const HOUR = 3_600_000
const DAY = 24 * HOUR

interface Timed {
  time: string
}
export interface Job {
  id: string
  config: Pick<BackupJobConfig, 'enabled' | 'backupTargetId' | 'retention' | 'copyBackupTargetId' | 'copyRetention'> & {
    schedule: { timeZone: string }
  }
}

export const newestFirst = <T extends Timed>(all: readonly T[]): T[] =>
  all.toSorted((a, b) => Number(a.time < b.time) - Number(a.time > b.time))

/** Returns a function from a time to its date in this zone, such as 2026-12-31. */
export function datesIn(timeZone: string): (time: string) => string {
  if (timeZone === 'UTC') return time => time.slice(0, 10)
  const format = new Intl.DateTimeFormat('en-US', { timeZone, year: 'numeric', month: '2-digit', day: '2-digit' })
  return time => format.format(new Date(time)).replace(/(\d+)\/(\d+)\/(\d+)/, '$3-$1-$2')
}

const PERIODS: [keyof BackupRetention, (date: string, index: number) => string | number][] = [
  ['last', (_date, index) => index],
  ['daily', date => date],
  // 1970 began on a Thursday.
  ['weekly', date => Math.floor((Date.parse(date) / DAY + 3) / 7)],
  ['monthly', date => date.slice(0, 7)],
  ['yearly', date => date.slice(0, 4)],
]

/**
 * The backups of one VM that are kept, newest first. One from the future stays and counts for no rule: either its clock
 * was wrong or ours is, and neither may cost good backups.
 */
export function retained<T extends Timed>(
  backups: readonly T[],
  retention: BackupRetention,
  timeZone: string,
  now: number,
): T[] {
  const dateOf = datesIn(timeZone)
  const rules = PERIODS.map(([name, periodOf]) => ({ periodOf, limit: retention[name], seen: new Set() }))
  return newestFirst(backups).filter(({ time }, index) => {
    if (Date.parse(time) > now) return true
    const date = dateOf(time)
    const keeping = rules.filter(({ periodOf, limit, seen }) => seen.size < limit && !seen.has(periodOf(date, index)))
    for (const { periodOf, seen } of keeping) seen.add(periodOf(date, index))
    return keeping.length > 0
  })
}

function retentionOn(targetId: string, { config }: Job): BackupRetention | undefined {
  if (config.backupTargetId === targetId) return config.retention
  return config.copyBackupTargetId === targetId ? (config.copyRetention ?? config.retention) : undefined
}

/** Whether a change of a job can make backups on a target expire that it has kept so far. */
export function keepsLessOn(targetId: string, before: Job, after: Job): boolean {
  const [former, next] = [before, after].map(job => (job.config.enabled ? retentionOn(targetId, job) : undefined))
  if (former === undefined || next === undefined) return next !== undefined
  const hasOtherDays = before.config.schedule.timeZone !== after.config.schedule.timeZone
  return hasOtherDays || PERIODS.some(([name]) => next[name] < former[name])
}

const byVm = (backups: readonly Backup[], job: Job, vmIds: ReadonlySet<string>): Backup[][] => {
  const own = backups.filter(each => each.backupJobId === job.id && vmIds.has(each.vmId) && each.lineage !== 'other')
  return [...Map.groupBy(own, ({ vmId }) => vmId).values()]
}

/**
 * The backups to delete from a target. Only those of enabled jobs and of the VMs in `vmIds` expire: the others may belong
 * to another installation, such as a host that has left the cluster with a copy of the job. So may inherited ones.
 */
export function expiredOn(
  targetId: string,
  backups: readonly Backup[],
  jobs: readonly Job[],
  vmIds: ReadonlySet<string>,
  now: number,
): Backup[] {
  const there = backups.filter(({ backupTargetId, lineage }) => backupTargetId === targetId && lineage !== 'inherited')
  return jobs.flatMap(job => {
    const retention = retentionOn(targetId, job)
    if (retention === undefined || !job.config.enabled) return []
    return byVm(there, job, vmIds).flatMap(ofVm => {
      const kept = new Set(retained(ofVm, retention, job.config.schedule.timeZone, now))
      return ofVm.filter(each => !kept.has(each) && each.hold === undefined)
    })
  })
}

/** The backups that the second target of a job lacks, without those that would expire there at once. */
export function missingCopies(
  job: Job,
  { originals, copies }: Record<'originals' | 'copies', readonly Backup[]>,
  vmIds: ReadonlySet<string>,
  now: number,
): Backup[] {
  const { retention, copyRetention, schedule } = job.config
  const keyOf = ({ vmId, time }: Backup) => `${vmId} ${time}`
  const copied = new Set(copies.map(keyOf))
  const missing = new Set(originals.filter(each => !copied.has(keyOf(each)) && each.verification !== 'damaged'))
  return byVm([...missing, ...copies], job, vmIds)
    .flatMap(ofVm => retained(ofVm, copyRetention ?? retention, schedule.timeZone, now))
    .filter(each => missing.has(each))
}

/** The age in days of each backup that a VM would have tonight if the job had always run, newest first. */
export function previewRetention(
  { every, weekdays }: Pick<Schedule, 'every' | 'weekdays'>,
  retention: BackupRetention,
  now: number,
): number[] {
  if (every === 'once') return [0]
  const { last, daily, weekly, monthly, yearly } = retention
  const tonight = (Math.floor(now / DAY) + 1) * DAY - 1
  const days = Math.max(7 * Math.max(last, daily, weekly), 31 * monthly, 366 * yearly) + 7
  const runs = Array.from({ length: days }, (_, age) => ({ age, end: tonight - age * DAY }))
    .filter(({ end }) => every !== 'week' || weekdays.some(day => day === WEEKDAYS[new Date(end).getUTCDay()]))
    .flatMap(({ age, end }) =>
      // Beyond the newest ones, only the last run of a day can be kept.
      Array.from({ length: every === 'hour' && age * 24 < last ? 24 : 1 }, (_, hour) => ({
        age,
        time: new Date(end - hour * HOUR).toISOString(),
      })),
    )
  return retained(runs, retention, 'UTC', tonight).map(({ age }) => age)
}

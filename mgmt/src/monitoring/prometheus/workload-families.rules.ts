import type { StoredJob } from '../../backups/backup.kind.ts'
import { type Inventory, membersOf, overdueAmong } from '../../backups/jobs/job.rules.ts'
import type { ProjectQuota, QuotaItem } from '../../core/quotas/quota.schema.ts'
import type { Family } from './exposition.rules.ts'
import { families } from './families.rules.ts'

/** The metrics of backups and projects. Pure. */

/** Every host reports the jobs, and each VM is reported by its own host. `job` is a label of Prometheus itself. */
export function backupFamilies(
  jobs: readonly StoredJob[],
  inventory: Inventory,
  hostIds: readonly string[],
  now: number,
): Family[] {
  const all = jobs.map(job => {
    const members = membersOf(job, inventory)
    return {
      labels: { backup_job: job.name, id: job.id },
      of: { job, members, overdue: overdueAmong(members, job, now) },
    }
  })
  const own = all
    .flatMap(({ of }) => of.members)
    .filter(({ vm }) => hostIds.includes(vm.hostId))
    .map(({ job, vm, attempt }) => ({ labels: { vm: vm.name, id: vm.id, backup_job: job.name }, of: attempt }))
  return [
    ...families('backup_job', all, [
      ['enabled', 'Whether the job runs on its schedule.', ({ job }) => Number(job.config.enabled)],
      ['vms', 'VMs that the job selects.', ({ members }) => members.length],
      ['failed_vms', 'VMs whose last backup failed.', of => of.members.filter(({ attempt }) => attempt?.error).length],
      ['overdue_vms', 'VMs whose backup is more than 12 hours late.', ({ overdue }) => overdue.length],
    ]),
    ...families('vm_backup', own, [
      [
        'last_success_time_seconds',
        'The last successful backup by this job, in Unix time; 0 without one.',
        attempt => (attempt?.succeededAt ? Date.parse(attempt.succeededAt) / 1000 : 0),
      ],
      ['failed', 'Whether the last backup by this job failed.', attempt => Number(Boolean(attempt?.error))],
    ]),
  ]
}

const QUOTA_METRICS: readonly [item: QuotaItem, name: string, noun: string, factor: number][] = [
  ['vms', 'vms', 'VMs and templates', 1],
  ['cpus', 'cpus', 'Virtual CPUs', 1],
  ['memoryMiB', 'memory_bytes', 'Memory', 2 ** 20],
  ['storageGiB', 'storage_bytes', 'Storage', 2 ** 30],
  ['snapshots', 'snapshots', 'Snapshots', 1],
  ['addresses', 'addresses', 'Floating IP addresses', 1],
]

export function projectFamilies(projects: readonly ({ id: string; name: string } & ProjectQuota)[]): Family[] {
  const all = projects.map(of => ({ labels: { project: of.name, id: of.id }, of }))
  return QUOTA_METRICS.flatMap(([item, name, noun, factor]) =>
    families('project', all, [
      [`used_${name}`, `${noun} allocated to the project.`, ({ state }) => state[item] * factor],
      [`quota_${name}`, `${noun} allowed by its quota.`, ({ config }) => (config[item] ?? Number.NaN) * factor],
    ]),
  )
}

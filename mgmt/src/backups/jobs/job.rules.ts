import { dueAround } from '../../core/lib/schedule.rules.ts'
import type { FolderNode } from '../../model/folders/folder.rules.ts'
import type { Attempt, StoredJob } from '../backup.kind.ts'
import type { BackupJob } from './job.schema.ts'
import { type Selectable, selectVms, whyIncomplete } from './selection.rules.ts'

/** How long after it was due a backup may take before its absence is reported. */
const GRACE_MS = 12 * 3_600_000

export interface InventoryVm extends Selectable {
  name: string
  hostId: string
  createdAt: string
}

/** The VMs of all hosts. */
export interface Inventory {
  vms: readonly InventoryVm[]
  folders: readonly FolderNode[]
  /** By VM. */
  attempts: ReadonlyMap<string, readonly Attempt[]>
}

/** A VM in a job. */
export interface Member {
  job: StoredJob
  vm: InventoryVm
  attempt: Attempt | undefined
}

export const jobRef = ({ id, name }: StoredJob) => ({ kind: 'backup-jobs', id, name })

export const membersOf = (job: StoredJob, { vms, folders, attempts }: Inventory): Member[] =>
  selectVms(job.config, vms, folders).map(vm => ({
    job,
    vm,
    attempt: attempts.get(vm.id)?.find(({ id }) => id === job.id),
  }))

/** The latest of these times. One far in the future was written by a wrong clock, and must not suspend backups. */
export const latest = (times: readonly (string | null | undefined)[], now: number): number =>
  Math.max(0, ...times.map(time => Date.parse(time ?? '')).filter(time => time <= now + 3_600_000))

/** The VMs that have not had their turn since the job was last due. Several missed runs are replaced by one. */
export function dueMembers(job: StoredJob, inventory: Inventory, now: number): Member[] {
  if (!job.config.enabled) return []
  const { last } = dueAround(job.config.schedule, now)
  return membersOf(job, inventory).filter(
    ({ vm, attempt }) => latest([attempt?.doneAt, job.updatedAt, vm.createdAt], now) < last,
  )
}

/** The VMs without a successful backup since a run that was due long enough ago. */
export function overdueAmong(members: readonly Member[], job: StoredJob, now: number): Member[] {
  if (!job.config.enabled) return []
  const { last } = dueAround(job.config.schedule, now - GRACE_MS)
  return members.filter(({ vm, attempt }) => latest([attempt?.succeededAt, job.createdAt, vm.createdAt], now) < last)
}

/** A failed test is repeated with each backup. Half a day of slack keeps a daily test from slipping to every other day. */
export function isBootTestDue({ config }: StoredJob, last: { status: string; at: string } | undefined, now: number) {
  if (config.bootTestDays === null) return false
  return last?.status === 'failed' || now - latest([last?.at], now) > (config.bootTestDays - 0.5) * 86_400_000
}

export function jobView(job: StoredJob, inventory: Inventory, now: number): BackupJob {
  const { id, name, config, createdAt, updatedAt } = job
  const members = membersOf(job, inventory)
  const { next } = dueAround(config.schedule, now)
  const state = {
    vms: members.length,
    problem: config.enabled ? whyIncomplete(config, members.length, inventory) : null,
    nextAt: config.enabled && Number.isFinite(next) ? new Date(next).toISOString() : null,
    lastBackupAt:
      members
        .flatMap(({ attempt }) => attempt?.succeededAt ?? [])
        .sort()
        .at(-1) ?? null,
    failures: members.flatMap(({ vm, attempt }) =>
      attempt?.error ? [{ vmId: vm.id, vmName: vm.name, message: attempt.error }] : [],
    ),
  }
  return { id, name, config, state, createdAt, updatedAt }
}

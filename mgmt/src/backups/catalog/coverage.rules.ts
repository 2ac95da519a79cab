import type { StoredJob } from '../backup.kind.ts'
import type { StoredBackup } from '../engine/engine.driver.ts'
import { holdsIn } from '../holds/hold.rules.ts'
import { type Inventory, type Member, membersOf, overdueAmong } from '../jobs/job.rules.ts'
import { datesIn, newestFirst } from '../jobs/retention.rules.ts'
import { Backup, type BackupCoverage } from './backup.schema.ts'

const SHOWN_MS = 31 * 86_400_000

const sum = (numbers: number[]) => numbers.reduce((total, each) => total + each, 0)

/** The backups of VMs among the snapshots of a repository. For a part of them, `holdOf` is that of all. */
export function backupsOf(backupTargetId: string, stored: readonly StoredBackup[], holdOf = holdsIn(stored)): Backup[] {
  return stored.flatMap(
    ({ id, subject, time, labels, disks, addedBytes }) =>
      Backup.safeParse({
        id,
        backupTargetId,
        backupJobId: labels.job ?? null,
        vmId: subject,
        vmName: labels.name,
        projectId: labels.project,
        installation: labels.installation && { id: labels.installation, name: labels.installationName ?? '' },
        vmCreatedAt: labels.vmCreatedAt,
        hold: holdOf({ vmId: subject, time }),
        diskNames: disks.map(({ name }) => name),
        excludedDisks: labels.excludedDisks && Number(labels.excludedDisks),
        time: new Date(time).toJSON(),
        consistency: labels.consistency,
        sizeBytes: sum(disks.map(disk => disk.sizeBytes)),
        addedBytes,
      }).data ?? [],
  )
}

function statusOf(
  members: readonly Member[],
  { hasBackups, isOverdue, isDamaged }: Record<'hasBackups' | 'isOverdue' | 'isDamaged', boolean>,
): BackupCoverage['status'] {
  if (members.length === 0) return 'no-job'
  if (isDamaged || members.some(({ attempt }) => attempt?.error)) return 'failed'
  if (isOverdue) return 'overdue'
  return hasBackups ? 'current' : 'scheduled'
}

/** A row for each VM, and for each of which only backups exist. */
export function coverageOf(
  backups: readonly Backup[],
  jobs: readonly StoredJob[],
  inventory: Inventory,
  { now, timeZone }: { now: number; timeZone: string },
): BackupCoverage[] {
  const dateOf = datesIn(timeZone)
  const names = new Map(inventory.vms.map(({ id, name }) => [id, name]))
  const counted = backups.filter(({ vmId, lineage }) => lineage !== 'other' || !names.has(vmId))
  const backupsByVm = Map.groupBy(newestFirst(counted), ({ vmId }) => vmId)
  const selected = jobs.filter(({ config }) => config.enabled).map(job => ({ job, members: membersOf(job, inventory) }))
  const membersByVm = Map.groupBy(
    selected.flatMap(({ members }) => members),
    ({ vm }) => vm.id,
  )
  const overdue = new Set(
    selected.flatMap(({ job, members }) => overdueAmong(members, job, now)).map(({ vm }) => vm.id),
  )
  return [...new Set([...names.keys(), ...backupsByVm.keys()])].map(id => {
    // A copy on a second target is the same backup.
    const own = (backupsByVm.get(id) ?? []).filter((each, index, all) => each.time !== all[index - 1]?.time)
    const members = membersByVm.get(id) ?? []
    const recent = own.filter(({ time }) => now - Date.parse(time) < SHOWN_MS)
    const newest = (backupsByVm.get(id) ?? []).filter(({ time }) => time === own[0]?.time)
    const isDamaged = newest.length > 0 && newest.every(({ verification }) => verification === 'damaged')
    const facts = { hasBackups: own.length > 0, isOverdue: overdue.has(id), isDamaged }
    return {
      id,
      name: names.get(id) ?? own[0]?.vmName ?? id,
      status: names.has(id) ? statusOf(members, facts) : 'absent',
      problem:
        members.find(({ attempt }) => attempt?.error)?.attempt?.error ??
        (isDamaged ? 'Its newest backup is damaged.' : null),
      backupJobIds: members.map(({ job }) => job.id),
      backups: own.length,
      lastBackupAt: own[0]?.time ?? null,
      sizeBytes: own[0]?.sizeBytes ?? 0,
      days: [...Map.groupBy(recent, ({ time }) => dateOf(time))].map(([date, all]) => ({
        date,
        backups: all.length,
        addedBytes: sum(all.map(each => each.addedBytes)),
      })),
    }
  })
}

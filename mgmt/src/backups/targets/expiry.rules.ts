import type { Backup } from '../catalog/backup.schema.ts'
import { diskName } from '../catalog/disk-name.rules.ts'
import type { Replacement } from '../engine/engine.driver.ts'
import { expiredOn, type Job, newestFirst } from '../jobs/retention.rules.ts'

/** The oldest of `candidates` that the same job made of the same VM later. */
const successorOf = ({ vmId, backupJobId, time }: Backup, candidates: readonly Backup[]): Backup | undefined =>
  candidates
    .filter(each => each.vmId === vmId && each.backupJobId === backupJobId && each.time > time)
    .sort((a, b) => a.time.localeCompare(b.time))[0]

/** The newest backup that each job has made of each disk. A backup without a disk cannot replace one that has it. */
export function lastOfEachDisk(backups: readonly Backup[], disksOf: (backup: Backup) => readonly string[]): Backup[] {
  const last = new Map<string, Backup>()
  for (const backup of newestFirst(backups).toReversed()) {
    if (backup.lineage === 'other') continue
    for (const disk of disksOf(backup)) last.set(`${backup.backupJobId} ${backup.vmId} ${disk}`, backup)
  }
  return [...last.values()]
}

/**
 * What retention deletes from a target that may have damaged backups. Those count for no rule, so they never displace an
 * intact one, and they expire only when an intact one has followed. `replacements` pairs the intact backups that expire
 * with the next that stays.
 */
export function planExpiry(
  backups: readonly Backup[],
  damagedIds: ReadonlySet<string>,
  expiredAmong: (backups: readonly Backup[]) => Backup[],
): { expired: Backup[]; replacements: Replacement[] } {
  const intact = backups.filter(({ id }) => !damagedIds.has(id))
  const outdated = new Set(expiredAmong(intact))
  const kept = Map.groupBy(
    intact.filter(each => !outdated.has(each) && each.lineage !== 'other'),
    ({ vmId }) => vmId,
  )
  const nextKept = (backup: Backup) => successorOf(backup, kept.get(backup.vmId) ?? [])?.id
  const damaged = expiredAmong(backups).filter(each => damagedIds.has(each.id) && nextKept(each) !== undefined)
  const replacements = [...Map.groupBy(outdated, nextKept)].flatMap(([backupId, replaced]) =>
    backupId === undefined ? [] : { backupId, replacedIds: replaced.map(({ id }) => id) },
  )
  return { expired: [...outdated, ...damaged], replacements }
}

/** What retention depends on, beside the backups. */
export interface Retaining {
  jobs: readonly Job[]
  /** The disks of each VM of this installation. */
  disks: ReadonlyMap<string, readonly { id: string }[]>
  /** The backups that VMs still run from. */
  neededIds: ReadonlySet<string>
  now: number
}

/**
 * What the maintenance of a target deletes, and so also what lists mark and what a change of a job is asked about.
 * `spared` would expire, but each is the last backup of a disk that its VM still has.
 */
export function expiryOn(
  targetId: string,
  backups: readonly Backup[],
  { jobs, disks, neededIds, now }: Retaining,
  damagedIds: ReadonlySet<string> = new Set(backups.flatMap(each => (each.verification === 'damaged' ? each.id : []))),
) {
  const vmIds = new Set(disks.keys())
  // Without an exclusion, a disk that has come back since the newest backup is in the next one.
  const withExclusions = new Set(backups.flatMap(each => (each.excludedDisks === undefined ? [] : each.vmId)))
  const attachedIn = ({ vmId, diskNames = [] }: Backup) =>
    diskNames.filter(name => withExclusions.has(vmId) && disks.get(vmId)?.some(({ id }) => diskName(id) === name))
  const spared = new Set<Backup>()
  const plan = planExpiry(backups, damagedIds, some => {
    const outdated = new Set(expiredOn(targetId, some, jobs, vmIds, now).filter(({ id }) => !neededIds.has(id)))
    for (const backup of lastOfEachDisk(some, attachedIn)) if (outdated.delete(backup)) spared.add(backup)
    return [...outdated]
  })
  return { ...plan, spared: [...spared] }
}

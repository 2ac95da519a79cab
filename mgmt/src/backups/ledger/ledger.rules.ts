import type { Backup } from '../catalog/backup.schema.ts'
import type { CheckResult } from '../engine/engine.driver.ts'
import { UNREADABLE_SNAPSHOT } from '../engine/failure.rules.ts'
import { newestFirst } from '../jobs/retention.rules.ts'
import { shortList } from '../names.rules.ts'
import type { LedgerEntry } from './ledger.kind.ts'

/** A list that was read before a deletion may be compared after it, so the entry stays for this long. */
const DELETED_KEPT_MS = 86_400_000

export interface Listing {
  /** The backups of one VM in the repository. */
  backups: readonly Backup[]
  /** The entries that existed before the repository was read. The others may be newer than the list. */
  knownBefore: ReadonlySet<string>
  isOwn(backup: Backup): boolean
  /** `left`: the VM and this host are no longer in the same cluster. */
  vm: 'here' | 'deleted' | 'left'
  /** Another installation maintains the target. */
  readOnly: boolean
  now: number
}

const isBeingDeleted = ({ deletedAt }: LedgerEntry, now: number) =>
  deletedAt !== undefined && now - Date.parse(deletedAt) < DELETED_KEPT_MS

function whenListed(entry: LedgerEntry, backup: Backup, listing: Listing): LedgerEntry {
  const hasLeft = listing.vm === 'left' && backup.lineage === 'other'
  const isOwn = listing.isOwn(backup) || (entry.isOwn && !hasLeft)
  const hold = backup.hold?.at === entry.releasedHoldAt ? undefined : backup.hold
  return {
    ...entry,
    isOwn,
    isMissing: undefined,
    // A deletion that has failed does not explain a later loss.
    deletedAt: isBeingDeleted(entry, listing.now) ? entry.deletedAt : undefined,
    hold: isOwn ? (hold ?? entry.hold) : undefined,
  }
}

/** Undefined when the absence needs no further record. */
function whenAbsent(entry: LedgerEntry, ownIds: ReadonlySet<string>, listing: Listing): LedgerEntry | undefined {
  const { backups, knownBefore, vm, readOnly, now } = listing
  if (!knownBefore.has(entry.id)) return entry
  if (entry.deletedAt !== undefined) return isBeingDeleted(entry, now) ? entry : undefined
  // Only a host that has read the snapshot file before can list it.
  if (entry.damage === UNREADABLE_SNAPSHOT) return entry
  // A backup that was copied back has another id.
  if (backups.some(({ time }) => time === entry.time)) return undefined
  if (entry.isMissing) return entry
  // The installation that has the VM now replaces old backups with newer ones.
  const newer = backups.filter(({ time }) => time > entry.time)
  const isReplaced = vm !== 'here' && newer.some(({ id }) => vm === 'left' || !ownIds.has(id))
  return entry.isOwn && !readOnly && !isReplaced ? { ...entry, isMissing: true } : undefined
}

/** The entries of a VM after a comparison with the repository. */
export function afterListing(entries: readonly LedgerEntry[], listing: Listing): LedgerEntry[] {
  const listed = new Map(listing.backups.map(backup => [backup.id, backup]))
  const known = new Set(entries.map(({ id }) => id))
  const ownIds = new Set(entries.filter(({ isOwn }) => isOwn).map(({ id }) => id))
  const added = listing.backups.filter(({ id }) => !known.has(id)).map(({ id, time }) => ({ id, time, isOwn: false }))
  return [...entries, ...added].flatMap(entry => {
    const backup = listed.get(entry.id)
    return backup === undefined ? (whenAbsent(entry, ownIds, listing) ?? []) : whenListed(entry, backup, listing)
  })
}

export interface Check extends Pick<CheckResult, 'damagedBackups'> {
  checked: ReadonlySet<string>
  startedAt: string
  /** The check follows a repair. */
  isRepaired: boolean
  /** It has not read all the packs that are known to be damaged, so it cannot tell that a backup has healed. */
  isPartial: boolean
}

export function afterCheck(entries: readonly LedgerEntry[], check: Check): LedgerEntry[] {
  const reasons = new Map(check.damagedBackups.map(({ id, reason }) => [id, reason]))
  return entries.map(entry => {
    if (!check.checked.has(entry.id)) return entry
    // A host cannot list a backup whose snapshot file is damaged, but that one is not missing.
    const { damage: before, isRepaired, isMissing: _, completeSince, ...rest } = entry
    const damage = reasons.get(entry.id) ?? (check.isPartial ? before : undefined)
    if (damage === undefined) return { ...rest, completeSince: completeSince ?? check.startedAt }
    return { ...rest, damage, isRepaired: check.isRepaired || isRepaired === true }
  })
}

/** When each part of the data was last read; null for never. */
export type PartsRead = (string | null)[]

/** All data has been read since this time. */
export const allReadSince = (parts: Readonly<PartsRead> = []): string | undefined =>
  parts.includes(null) ? undefined : (parts.toSorted()[0] ?? undefined)

export function afterReading(parts: Readonly<PartsRead> | undefined, read: { part: number; of: number }, at: string) {
  // Another number of parts divides the data differently.
  const before: PartsRead = parts?.length === read.of ? [...parts] : Array(read.of).fill(allReadSince(parts) ?? null)
  return before.with(read.part - 1, at)
}

/** A backup is verified when all of its data has been read since it was complete. */
export function conditionOf(
  entry: LedgerEntry | undefined,
  readSince: string | undefined,
): Pick<Backup, 'verification' | 'verifiedAt' | 'damage'> {
  const isVerified = entry?.completeSince !== undefined && readSince !== undefined && entry.completeSince <= readSince
  const verification = entry?.damage !== undefined ? 'damaged' : isVerified ? 'verified' : 'unverified'
  return { verification, verifiedAt: verification === 'verified' ? readSince : undefined, damage: entry?.damage }
}

/** Such as "web of 2027-01-01 02:00 UTC". */
export const nameOf = ({ vmName, time }: Pick<Backup, 'vmName' | 'time'>): string =>
  `${vmName} of ${time.slice(0, 10)} ${time.slice(11, 16)} UTC`

/** The newest by name, and the number of the others. */
export const namesOf = (backups: readonly Pick<Backup, 'vmName' | 'time'>[]): string =>
  shortList(newestFirst(backups).map(nameOf))

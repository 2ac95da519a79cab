import { AUDIT_MS } from '../../../storage/tracking/checkpoint.rules.ts'
import type { CaptureRequest, Checkpoint } from '../../../vms/recoverable/recoverable.port.ts'

/** The name of a commit. The target only stores it, so the source needs no record of cycles with an unknown outcome. */
export interface Position {
  checkpoint: string
  /** The checkpoint that the source had when it sent this one; empty without one. */
  parent: string
  /** Of the settings and the firmware state. */
  digest: string
}

export const encodePosition = ({ checkpoint, parent, digest }: Position) => [checkpoint, parent, digest].join('_')

export function decodePosition(text: string): Position {
  const [checkpoint = '', parent = '', digest = ''] = text.split('_')
  return { checkpoint, parent, digest }
}

export const REASONS = {
  firstCopy: 'This is the first copy.',
  newGeneration: 'The VM was reverted or restored.',
  reset: 'Changed block tracking was reset, as when a snapshot is deleted while the VM is off.',
  otherState: 'The replica is not in the state that was last sent.',
  audit: 'All data is verified once a month.',
  handOver: 'All data is verified before a planned failover.',
  newDisk: 'A disk was added.',
  resized: 'A disk was resized.',
  newVolume: 'The target has a new volume for a disk.',
  rawDisk: 'The changes of a raw volume are only tracked until its VM stops or migrates.',
  lostTracking: 'Changed block tracking was lost, as after a crash of the VM or its host.',
} as const

type Base = { since: Checkpoint; reason?: undefined } | { since?: undefined; reason: string }

/**
 * The checkpoint whose bitmaps cover all that the target lacks, or why there is none. When an acknowledgement was lost,
 * the target is ahead: the bitmaps of the parent then cover more than it lacks, which is harmless.
 */
export function baseOf(
  stored: Checkpoint | undefined,
  target: Position | undefined,
  { generationId, now, mayAudit }: { generationId: string | undefined; now: number; mayAudit: boolean },
): Base {
  if (target === undefined) return { reason: REASONS.firstCopy }
  if (stored === undefined) return { reason: REASONS.reset }
  if (stored.generationId !== generationId) return { reason: REASONS.newGeneration }
  if (stored.name !== target.checkpoint && stored.name !== target.parent) return { reason: REASONS.otherState }
  const isAuditDue = Math.abs(now - Date.parse(stored.auditedAt)) > AUDIT_MS
  return mayAudit && isAuditDue ? { reason: REASONS.audit } : { since: stored }
}

/** Why a disk has no bitmap since a valid checkpoint. */
export function whyUntracked({ sizes }: Checkpoint, disk: { name: string; sizeBytes: number; isRaw: boolean }): string {
  if (sizes[disk.name] === undefined) return REASONS.newDisk
  if (sizes[disk.name] !== disk.sizeBytes) return REASONS.resized
  return disk.isRaw ? REASONS.rawDisk : REASONS.lostTracking
}

export type SnapshotUse = CaptureRequest['snapshots']

/** A planned failover requests a cycle, and shuts the VM down within this time. */
const SHUTDOWN_EXPECTED_MS = 3_600_000

/**
 * The bitmap of a raw volume ends with QEMU, and a snapshot costs too much for every cycle. Unlike a bitmap, the difference
 * between two snapshots can lack a block that was written and discarded in between, so the target must not be ahead.
 */
export function snapshotUse(cycle: { hasBitmaps: boolean; isAtBase: boolean; sinceRequestMs: number }): SnapshotUse {
  if (!cycle.hasBitmaps) return cycle.isAtBase ? 'compare' : 'take'
  return cycle.sinceRequestMs < SHUTDOWN_EXPECTED_MS ? 'take' : 'none'
}

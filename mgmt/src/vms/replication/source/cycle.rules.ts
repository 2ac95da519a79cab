import type { Checkpoint } from '../../backup/checkpoint.store.ts'
import { AUDIT_MS } from '../../backup/driver/tracking.rules.ts'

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
  otherState: 'The replica is not in the state that was last sent.',
  audit: 'All data is verified once a month.',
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
  { generationId, now }: { generationId: string | undefined; now: number },
): Base {
  if (target === undefined) return { reason: REASONS.firstCopy }
  if (stored === undefined) return { reason: REASONS.lostTracking }
  if (stored.generationId !== generationId) return { reason: REASONS.newGeneration }
  if (stored.name !== target.checkpoint && stored.name !== target.parent) return { reason: REASONS.otherState }
  return Math.abs(now - Date.parse(stored.auditedAt)) > AUDIT_MS ? { reason: REASONS.audit } : { since: stored }
}

/** Why a disk has no bitmap since a valid checkpoint. */
export function whyUntracked({ sizes }: Checkpoint, disk: { name: string; sizeBytes: number; isRaw: boolean }): string {
  if (sizes[disk.name] === undefined) return REASONS.newDisk
  if (sizes[disk.name] !== disk.sizeBytes) return REASONS.resized
  return disk.isRaw ? REASONS.rawDisk : REASONS.lostTracking
}

import { FIRST_LEVEL, SUPPORTED_LEVEL } from '../../core/level/level.rules.ts'
import { compareVersions } from '../../core/lib/version.rules.ts'
import { isOnTrial, nextOf, type SlotFacts } from './update.rules.ts'

/** Which versions a host may boot, and when its update can be confirmed. Pure. */

/** For an image whose level cannot be read. An older version may have any level, so the lowest is the safe guess. */
export const assumedLevel = (version: string, running: string): number =>
  compareVersions(version, running) < 0 ? FIRST_LEVEL : SUPPORTED_LEVEL

/** The highest feature level that the version in a slot supports. */
export const levelOfVersion = (version: string, { running, kernels }: SlotFacts): number =>
  kernels.find(kernel => kernel.version === version)?.level ?? assumedLevel(version, running)

export const whyNotBoot = (version: string, level: number, confirmed: number): string | undefined =>
  level < confirmed
    ? `Version ${version} supports only feature level ${level}. This host is confirmed at level ${confirmed}, and that version would lose or misread its settings.`
    : undefined

export function whyNotConfirm(facts: SlotFacts): string | undefined {
  const { running } = facts
  if (isOnTrial(facts)) return `Version ${running} has not passed its health check yet.`
  const next = nextOf(facts)
  if (levelOfVersion(next, facts) >= SUPPORTED_LEVEL) return undefined
  return `A rollback to version ${next} takes effect at the next restart. Restart, then switch to ${running} again.`
}

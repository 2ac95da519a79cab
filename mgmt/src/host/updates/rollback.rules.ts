import { FIRST_LEVEL, SUPPORTED_LEVEL } from '../../core/level/level.rules.ts'
import { isOnTrial, nextOf, type SlotFacts } from './update.rules.ts'
import { compareVersions } from './version.rules.ts'

/** Which versions a host may boot, and when its update can be confirmed. Pure. */

/** The highest feature level of each version that this host has run or installed. */
export type VersionLevels = Readonly<Record<string, number>>

/** Versions above level 1 record their level before they install another one, so an unknown older one has level 1. */
export const levelOfVersion = (version: string, running: string, known: VersionLevels): number =>
  known[version] ?? (compareVersions(version, running) < 0 ? FIRST_LEVEL : SUPPORTED_LEVEL)

export const whyNotBoot = (version: string, level: number, confirmed: number): string | undefined =>
  level < confirmed
    ? `Version ${version} supports only feature level ${level}. This host is confirmed at level ${confirmed}, and that version would lose or misread its settings.`
    : undefined

export function whyNotConfirm(facts: SlotFacts, known: VersionLevels): string | undefined {
  const { running } = facts
  if (isOnTrial(facts)) return `Version ${running} has not passed its health check yet.`
  const next = nextOf(facts)
  if (levelOfVersion(next, running, known) >= SUPPORTED_LEVEL) return undefined
  return `A rollback to version ${next} takes effect at the next restart. Restart, then switch to ${running} again.`
}

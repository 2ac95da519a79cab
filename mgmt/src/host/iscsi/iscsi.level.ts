import type { Level } from '../../core/level/level.ts'
import { isStandardName } from './iscsi.rules.ts'

/** Hosts of level 1 do not connect to such a target, so its pools would be offline there. */
export function requireLevelFor(level: Level, target: string): void {
  if (!isStandardName(target)) level.require(2, 'A target name that is not in the standard form')
}

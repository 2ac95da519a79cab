import type { Level } from '../../core/level/level.ts'
import { isStandardName } from './iscsi.rules.ts'
import type { IscsiLogin } from './iscsi.schema.ts'

/** Hosts of level 1 do not connect to a target with another name, and do not authenticate any target. */
export function requireLevelFor(level: Level, target: string, login: IscsiLogin | undefined): void {
  if (login?.mutual) level.require(2, 'Mutual CHAP')
  if (!isStandardName(target)) level.require(2, 'A target name that is not in the standard form')
}

import type { Role } from '../core/api/permissions.ts'
import type { Level } from '../core/level/level.ts'

/** A host of level 1 cannot read a record with the role `none`. */
export function requireLevelFor(level: Level, ...roles: (Role | null | undefined)[]): void {
  if (roles.includes('none')) level.require(2, 'The role "none"')
}

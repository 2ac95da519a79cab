import { SUPPORTED_LEVEL } from '../core/level/level.rules.ts'
import { type ConfirmedLevel, type Level, levelOf } from '../core/level/level.ts'

/** A level that never changes. Higher ones are refused with "Update bravo first." */
export const fixedLevel = (level = SUPPORTED_LEVEL): Level =>
  levelOf(
    () => level,
    () => [{ hostId: '01900000-0000-7000-8000-00000000000b', name: 'bravo', needs: 'update' }],
  )

export function confirmedAt(level = SUPPORTED_LEVEL): ConfirmedLevel {
  let confirmed = level
  return {
    get: () => confirmed,
    async raise() {
      confirmed = SUPPORTED_LEVEL
    },
  }
}

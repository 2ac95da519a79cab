import type { LevelObstacle } from './level.schema.ts'

/**
 * The highest level that this version supports. It increases with each version that stores something that the previous
 * one would drop or misread. `image/mkosi.finalize` writes the same number into the image.
 */
export const SUPPORTED_LEVEL = 5

/** Older data is converted to this level before any feature starts (`upgrade/`), so features never see a lower one. */
export const FLOOR_LEVEL = 4

/** The level of versions that do not store one. */
export const FIRST_LEVEL = 1

const list = new Intl.ListFormat('en-GB')

/** What an administrator has to do for the level to rise. */
export function remedyFor(obstacles: readonly LevelObstacle[]): string {
  const names = (needs: LevelObstacle['needs']) =>
    obstacles.filter(each => each.needs === needs).map(({ name }) => name)
  const [outdated, unconfirmed] = [names('update'), names('confirmation')]
  if (outdated.length > 0) return `Update ${list.format(outdated)} first.`
  if (unconfirmed.length > 0) return `Confirm the update of ${list.format(unconfirmed)} first.`
  if (obstacles.length > 0) return `Wait until ${list.format(names('join'))} has joined the cluster.`
  return 'The level is about to rise. Try again in a moment.'
}

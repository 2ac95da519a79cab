/**
 * The highest level that this version supports. It increases with each version that stores something that the previous
 * one would drop or misread.
 */
export const SUPPORTED_LEVEL = 2

/** The level of versions that do not store one. */
export const FIRST_LEVEL = 1

/** A host that keeps the level from rising, and what has to happen to it. */
export interface Obstacle {
  readonly hostId: string
  readonly name: string
  /** `update`: it runs a version of a lower level. `confirmation`: it can still roll back to one. */
  readonly needs: 'update' | 'confirmation'
}

const list = new Intl.ListFormat('en-GB')

/** What an administrator has to do for the level to rise. */
export function remedyFor(obstacles: readonly Obstacle[]): string {
  const names = (needs: Obstacle['needs']) => obstacles.filter(each => each.needs === needs).map(({ name }) => name)
  const [outdated, unconfirmed] = [names('update'), names('confirmation')]
  if (outdated.length > 0) return `Update ${list.format(outdated)} first.`
  if (unconfirmed.length > 0) return `Confirm the update of ${list.format(unconfirmed)} first.`
  return 'The level is about to rise. Try again in a moment.'
}

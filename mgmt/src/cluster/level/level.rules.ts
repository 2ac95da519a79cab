import { FIRST_LEVEL, FLOOR_LEVEL } from '../../core/level/level.rules.ts'
import type { LevelObstacle } from '../../core/level/level.schema.ts'

/** When the feature level rises, and which hosts can share a cluster. Pure. */

export interface HostLevels {
  readonly id: string
  readonly name: string
  /** The highest level that its version supports. */
  readonly level: number
  /** The host does not roll back below this level. */
  readonly confirmedLevel?: number | undefined
  readonly state?: string
}

export interface Admitted {
  id: string
  name: string
  until: string
}

/** The admissions that still count: neither expired, nor followed by a completed join. */
export const stillJoining = (admitted: readonly Admitted[], hosts: readonly HostLevels[], nowMs: number): Admitted[] =>
  admitted.filter(
    ({ id, until }) => Date.parse(until) > nowMs && !hosts.some(host => host.id === id && host.state !== 'joining'),
  )

/** The hosts that keep the level below `level`. One that is down counts as it last described itself. */
export function obstaclesTo(
  level: number,
  hosts: readonly HostLevels[],
  joining: readonly Admitted[],
): LevelObstacle[] {
  const members = hosts.flatMap(({ id: hostId, name, confirmedLevel = FIRST_LEVEL, ...host }): LevelObstacle[] => {
    if (host.level < level) return [{ hostId, name, needs: 'update' }]
    if (host.state === 'joining') return [{ hostId, name, needs: 'join' }]
    return confirmedLevel < level ? [{ hostId, name, needs: 'confirmation' }] : []
  })
  const admitted = joining
    .filter(({ id }) => !hosts.some(host => host.id === id))
    .map(({ id: hostId, name }): LevelObstacle => ({ hostId, name, needs: 'join' }))
  return [...members, ...admitted].sort((a, b) => a.name.localeCompare(b.name))
}

/** The highest level that nothing stands against; never lower than `current`. */
export function reachableLevel(current: number, hosts: readonly HostLevels[], joining: readonly Admitted[]): number {
  let level = current
  while (hosts.length > 0 && obstaclesTo(level + 1, hosts, joining).length === 0) level++
  return level
}

/** The boot menu, or a reinstallation from an older medium, can put a host below the level. */
export function noticeOfOutdated(level: number, hosts: readonly HostLevels[]): string | undefined {
  const names = hosts.filter(host => host.level < level).map(({ name }) => name)
  if (names.length === 0) return undefined
  return `The version on ${names.join(', ')} does not support feature level ${level}, and can lose or misread settings. Boot the newer version there, or update it, before you change anything.`
}

export interface JoiningLevels {
  name: string
  supported: number
  confirmed: number
  used: number
}

/** Why the level of a cluster keeps a host from joining. */
export function whyNotAtLevel(cluster: { name: string; current: number }, host: JoiningLevels): string[] {
  const has = `the cluster of ${cluster.name} has feature level ${cluster.current}`
  if (host.supported < cluster.current) return [`Update ${host.name} first: ${has}.`]
  if (host.confirmed < cluster.current) return [`Confirm the update of ${host.name} first: ${has}.`]
  if (cluster.current < FLOOR_LEVEL)
    return [`Confirm the update of the cluster first: ${has}, and ${host.name} needs level ${FLOOR_LEVEL}.`]
  if (host.used <= cluster.current) return []
  return [
    `${host.name} has used features of level ${host.used}, and ${has}. Update all hosts of the cluster and confirm the update first.`,
  ]
}

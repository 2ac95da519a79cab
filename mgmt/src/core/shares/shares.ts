import { type Account, ADMINISTRATORS, type Consumer, groupsOf, hasShareLeft, heaviest } from './share.rules.ts'

export interface ShareLimits {
  readonly total: number
  /** The part of `total` that only administrators can use. */
  readonly reserve: number
  /** Also the limit of a user who is in no project. */
  readonly perProject: number
  readonly perUser: number
}

/** Frees a slot. Further calls do nothing. */
export type Release = () => void

export interface SlotOptions {
  /** Ends the use of the slot when it has to give way to another. Without it, the slot never does. */
  evict?: () => void
  /** How many it counts as. */
  weight?: number
}

interface Tally extends Account {
  amount: number
  /** Oldest first. */
  readonly evictable: Map<Release, () => void>
}

export type Shares = ReturnType<typeof createShares>

/** Divides something limited among users and projects, and keeps a reserve for administrators (ADR 122). */
export function createShares({ total, reserve, perProject, perUser }: ShareLimits) {
  const tallies = new Map<string, Tally>()
  const byGroup = new Map<string, number>()
  const byUser = new Map<string, number>()
  let used = 0

  const ofGroup = (group: string) => byGroup.get(group) ?? 0
  const ofUser = (user: string) => byUser.get(user) ?? 0
  /** A user of several projects is charged to the one that uses least. */
  const groupFor = (consumer: Consumer) => groupsOf(consumer).reduce((a, b) => (ofGroup(b) < ofGroup(a) ? b : a))
  const userLimitOf = ({ isAdministrator, projectIds }: Consumer) =>
    isAdministrator ? total : projectIds.length > 0 ? perUser : perProject
  /** What those who are not administrators can still take. */
  const free = () => total - used - Math.max(0, reserve - ofGroup(ADMINISTRATORS))

  const count = (counts: Map<string, number>, key: string, change: number) => {
    const next = (counts.get(key) ?? 0) + change
    if (next > 0) counts.set(key, next)
    else counts.delete(key)
  }

  const charge = (group: string, user: string, { evict, weight = 1 }: SlotOptions): Release => {
    const key = `${group}\n${user}`
    const tally = tallies.get(key) ?? { group, user, amount: 0, evictable: new Map() }
    const book = (change: number) => {
      used += change
      tally.amount += change
      count(byGroup, group, change)
      count(byUser, user, change)
      if (tally.amount > 0) tallies.set(key, tally)
      else tallies.delete(key)
    }
    let isHeld = true
    const release = () => {
      if (isHeld) book(-weight)
      isHeld = false
      tally.evictable.delete(release)
    }
    book(weight)
    if (evict !== undefined) tally.evictable.set(release, evict)
    return release
  }

  /** Evicts the oldest slot of the heaviest user among some. False if they have none to evict. */
  const evictAmong = (isCandidate: (tally: Tally) => boolean): boolean => {
    const candidates = [...tallies.values()].filter(tally => tally.evictable.size > 0 && isCandidate(tally))
    const [oldest] = heaviest(candidates, reserve)?.evictable ?? []
    for (const end of oldest ?? []) end()
    return oldest !== undefined
  }

  const isAvailable = (consumer: Consumer): boolean => {
    if (consumer.isAdministrator) return used < total
    const own = ofGroup(groupFor(consumer))
    return ofUser(consumer.user) < userLimitOf(consumer) && own < perProject && hasShareLeft(own, free())
  }

  return {
    isAvailable,
    /** Takes a slot, unless the consumer has used up their share. */
    take: (consumer: Consumer): Release | undefined =>
      isAvailable(consumer) ? charge(groupFor(consumer), consumer.user, {}) : undefined,
    /** Always takes a slot. Beyond a limit, it evicts the oldest ones of whoever holds most within that limit. */
    add(consumer: Consumer, options: SlotOptions = {}): Release {
      const { weight = 1 } = options
      const group = groupFor(consumer)
      const groupLimit = consumer.isAdministrator ? total : perProject
      const makeRoom = () =>
        (ofUser(consumer.user) + weight > userLimitOf(consumer) && evictAmong(({ user }) => user === consumer.user)) ||
        (ofGroup(group) + weight > groupLimit && evictAmong(tally => tally.group === group)) ||
        (used + weight > total && evictAmong(() => true))
      while (makeRoom());
      return charge(group, consumer.user, options)
    },
  }
}

import { type Account, ADMINISTRATORS, groupsOf, type Holder, hasShareLeft, heaviest } from './share.rules.ts'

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

interface Ledger extends Account {
  amount: number
  /** Oldest first. */
  readonly evictable: Map<Release, () => void>
}

export type Shares = ReturnType<typeof createShares>

/** Divides something limited among users and projects, and keeps a reserve for administrators (ADR 122). */
export function createShares({ total, reserve, perProject, perUser }: ShareLimits) {
  const ledgers = new Map<string, Ledger>()
  const byGroup = new Map<string, number>()
  const byUser = new Map<string, number>()
  let used = 0

  const ofGroup = (group: string) => byGroup.get(group) ?? 0
  const ofUser = (user: string) => byUser.get(user) ?? 0
  /** A user of several projects is charged to the one that uses least. */
  const groupFor = (holder: Holder) => groupsOf(holder).reduce((a, b) => (ofGroup(b) < ofGroup(a) ? b : a))
  const userLimitOf = ({ isAdministrator, projectIds }: Holder) =>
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
    const ledger = ledgers.get(key) ?? { group, user, amount: 0, evictable: new Map() }
    const book = (change: number) => {
      used += change
      ledger.amount += change
      count(byGroup, group, change)
      count(byUser, user, change)
      if (ledger.amount > 0) ledgers.set(key, ledger)
      else ledgers.delete(key)
    }
    let isHeld = true
    const release = () => {
      if (isHeld) book(-weight)
      isHeld = false
      ledger.evictable.delete(release)
    }
    book(weight)
    if (evict !== undefined) ledger.evictable.set(release, evict)
    return release
  }

  /** Evicts the oldest slot of the heaviest user among some. False if they have none to evict. */
  const evictAmong = (isCandidate: (ledger: Ledger) => boolean): boolean => {
    const candidates = [...ledgers.values()].filter(ledger => ledger.evictable.size > 0 && isCandidate(ledger))
    const [oldest] = heaviest(candidates, reserve)?.evictable ?? []
    for (const end of oldest ?? []) end()
    return oldest !== undefined
  }

  const isAvailable = (holder: Holder): boolean => {
    if (holder.isAdministrator) return used < total
    const own = ofGroup(groupFor(holder))
    return ofUser(holder.user) < userLimitOf(holder) && own < perProject && hasShareLeft(own, free())
  }

  return {
    isAvailable,
    /** Takes a slot, unless the holder has used up their share. */
    take: (holder: Holder): Release | undefined =>
      isAvailable(holder) ? charge(groupFor(holder), holder.user, {}) : undefined,
    /** Always takes a slot. Beyond a limit, it evicts the oldest ones of whoever holds most within that limit. */
    add(holder: Holder, options: SlotOptions = {}): Release {
      const { weight = 1 } = options
      const group = groupFor(holder)
      const groupLimit = holder.isAdministrator ? total : perProject
      const makeRoom = () =>
        (ofUser(holder.user) + weight > userLimitOf(holder) && evictAmong(({ user }) => user === holder.user)) ||
        (ofGroup(group) + weight > groupLimit && evictAmong(ledger => ledger.group === group)) ||
        (used + weight > total && evictAmong(() => true))
      while (makeRoom());
      return charge(group, holder.user, options)
    },
  }
}

import {
  ADMINISTRATORS,
  accountsOf,
  type Consumer,
  type ConsumerNamed,
  type Count,
  groupsOf,
  hasShareLeft,
} from '../core/shares/share.rules.ts'

/**
 * Who has had their share of a chain with `limit` records. Projects divide three quarters among them, and one
 * administrator can have half.
 */
export function crowdingIn(counts: readonly Count[], consumerNamed: ConsumerNamed, limit: number) {
  const amounts = new Map<string, number>()
  let free = limit * 0.75
  for (const { group, user, amount } of accountsOf(counts, consumerNamed)) {
    const key = group === ADMINISTRATORS ? `administrator ${user}` : group
    amounts.set(key, (amounts.get(key) ?? 0) + amount)
    if (group !== ADMINISTRATORS) free -= amount
  }
  return (consumer: Consumer): boolean =>
    consumer.isAdministrator
      ? (amounts.get(`administrator ${consumer.user}`) ?? 0) >= limit / 2
      : !hasShareLeft(amounts.get(groupsOf(consumer)[0] ?? '') ?? 0, free)
}

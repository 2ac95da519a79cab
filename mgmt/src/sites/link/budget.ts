/** Limits how much of something each site holds at a time. Returns a function that opens a claim for a site. */
export function budgetBySite(limit: number) {
  const used = new Map<string, number>()
  const add = (siteId: string, amount: number) => {
    const total = (used.get(siteId) ?? 0) + amount
    if (total === 0) used.delete(siteId)
    else used.set(siteId, total)
    return total
  }
  return (siteId: string) => {
    let claimed = 0
    return {
      /** False if the site is now beyond the limit. */
      take(amount: number): boolean {
        claimed += amount
        return add(siteId, amount) <= limit
      },
      [Symbol.dispose]() {
        add(siteId, -claimed)
        claimed = 0
      },
    }
  }
}

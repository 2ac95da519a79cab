const { compare } = new Intl.Collator('en', { numeric: true })

/** For lists that users choose from: web-2 comes before web-10. */
export const byName = (a: { name: string }, b: { name: string }): number => compare(a.name, b.name)

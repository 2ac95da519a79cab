import { ApiError } from './errors.ts'

/** The opaque token for the page after `key`. */
export function encodePageToken(key: string): string {
  return Buffer.from(key, 'utf8').toString('base64url')
}

/** The key in a token. Throws `invalid_request` for an invalid token. */
export function decodePageToken(token: string): string {
  const key = Buffer.from(token, 'base64url').toString('utf8')
  if (encodePageToken(key) !== token) {
    throw new ApiError('invalid_request', 'This pageToken is not valid. Start again without it.', {
      details: { pageToken: 'not a page token' },
    })
  }
  return key
}

export interface PageQuery {
  limit: number
  pageToken?: string | undefined
  exactName?: string | undefined
}

/** Matches the items that have this name, ignoring case; all items when there is none. */
export const hasName =
  (name: string | undefined) =>
  (item: unknown): boolean =>
    name === undefined || (item as { name?: string }).name?.toLowerCase() === name.toLowerCase()

/**
 * One page of this host's records, each converted by `show`, and of the items of other hosts. Shared resources, which
 * several hosts list, are returned as this host sees them.
 */
export async function paginateAll<R extends { id: string }, T extends { id: string }>(
  records: readonly R[],
  shownByOthers: readonly T[],
  { exactName, ...query }: PageQuery,
  show: (record: R) => T | Promise<T>,
): Promise<{ items: T[]; total: number; nextPage?: string }> {
  const isWanted = hasName(exactName)
  const own = records.filter(isWanted)
  const others = new Map(shownByOthers.filter(isWanted).map(item => [item.id, item]))
  if (others.size > 0) for (const { id } of own) others.delete(id)
  const page = paginate<R | T>([...own, ...others.values()], query, ({ id }) => id)
  const items = page.items.map(each => others.get(each.id) ?? show(each as R))
  // `Promise.all` would create two promises for each item that is already there.
  return { ...page, items: items.some(item => item instanceof Promise) ? await Promise.all(items) : (items as T[]) }
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)

/** The beginning of the sorted list. Most items take one comparison, since they come after all that are kept. */
function firstOf<T>(items: readonly T[], count: number, inOrder: (a: T, b: T) => number): T[] {
  let kept: T[] = []
  let last: T | undefined
  for (const item of items) {
    if (last !== undefined && inOrder(item, last) >= 0) continue
    if (kept.push(item) < 2 * count) continue
    kept = kept.sort(inOrder).slice(0, count)
    last = kept.at(-1)
  }
  return kept.sort(inOrder).slice(0, count)
}

/**
 * One page of `items`, sorted by the unique key from `keyOf` (ascending by default). The token contains the last key of
 * the page, so that items that are added or removed in the meantime cause no duplicates or gaps.
 */
export function paginate<T>(
  items: readonly T[],
  query: PageQuery,
  keyOf: (item: T) => string,
  order: 'ascending' | 'descending' = 'ascending',
): { items: T[]; total: number; nextPage?: string } {
  const sign = order === 'ascending' ? 1 : -1
  const inOrder = (a: { key: string }, b: { key: string }) => sign * compare(a.key, b.key)
  const previous = query.pageToken === undefined ? undefined : { key: decodePageToken(query.pageToken) }
  const named = items.filter(hasName(query.exactName))
  const rest = named
    .map(item => ({ item, key: keyOf(item) }))
    .filter(entry => previous === undefined || inOrder(entry, previous) > 0)
  const page = firstOf(rest, query.limit, inOrder)
  const last = page.at(-1)
  const result = { items: page.map(entry => entry.item), total: named.length }
  if (last === undefined || page.length === rest.length) return result
  return { ...result, nextPage: encodePageToken(last.key) }
}

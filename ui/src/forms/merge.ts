/** A field to which the user and someone else have given different new values. */
export type Conflict = { path: readonly string[]; mine: unknown; theirs: unknown }

export const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

const isTextList = (value: unknown): value is string[] =>
  Array.isArray(value) && value.every(item => typeof item === 'string')

export function isSame(a: unknown, b: unknown): boolean {
  if (Array.isArray(a) && Array.isArray(b)) return a.length === b.length && a.every((item, at) => isSame(item, b[at]))
  if (isRecord(a) && isRecord(b)) return Object.keys({ ...a, ...b }).every(key => isSame(a[key], b[key]))
  return Object.is(a, b)
}

/** The fields of `after` that differ from `before`. */
export const changedFields = <T extends object>(before: T, after: T) =>
  Object.fromEntries(
    Object.entries(after).filter(([key, value]) => !isSame(value, Reflect.get(before, key))),
  ) as Partial<T>

/** These keys give the others their meaning: "768" from one user and "GiB" from another are no amount of memory. */
const KIND_KEYS = ['type', 'mode', 'unit', 'scope', 'every', 'networkId']

/** Whether a list was only shortened or appended to, so that its order was of no concern. */
const keepsOrder = (base: string[], list: string[]) =>
  base.filter(item => list.includes(item)).every((item, at) => list[at] === item)

/** Lays the changes from `base` to `mine` over `theirs`. In a conflict, the result has the value of `mine`. */
export function merge<T>(base: T, mine: T, theirs: T): { merged: T; conflicts: Conflict[] } {
  const conflicts: Conflict[] = []
  function mergeAt(path: string[], base: unknown, mine: unknown, theirs: unknown): unknown {
    if (isSame(mine, base)) return theirs
    if (isSame(theirs, base) || isSame(theirs, mine)) return mine
    if (
      isTextList(base) &&
      isTextList(mine) &&
      isTextList(theirs) &&
      keepsOrder(base, mine) &&
      keepsOrder(base, theirs)
    ) {
      const isRemoved = (item: string) => base.includes(item) && !(mine.includes(item) && theirs.includes(item))
      return [...new Set([...theirs, ...mine])].filter(item => !isRemoved(item))
    }
    if (isRecord(base) && isRecord(mine) && isRecord(theirs)) {
      const keepsKind = KIND_KEYS.every(key => mine[key] === base[key] && theirs[key] === base[key])
      if (path.length === 0 || keepsKind) {
        const keys = Object.keys({ ...theirs, ...mine })
        const fields = keys.map(key => [key, mergeAt([...path, key], base[key], mine[key], theirs[key])])
        return Object.fromEntries(fields.filter(([, value]) => value !== undefined))
      }
    }
    conflicts.push({ path, mine, theirs })
    return mine
  }
  return { merged: mergeAt([], base, mine, theirs) as T, conflicts }
}

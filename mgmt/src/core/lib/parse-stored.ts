import type { z } from 'zod'

/**
 * Parses a stored value. Unknown keys are ignored, because a newer version may have written them. Throws when anything
 * else is invalid.
 */
export function parseStored<T>(schema: z.ZodType<T>, value: unknown): T {
  const result = schema.safeParse(value)
  if (result.success) return result.data
  const known = structuredClone(value)
  if (!removeUnknownKeys(known, result.error.issues)) throw result.error
  return parseStored(schema, known)
}

/** The same, but undefined for an invalid value. */
export function tryParseStored<T>(schema: z.ZodType<T>, value: unknown): T | undefined {
  try {
    return parseStored(schema, value)
  } catch {
    return undefined
  }
}

/** Returns whether there were any. */
function removeUnknownKeys(value: unknown, issues: readonly z.core.$ZodIssue[]): boolean {
  const removed = issues.flatMap(issue => {
    const owner = issue.path.reduce(inside, value)
    if (issue.code === 'unrecognized_keys')
      return issue.keys.map(key => isObject(owner) && Object.hasOwn(owner, key) && Reflect.deleteProperty(owner, key))
    if (issue.code !== 'invalid_union') return []
    // The variant that knows most of the value.
    const [closest = []] = issue.errors
      .filter(variant => variant.every(({ code }) => code === 'unrecognized_keys'))
      .sort((a, b) => countKeys(a) - countKeys(b))
    return removeUnknownKeys(owner, closest)
  })
  return removed.includes(true)
}

const countKeys = (issues: readonly z.core.$ZodIssue[]): number =>
  issues.reduce((sum, issue) => sum + (issue.code === 'unrecognized_keys' ? issue.keys.length : 0), 0)

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null

const inside = (value: unknown, key: PropertyKey): unknown => (isObject(value) ? Reflect.get(value, key) : undefined)

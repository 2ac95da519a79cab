import type { z } from 'zod'
import { parseStored as parse } from '../../../core/lib/parse-stored.ts'

/** Replaces `core/lib/parse-stored.ts`. The simulated hosts share the values of the store, so each is parsed once. */
export * from '../../../core/lib/parse-stored.ts'

const parsed = new WeakMap<object, { schema: unknown; result: unknown }>()

export function parseStored<T>(schema: z.ZodType<T>, value: unknown): T {
  if (typeof value !== 'object' || value === null) return parse(schema, value)
  const known = parsed.get(value)
  if (known?.schema === schema) return known.result as T
  const result = parse(schema, value)
  parsed.set(value, { schema, result })
  return result
}

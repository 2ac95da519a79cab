import { z } from 'zod'

const visited = new WeakSet<object>()

/** The schemas and checks directly inside a definition, whatever its kind. */
export function partsOf(definition: object): unknown[] {
  const { shape = {} } = definition as { shape?: object }
  return [...Object.values(definition).flat(), ...Object.values(shape)]
}

/**
 * Makes every maximum length in a schema abort the checks of its value. By default zod continues after a failed check,
 * so a pattern or a parser that is only meant for short input would get the whole body of a request.
 */
export function abortAtMaxLength(schema: unknown): void {
  if (!(schema instanceof z.core.$ZodType) || visited.has(schema)) return
  visited.add(schema)
  const { def } = schema._zod
  for (const check of def.checks ?? []) if (check._zod.def.check === 'max_length') check._zod.def.abort = true
  for (const part of partsOf(def)) abortAtMaxLength(part)
}

import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'

const SOURCES = join(import.meta.dirname, '../../src')

export type Names = Map<z.core.$ZodType, string>

/** The schemas that `*.schema.ts` and `*.kind.ts` files export, with the names of their constants. */
export async function exportedSchemas(): Promise<Names> {
  const names: Names = new Map()
  for (const file of globSync('**/*.{schema,kind}.ts', { cwd: SOURCES }).sort()) {
    const exported: Record<string, unknown> = await import(join(SOURCES, file))
    const source = readFileSync(join(SOURCES, file), 'utf8')
    for (const name of Object.keys(exported).sort()) {
      const value = exported[name]
      // `const ConsoleUpdate = HostUpdate` does not rename the schema.
      const isAlias = new RegExp(`const ${name} = [A-Z]\\w*$`, 'm').test(source)
      if (value instanceof z.core.$ZodType && !isAlias && !names.has(value)) names.set(value, name)
    }
  }
  return names
}

/**
 * The named schema that `schema` is, or was derived from by `meta` or a check. A `title` overrides the name of the
 * constant.
 */
export function namedAs(names: Names, schema: z.core.$ZodType): { name: string; source: z.core.$ZodType } | undefined {
  const { parent } = schema._zod
  const title = z.globalRegistry.get(schema)?.title
  const isInherited = parent !== undefined && z.globalRegistry.get(parent)?.title === title
  const name = (isInherited ? undefined : title) ?? names.get(schema)
  if (name !== undefined) return { name, source: schema }
  return parent && namedAs(names, parent)
}

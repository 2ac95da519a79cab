import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'

const SOURCES = join(import.meta.dirname, '../../src')

export type Names = Map<z.core.$ZodType, string>

/** The schemas that `*.schema.ts` and `*.kind.ts` files export, with the names of their constants. */
export async function exportedSchemas(): Promise<Names> {
  const names: Names = new Map()
  const aliases: Names = new Map()
  for (const file of globSync('**/*.{schema,kind}.ts', { cwd: SOURCES }).sort()) {
    const exported: Record<string, unknown> = await import(join(SOURCES, file))
    const source = readFileSync(join(SOURCES, file), 'utf8')
    for (const name of Object.keys(exported).sort()) {
      const value = exported[name]
      if (!(value instanceof z.core.$ZodType)) continue
      // `const ConsoleUpdate = HostUpdate` only names a schema that has no other name.
      const isAlias = new RegExp(`const ${name} = [A-Z]\\w*$`, 'm').test(source)
      const found = isAlias ? aliases : names
      if (!found.has(value)) found.set(value, name)
    }
  }
  return new Map([...aliases, ...names])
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

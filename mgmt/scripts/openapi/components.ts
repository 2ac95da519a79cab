import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { annotated } from './annotations.ts'
import { mapInner, SCHEMAS, type Schema, sortedByKey } from './model.ts'
import { type Names, namedAs } from './names.ts'

/** Requests are described by what a schema accepts, responses by what it yields. */
export type Direction = 'input' | 'output'

/** Keywords that may stand beside a reference: they do not change which values are valid. */
const ANNOTATION = /^(description|default|deprecated|readOnly|writeOnly|examples|x-.*)$/

/** Objects, enumerations and unions of them become types in a client. Strings, numbers and lists are stated in place. */
const isType = (schema: Schema): boolean =>
  schema.properties !== undefined ||
  schema.enum !== undefined ||
  ((schema.anyOf ?? schema.oneOf)?.some(inner => inner.$ref !== undefined || isType(inner)) ?? false)

/** Without what zod states for every value of a kind. */
function tidy({ $schema, title, ...schema }: Schema): Schema {
  if (schema.format === 'uuid' || schema.format === 'date-time') delete schema.pattern
  // Generators know this name, and decode such a field to bytes.
  if (schema.format === 'base64') schema.format = 'byte'
  if (schema.maximum === Number.MAX_SAFE_INTEGER) delete schema.maximum
  if (schema.minimum === Number.MIN_SAFE_INTEGER) delete schema.minimum
  if (isDeepStrictEqual(schema.propertyNames, { type: 'string' })) delete schema.propertyNames
  return schema
}

/** Allows unknown properties: responses gain fields, which a client that validates them must not refuse. */
function opened(schema: Schema): Schema {
  const copy = mapInner(schema, opened)
  if (copy.additionalProperties === false) delete copy.additionalProperties
  return copy
}

/**
 * Converts zod schemas to JSON Schema and collects the named ones. References are provisional (`input:Vm`) until
 * `finish`, because a name depends on whether a schema is used in both directions.
 */
export function createComponents(names: Names) {
  const sources = new Map<string, z.core.$ZodType>()
  const definitions = new Map<string, Schema>()

  /** Everything in place; `x-name` marks the named schemas. */
  const expand = (schema: z.core.$ZodType, io: Direction) =>
    z.toJSONSchema(schema, {
      io,
      unrepresentable: 'any',
      cycles: 'throw',
      override: ({ zodSchema, jsonSchema }) => {
        const named = namedAs(names, zodSchema)
        if (named === undefined) return
        const { name, source } = named
        if ((sources.get(name) ?? source) !== source) {
          throw new Error(`two schemas of the API are named ${name}: rename one, or give it a title with meta()`)
        }
        sources.set(name, source)
        jsonSchema['x-name'] = name
      },
    }) as Schema

  function contentOf({ 'x-name': _name, ...schema }: Schema, io: Direction): Schema {
    const content = mapInner(tidy(schema), inner => referring(inner, io))
    return io === 'output' ? opened(content) : content
  }

  function definitionOf(name: string, source: z.core.$ZodType, io: Direction): Schema {
    const definition = definitions.get(`${io}:${name}`) ?? contentOf(expand(source, io), io)
    definitions.set(`${io}:${name}`, definition)
    return definition
  }

  /** A reference if the schema is a named one, at most with other annotations; otherwise its content. */
  function referring(schema: Schema, io: Direction): Schema {
    const content = contentOf(schema, io)
    const name = String(schema['x-name'])
    const source = sources.get(name)
    if (source === undefined || !isType(content)) return content
    const definition = definitionOf(name, source, io)
    const changed = Object.keys({ ...definition, ...content }).filter(
      key => !isDeepStrictEqual(content[key], definition[key]),
    )
    if (!changed.every(key => ANNOTATION.test(key))) return content
    return { $ref: `${io}:${name}`, ...Object.fromEntries(changed.map(key => [key, content[key]])) }
  }

  return {
    /** A body. One without a name of its own is named `fallback`. */
    body(schema: z.core.$ZodType, io: Direction, fallback: string): Schema {
      if (namedAs(names, schema) === undefined) names.set(schema, fallback)
      return referring(expand(schema, io), io)
    },

    /** An object whose properties are parameters. */
    parameters: (schema: z.core.$ZodType): Schema => contentOf(expand(schema, 'input'), 'input'),

    /** Gives the references in `user` their final names, and returns the schemas that it needs. */
    finish<T>(user: T): { result: T; schemas: Record<string, Schema> } {
      const used = new Set<string>()
      const mapReferences = <V>(value: V, change: (reference: string) => string): V =>
        JSON.parse(JSON.stringify(value), (key, inner) =>
          key === '$ref' && definitions.has(inner) ? change(inner) : inner,
        )
      const use = (reference: string): string => {
        if (!used.has(reference)) mapReferences(definitions.get(reference), use)
        used.add(reference)
        return reference
      }
      mapReferences(user, use)

      const resolved = (reference: string) => mapReferences(definitions.get(reference) ?? {}, finalReference)
      function finalName(reference: string): string {
        const [io, name = ''] = reference.split(':')
        if (io === 'output' || !used.has(`output:${name}`)) return name
        return isDeepStrictEqual(opened(resolved(reference)), resolved(`output:${name}`)) ? name : `${name}Input`
      }
      const finalReference = (reference: string): string => SCHEMAS + finalName(reference)

      const schemas = new Map<string, Schema>()
      for (const reference of used) {
        const name = finalName(reference)
        const isResponse = used.has(`output:${name}`)
        if (reference.startsWith('input:') && reference !== `input:${name}` && sources.has(name)) {
          throw new Error(`${name} names a schema of the API, and is needed for the input variant of another`)
        }
        const content = resolved(isResponse ? `output:${name}` : reference)
        schemas.set(name, annotated(content, { isRequestOnly: !isResponse }))
      }
      return { result: mapReferences(user, finalReference), schemas: sortedByKey(schemas) }
    },
  }
}

export type Components = ReturnType<typeof createComponents>

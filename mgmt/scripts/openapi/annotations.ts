import { Id } from '../../src/core/api/common.schema.ts'
import { collectionNamedBy, collectionOfField, hasNames } from '../../src/core/api/references.ts'
import { JSON_TYPE, mapInner, mapValues, type Operation, type Paths, SCHEMAS, type Schema } from './model.ts'

/** Names of secrets in requests; user data may contain some. Other fields that are never returned state `writeOnly` with `meta()`. */
const SECRET =
  /^((current|new)?[Pp]ass(word|phrase)|passwordHash|(clientS|s)ecret|(hmacK|recoveryK|k)ey|(setupC|c)ode|token|userData)$/

/**
 * `x-reference` for a property or parameter that is named after the collection of its ids. Others state it with
 * `meta()`.
 */
export function referenceOf(name: string): Schema {
  const collection = collectionNamedBy(name)
  return collection === undefined ? {} : { 'x-reference': collection }
}

/** In a request, the name of a resource can stand for its id. */
export function acceptingNames(schema: Schema): Schema {
  const { format, ...rest } = mapInner(schema, acceptingNames)
  if (format !== 'uuid') return { ...rest, ...(format !== undefined && { format }) }
  return { ...rest, 'x-accepts-name': true, ...(rest.description === Id.description && { description: 'id or name' }) }
}

const takesNames = (property: string, schema: Schema) =>
  collectionOfField(property) !== undefined || hasNames(String(schema['x-reference']))

/** Adds what follows from the names of properties. */
export function annotated(schema: Schema, options: { isRequestOnly: boolean }): Schema {
  return mapInner(schema, (inner, property = '') => ({
    ...annotated(options.isRequestOnly && takesNames(property, inner) ? acceptingNames(inner) : inner, options),
    ...(inner['x-reference'] === undefined && referenceOf(property)),
    ...(options.isRequestOnly && SECRET.test(property) && { writeOnly: true }),
  }))
}

/**
 * Marks the fields of a resource as `readOnly` that neither the request that creates it nor those that change it accept.
 * The fields of `config` are accepted without that wrapper.
 */
export function withReadOnly(schemas: Record<string, Schema>, paths: Paths): Record<string, Schema> {
  const nameOf = (schema?: Schema) => schema?.$ref?.slice(SCHEMAS.length)
  const fieldsOf = (schema: Schema = {}): string[] => {
    const { properties = {}, anyOf, oneOf } = schemas[nameOf(schema) ?? ''] ?? schema
    return [...Object.keys(properties), ...(anyOf ?? oneOf ?? []).flatMap(fieldsOf)]
  }
  const acceptedBy = (operation?: Operation) => fieldsOf(operation?.requestBody?.content[JSON_TYPE]?.schema)

  const writable = new Map<string, string[]>()
  for (const [path, { get, put, patch }] of Object.entries(paths)) {
    const name = nameOf(get?.responses[200]?.content?.[JSON_TYPE]?.schema)
    const create = path.endsWith('}') ? paths[path.slice(0, path.lastIndexOf('/'))]?.post : undefined
    const fields = [create, put, patch].flatMap(acceptedBy)
    if (name !== undefined && fields.length > 0) writable.set(name, [...(writable.get(name) ?? ['config']), ...fields])
  }
  return mapValues(schemas, (schema, name) => {
    const fields = writable.get(name)
    if (fields === undefined) return schema
    return mapInner(schema, (inner, field) =>
      field === undefined || fields.includes(field) ? inner : { ...inner, readOnly: true },
    )
  })
}

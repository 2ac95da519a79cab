/** The parts of OpenAPI 3.1 and JSON Schema that the document uses. */

export interface Schema {
  $ref?: string
  type?: string | string[]
  format?: string
  description?: string
  const?: unknown
  enum?: unknown[]
  anyOf?: Schema[]
  oneOf?: Schema[]
  allOf?: Schema[]
  items?: Schema
  prefixItems?: Schema[]
  properties?: Record<string, Schema>
  propertyNames?: Schema
  additionalProperties?: Schema | boolean
  required?: string[]
  [keyword: string]: unknown
}

export interface Parameter {
  name: string
  in: 'path' | 'query' | 'header'
  required: boolean
  description?: string
  schema: Schema
}

export type Content = Record<string, { schema: Schema; 'x-itemSchema'?: Schema }>

export interface Response {
  $ref?: string
  description?: string
  headers?: Record<string, { $ref: string }>
  content?: Content
}

export interface Operation {
  operationId: string
  parameters?: Parameter[]
  requestBody?: { required: boolean; content: Content }
  responses: Record<string, Response>
  [field: string]: unknown
}

/** By path and lower-case method. */
export type Paths = Record<string, Record<string, Operation>>

export interface Document {
  paths: Paths
  components: { schemas: Record<string, Schema>; [section: string]: unknown }
  [field: string]: unknown
}

export const JSON_TYPE = 'application/json'
export const SCHEMAS = '#/components/schemas/'

export const mapValues = <A, B>(record: Record<string, A>, change: (value: A, key: string) => B): Record<string, B> =>
  Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value, key)]))

export const sortedByKey = <T>(entries: Iterable<[string, T]>): Record<string, T> =>
  Object.fromEntries([...entries].sort(([a], [b]) => (a < b ? -1 : 1)))

/** A copy of a schema in which `change` was applied to the schemas directly inside it. */
export function mapInner(schema: Schema, change: (inner: Schema, property?: string) => Schema): Schema {
  const copy = { ...schema }
  if (schema.properties) copy.properties = mapValues(schema.properties, change)
  for (const key of ['items', 'propertyNames', 'additionalProperties'] as const) {
    const inner = schema[key]
    if (typeof inner === 'object') copy[key] = change(inner)
  }
  for (const key of ['anyOf', 'oneOf', 'allOf', 'prefixItems'] as const) {
    const list = schema[key]
    if (list !== undefined) copy[key] = list.map(inner => change(inner))
  }
  return copy
}

/** The parts of the OpenAPI document that commands and the API reference read. */
export interface Schema {
  $ref?: string
  type?: string | string[]
  description?: string
  default?: unknown
  const?: unknown
  enum?: unknown[]
  minimum?: number
  maximum?: number
  maxLength?: number
  properties?: Record<string, Schema>
  required?: string[]
  items?: Schema
  anyOf?: Schema[]
  oneOf?: Schema[]
  readOnly?: boolean
  writeOnly?: boolean
  'x-reference'?: string
}

export interface Parameter {
  name: string
  in: string
  required?: boolean
  description?: string
  schema: Schema
}

export type Content = Record<string, { schema?: Schema; 'x-itemSchema'?: Schema }>

export interface Operation {
  method: string
  path: string
  operationId: string
  summary: string
  description?: string
  tags: string[]
  parameters?: Parameter[]
  requestBody?: { content: Content }
  responses: Record<string, { $ref?: string; description?: string; content?: Content }>
  'x-permission'?: string
}

export interface ApiDocument {
  tags: { name: string; description: string }[]
  paths: Record<string, Record<string, Omit<Operation, 'method' | 'path'>>>
  components: { schemas: Record<string, Schema> }
}

export const BASE = '/api/v1'
export const JSON_TYPE = 'application/json'

export const operationsOf = ({ paths }: ApiDocument): Operation[] =>
  Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({ ...operation, method: method.toUpperCase(), path })),
  )

/** What a value can be, except null: references are resolved, and unions are flattened. */
export function variantsOf(document: ApiDocument, { $ref, anyOf, oneOf, ...own }: Schema): Schema[] {
  const inner = $ref ? [document.components.schemas[$ref.replace(/.*\//, '')] ?? {}] : (anyOf ?? oneOf)
  if (inner) return inner.flatMap(each => variantsOf(document, each)).map(each => ({ ...each, ...own }))
  if (own.type === undefined) return [own]
  return [own.type].flat().flatMap(type => (type === 'null' ? [] : { ...own, type }))
}

export interface Property {
  name: string
  schema: Schema
  required: boolean
}

/** The properties of an object, or of all objects of a union. */
export function propertiesOf(variants: Schema[]): Property[] {
  const names = new Set(variants.flatMap(({ properties = {} }) => Object.keys(properties)))
  return [...names].map(name => ({
    name,
    schema: { anyOf: variants.flatMap(({ properties }) => properties?.[name] ?? []) },
    required: variants.every(({ required }) => required?.includes(name)),
  }))
}

export const itemVariantsOf = (document: ApiDocument, variants: Schema[]): Schema[] =>
  variants.flatMap(each => (each.type === 'array' ? variantsOf(document, each.items || {}) : each))

/** Empty unless all values are listed. */
export const choicesOf = (variants: Schema[]): string[] =>
  variants.every(each => each.enum || each.const !== undefined)
    ? [...new Set(variants.flatMap(each => each.enum ?? [each.const]).map(String))].filter(Boolean)
    : []

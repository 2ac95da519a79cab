import { type Field, type Limits, snakeCase } from './model.ts'

export interface Schema extends Omit<Limits, 'choices'> {
  $ref?: string
  type?: string | string[]
  anyOf?: Schema[]
  oneOf?: Schema[]
  pattern?: string
  const?: unknown
  enum?: unknown[]
  items?: Schema
  properties?: Record<string, Schema>
  required?: string[]
  default?: unknown
  description?: string
  readOnly?: boolean
  writeOnly?: boolean
  'x-reference'?: string
}

type Content = { content?: Record<string, { schema?: Schema }> }

export interface Operation {
  operationId: string
  parameters?: { name?: string; in?: string }[]
  requestBody?: Content
  responses: Record<string, Content>
}

export interface ApiDocument {
  paths: Record<string, Partial<Record<'get' | 'post' | 'put' | 'patch' | 'delete', Operation>>>
  components: { schemas: Record<string, Schema> }
}

const LIMITS = ['minimum', 'maximum', 'minLength', 'maxLength', 'pattern'] as const
const SCALARS = ['string', 'number', 'integer', 'boolean'] as const
const choicesOf = (schema: Schema) => schema.enum ?? ('const' in schema ? [schema.const] : undefined)

/** The limits that hold for all alternatives. */
function limitsOf(alternatives: Schema[], lists: Schema[]): Limits {
  const common = (schemas: Schema[], key: keyof Schema) =>
    schemas[0]?.[key] !== undefined && schemas.every(each => each[key] === schemas[0]?.[key])
      ? [[key, schemas[0][key]]]
      : []
  const choices = alternatives.map(choicesOf)
  return Object.fromEntries([
    ...LIMITS.flatMap(key => common(alternatives, key)),
    ...common(lists, 'minItems'),
    ...common(lists, 'maxItems'),
    ...(choices.length > 0 && choices.every(Boolean) ? [['choices', [...new Set(choices.flat())]]] : []),
  ])
}

function hasColons({ pattern = '' }: Schema): boolean {
  const accepts = (text: string) => new RegExp(pattern, 'u').test(text)
  return /:/.test(pattern) && ['19:00', '52:54:00:12:34:56'].some(accepts) && !accepts('1140')
}

function typeOf(alternatives: Schema[]): Field['type'] {
  if (alternatives.length > 0 && alternatives.every(each => each.properties)) return 'object'
  const types = alternatives.map(each => SCALARS.find(type => type === each.type))
  // The API takes a number that may also be text, such as a port or a range of ports, as text.
  return types.includes(undefined) ? 'json' : (SCALARS.find(type => types.includes(type)) ?? 'json')
}

/** Turns JSON schemas into fields. Neither tool has unions, so one becomes an object with the fields of all variants. */
function reader(document: ApiDocument, isRequest: boolean) {
  function alternativesOf({ $ref, anyOf, oneOf, ...schema }: Schema): Schema[] {
    if ($ref) return alternativesOf({ ...document.components.schemas[$ref.split('/').at(-1) ?? ''], ...schema })
    const union = anyOf ?? oneOf
    if (union) return union.flatMap(each => alternativesOf({ ...each, ...schema }))
    return Array.isArray(schema.type) ? schema.type.map(type => ({ ...schema, type })) : [schema]
  }
  const notNull = (schemas: Schema[]) => schemas.filter(({ type }) => type !== 'null')

  function fieldOf(key: string, all: Schema[]): Field {
    const present = notNull(all)
    const list = present.length > 0 && present.every(({ type }) => type === 'array')
    const alternatives = list ? notNull(present.flatMap(({ items = {} }) => alternativesOf(items))) : present
    const [first = {}] = all
    const type = typeOf(alternatives)
    const reference = first['x-reference']
    const description = [...new Set(all.flatMap(each => each.description ?? []))].join('; or ')
    const shape = {
      key,
      name: snakeCase(key),
      type,
      ...(list && { list }),
      ...(type === 'object' && { fields: fieldsOf(alternatives, list) }),
      ...(description && { description }),
    }
    if (!isRequest) return { ...shape, computed: true }
    return {
      ...shape,
      ...('default' in first && !first.writeOnly && { default: first.default }),
      ...(present.length < all.length && { nullable: true }),
      ...(first.writeOnly && { secret: true }),
      ...(reference && { reference }),
      ...(list && (reference || key === 'tags') && { unordered: true }),
      ...(hasColons(first) && { hasColons: true }),
      limits: limitsOf(alternatives, list ? present : []),
    }
  }

  function fieldsOf(variants: Schema[], isItem = false): Field[] {
    const keys = [...new Set(variants.flatMap(({ properties = {} }) => Object.keys(properties)))]
    const selector = keys.find(key => variants.every(each => typeof each.properties?.[key]?.const === 'string'))
    const namesOf = (some: Schema[]) => some.map(each => String(each.properties?.[selector ?? '']?.const))
    return keys.flatMap((key): Field[] => {
      const having = variants.filter(each => each.properties?.[key])
      const schemas = having.flatMap(each => alternativesOf(each.properties?.[key] ?? {}))
      const field = fieldOf(key, schemas)
      if (!isRequest) return [field]
      const requiring = having.filter(each => each.required?.includes(key))
      if (isItem && key === 'id' && requiring.length === 0) return [{ key, name: key, type: 'string', computed: true }]
      if (schemas[0]?.readOnly) return []
      // A configuration cannot tell `null` from nothing.
      if (field.nullable && requiring.splice(0).length > 0) field.default = null
      if (requiring.length === variants.length) return [{ ...field, required: true }]
      if (selector === undefined || having.length === variants.length) return [field]
      return [{ ...field, variant: { key: selector, values: namesOf(having), requiredIn: namesOf(requiring) } }]
    })
  }

  return (body: Content | undefined) => {
    const schema = body?.content?.['application/json']?.schema
    return schema ? fieldsOf(notNull(alternativesOf(schema))) : []
  }
}

export const requestFields = (document: ApiDocument, operation: Operation | undefined): Field[] =>
  reader(document, true)(operation?.requestBody)

export const responseFields = (document: ApiDocument, operation: Operation | undefined): Field[] =>
  reader(document, false)(operation?.responses[200])

import { type Content, type Document, JSON_TYPE, type Operation, SCHEMAS, type Schema } from './model.ts'

const BASE = '/api/v1'

const literal = (value: unknown) =>
  typeof value === 'string' && !/['\\]/.test(value) ? `'${value}'` : JSON.stringify(value)
const keyOf = (name: string) => (/^[A-Za-z_]\w*$/.test(name) ? name : literal(name))
const comment = (text: string | undefined) => (text === undefined ? [] : [`/** ${text.replaceAll('*/', '*\\/')} */`])
const block = (lines: string[]) => `{\n${lines.join('\n').replace(/^/gm, '  ')}\n}`

function objectType({ properties, required = [], propertyNames, additionalProperties }: Schema): string {
  if (properties === undefined) {
    const values = typeof additionalProperties === 'object' ? typeOf(additionalProperties) : 'unknown'
    const record = `Record<${propertyNames ? typeOf(propertyNames) : 'string'}, ${values}>`
    const hasFixedKeys = propertyNames?.enum !== undefined || propertyNames?.$ref !== undefined
    return hasFixedKeys && required.length === 0 ? `Partial<${record}>` : record
  }
  const members = Object.entries(properties).flatMap(([name, schema]) => [
    ...comment(schema.description),
    // JSON drops a property that is undefined.
    required.includes(name) ? `${keyOf(name)}: ${typeOf(schema)}` : `${keyOf(name)}?: ${typeOf(schema)} | undefined`,
  ])
  return members.length === 0 ? 'Record<string, never>' : block(members)
}

/** The TypeScript type of the values of a schema. */
export function typeOf(schema: Schema): string {
  if (schema.$ref !== undefined) return schema.$ref.slice(SCHEMAS.length)
  if ('const' in schema) return literal(schema.const)
  if (schema.enum !== undefined) return schema.enum.map(literal).join(' | ')
  const union = schema.anyOf ?? schema.oneOf
  if (union !== undefined) return union.map(typeOf).join(' | ')
  if (schema.allOf !== undefined) return schema.allOf.map(each => `(${typeOf(each)})`).join(' & ')
  if (Array.isArray(schema.type)) return schema.type.map(type => typeOf({ ...schema, type })).join(' | ')
  if (schema.prefixItems !== undefined) return `[${schema.prefixItems.map(typeOf).join(', ')}]`
  if (schema.type === 'object') return objectType(schema)
  if (schema.type === 'array') {
    const item = typeOf(schema.items ?? {})
    return /^\w+$/.test(item) ? `${item}[]` : `Array<${item}>`
  }
  return schema.type === 'integer' ? 'number' : (schema.type ?? 'unknown')
}

const bodyType = (content: Content) => (content[JSON_TYPE] ? typeOf(content[JSON_TYPE].schema) : 'Blob')

/** The client writes a boolean into a query as `true` or `false`. */
const asParameter = (schema: Schema): Schema => (schema.enum?.join() === 'true,false' ? { type: 'boolean' } : schema)

function operationType({ parameters = [], requestBody, responses }: Operation): string {
  const group = (name: string, place: string) => {
    const members = parameters.filter(each => each.in === place)
    const required = members.filter(each => each.required).map(each => each.name)
    const properties = Object.fromEntries(members.map(each => [each.name, asParameter(each.schema)]))
    return members.length === 0
      ? []
      : [`${name}${required.length > 0 ? '' : '?'}: ${objectType({ properties, required })}`]
  }
  const header = (name: string, option: string) =>
    parameters.filter(each => each.name === name).map(each => `${option}${each.required ? '' : '?'}: string`)
  const request = [
    ...group('params', 'path'),
    ...group('query', 'query'),
    ...(requestBody ? [`body${requestBody.required ? '' : '?'}: ${bodyType(requestBody.content)}`] : []),
    ...header('If-Match', 'ifMatch'),
    ...header('Idempotency-Key', 'idempotencyKey'),
  ]
  const results = Object.entries(responses).flatMap(([status, result]) => (Number(status) < 400 ? [result] : []))
  const types = new Set(results.map(({ content }) => (content ? bodyType(content) : 'undefined')))
  return block([
    `request: ${request.length === 0 ? 'unknown' : block(request)}`,
    `response: ${[...types].join(' | ')}`,
    ...(results.some(({ headers }) => headers?.ETag) ? ['etag: true'] : []),
  ])
}

/** The types of the UI: one for each schema, and `Operations`, against which its client checks every request. */
export function typesOf({ paths, components }: Document): string {
  const schemas = Object.entries(components.schemas).map(([name, schema]) =>
    [...comment(schema.description), `export type ${name} = ${typeOf(schema)}`].join('\n'),
  )
  const methods = ['get', 'post', 'put', 'patch', 'delete'].map(method => {
    const operations = Object.entries(paths).flatMap(([path, { [method]: operation }]) =>
      operation && path.startsWith(`${BASE}/`) ? [`'${path.slice(BASE.length)}': ${operationType(operation)}`] : [],
    )
    return `${method.toUpperCase()}: ${block(operations)}`
  })
  return `${[
    '// Generated from mgmt/openapi.json by `npm run openapi`. Do not edit.',
    ...schemas,
    `/** By method, and by path below \`${BASE}\`. */\nexport interface Operations ${block(methods)}`,
  ].join('\n\n')}\n`
}

import { readFileSync } from 'node:fs'
import type { ApiRequest } from '../../../../automation/commands/snippets.ts'

/* The OpenAPI document as a stand-in for the service: a sample of each schema, and the defaults of each operation. */

export type Schema = {
  $ref?: string
  type?: string | string[]
  format?: string
  const?: unknown
  default?: unknown
  description?: string
  enum?: unknown[]
  anyOf?: Schema[]
  oneOf?: Schema[]
  properties?: Record<string, Schema>
  required?: string[]
  items?: Schema
  minimum?: number
}
type Body = { content?: Record<string, { schema?: Schema }> }
type Operation = {
  operationId: string
  parameters?: { in: string; name: string; required?: boolean; schema: Schema }[]
  requestBody?: Body
  responses: Record<string, Body>
}

const document: { paths: Record<string, Record<string, Operation>>; components: { schemas: Record<string, Schema> } } =
  JSON.parse(readFileSync(new URL('../../../../mgmt/openapi.json', import.meta.url), 'utf8'))

export const schemaNamed = (name: string): Schema | undefined => document.components.schemas[name]
const jsonOf = (body: Body | undefined) => body?.content?.['application/json']?.schema

function resolved({ $ref, ...own }: Schema): Schema {
  return $ref === undefined ? own : { ...resolved(schemaNamed($ref.replace(/.*\//, '')) ?? {}), ...own }
}

export const SAMPLE_ID = '11111111-1111-4111-8111-111111111111'
export const SAMPLE_TEXT = 'sample'
const SAMPLE_DAY = '2027-01-01'

/** The required fields with their plainest values, one item in each list, and two hosts in a cluster. `set` has the values for some field names. */
export function sampleOf(given: Schema, set: Record<string, unknown>, name = ''): unknown {
  const schema = resolved(given)
  const [type] = [schema.type].flat()
  const choices = schema.anyOf ?? schema.oneOf
  const values = schema.enum ?? ('const' in schema ? [schema.const] : undefined)
  const wanted = set[name]
  const types = [schema, ...(choices ?? [])].flatMap(each => each.type)
  if (
    wanted !== undefined &&
    (values?.includes(wanted) ?? types.includes(Array.isArray(wanted) ? 'array' : typeof wanted))
  )
    return wanted
  if (types.includes('null')) return null
  if (choices?.[0]) return sampleOf(choices[0], set, name)
  if (values) return values[0]
  if (type === 'array') return Array(name === 'members' ? 2 : 1).fill(sampleOf(schema.items ?? {}, set))
  if (type === 'boolean') return false
  if (type === 'number' || type === 'integer') return Math.max(schema.minimum ?? 1, 1)
  if (type === 'string')
    return schema.format === 'uuid'
      ? SAMPLE_ID
      : schema.format === 'date-time'
        ? `${SAMPLE_DAY}T00:00:00Z`
        : SAMPLE_TEXT
  const fields = Object.entries(schema.properties ?? {}).filter(([key]) => schema.required?.includes(key) || key in set)
  return Object.fromEntries(fields.map(([key, field]) => [key, sampleOf(field, set, key)]))
}

const OPERATIONS = Object.entries(document.paths)
  .flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({
      ...operation,
      method: method.toUpperCase(),
      path,
      pattern: new RegExp(`^${path.replace(/\{\w+\}/g, '[^/]*')}(\\?|$)`),
    })),
  )
  // A literal part of a path comes before a parameter.
  .sort((a, b) => a.path.split('{').length - b.path.split('{').length)

function operationOf({ method, path }: ApiRequest) {
  const operation = OPERATIONS.find(each => each.method === method && each.pattern.test(path))
  if (operation === undefined) throw new Error(`The API has no operation ${method} ${path}`)
  return operation
}

export const sampleResponse = (request: ApiRequest, set: Record<string, unknown>): unknown =>
  sampleOf(jsonOf(operationOf(request).responses[200]) ?? {}, set)

const isEmpty = (value: unknown) => [undefined, null, '', 0, false, 'false'].includes(value as null)
/** An ID or a text that the dialog has copied from a resource. */
const isSample = (value: unknown) => [SAMPLE_ID, SAMPLE_TEXT, SAMPLE_DAY].some(text => String(value).includes(text))

/** `fallback` is the default that an enclosing object gives this field. */
function differences(given: Schema, sent: unknown, path: string, isRequired: boolean, fallback?: unknown): string[] {
  const schema = resolved(given)
  const standard = fallback ?? schema.default
  const choices = (schema.anyOf ?? schema.oneOf)?.map(resolved) ?? [schema]
  if (sent === undefined || (standard !== undefined && JSON.stringify(sent) === JSON.stringify(standard))) return []
  if (Array.isArray(sent) && standard === undefined) {
    const items = choices.find(each => each.items)?.items ?? {}
    return sent.flatMap(item => differences(items, item, `${path}[]`, isRequired || typeof item === 'object'))
  }
  if (typeof sent === 'object' && sent !== null && !Array.isArray(sent)) {
    const fields = Object.entries(sent)
    const fits = ({ properties }: Schema) =>
      properties && fields.every(([key, value]) => [value, undefined].includes(properties[key]?.const))
    const { properties = {}, required = [] } = choices.find(fits) ?? {}
    return fields.flatMap(([key, value]) => {
      const inherited = (standard as Record<string, unknown> | null | undefined)?.[key]
      return differences(properties[key] ?? {}, value, path ? `${path}.${key}` : key, required.includes(key), inherited)
    })
  }
  // Only the browser knows the user's time zone.
  if (isSample(sent) || path.endsWith('timeZone')) return []
  if (standard !== undefined)
    return Array.isArray(sent) && sent.some(item => typeof item === 'object') && String(standard) === ''
      ? sent.flatMap(item => differences(schema.items ?? {}, item, `${path}[]`, true))
      : [`${path} ${JSON.stringify(sent)}, by default ${JSON.stringify(standard)}`]
  if (schema.description?.includes(`${sent} when absent`)) return []
  // The service decides about such a flag, so even `false` may differ from leaving it out.
  const isDecided = typeof sent === 'boolean' && /by default|when absent/i.test(schema.description ?? '')
  return isRequired || (isEmpty(sent) && !isDecided) ? [] : [`${path} ${JSON.stringify(sent)}, without a default`]
}

/** The values in a request that a client does not get by leaving them out. */
export function differencesFromDefaults(request: ApiRequest): string[] {
  const { operationId, parameters = [], requestBody } = operationOf(request)
  const query = new URLSearchParams(request.path.split('?')[1])
  return [
    ...parameters
      .filter(each => each.in === 'query')
      .flatMap(({ name, schema, required = false }) => {
        const text = query.get(name) ?? undefined
        return differences(schema, typeof schema.default === 'number' ? text && Number(text) : text, name, required)
      }),
    ...differences(jsonOf(requestBody) ?? {}, request.body, '', true),
  ].map(difference => `${operationId} ${difference}`)
}

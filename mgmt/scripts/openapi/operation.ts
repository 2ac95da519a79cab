import { STATUS_CODES } from 'node:http'
import { z } from 'zod'
import { collectionOfParameter } from '../../src/core/api/references.ts'
import { LossKind } from '../../src/core/loss/loss.schema.ts'
import type { Route } from '../../src/testing/route-table.ts'
import { acceptingNames, referenceOf } from './annotations.ts'
import type { Components } from './components.ts'
import { errorsOf } from './errors.ts'
import { headerReferences, headersOf } from './headers.ts'
import { type Content, JSON_TYPE, mapValues, type Operation, type Parameter, type Response } from './model.ts'

const capitalised = (word: string) => word.charAt(0).toUpperCase() + word.slice(1)

/** A hook gives it to every operation that changes something (`core/loss/hook.ts`). */
const ACCEPT_LOSS: Parameter = {
  name: 'acceptLoss',
  in: 'query',
  required: false,
  description: `what it may take away: the ticket of a refusal, or any of ${LossKind.options.join(',')}`,
  schema: { type: 'string' },
}

/** Bodies that are not JSON. */
const rawContent = (types: readonly string[]): Content =>
  Object.fromEntries(
    types.map(type => [type, { schema: { type: 'string', ...(!type.startsWith('text/') && { format: 'binary' }) } }]),
  )

function parametersOf({ url, options: { schema = {} } }: Route, components: Components): Parameter[] {
  const places = [
    ['path', schema.params],
    ['query', schema.querystring],
    ['header', schema.headers],
  ] as const
  // `/api/v1/vms/:id` refers to `vms`.
  const collection = /^\/api\/v1\/([^/]+)\/:id\b/.exec(url)?.[1]
  return places.flatMap(([place, object]) => {
    if (!(object instanceof z.ZodType)) return []
    const { properties = {}, required = [] } = components.parameters(object)
    return Object.entries(properties).map(([name, { description, ...value }]) => ({
      name: place === 'header' ? name.replace(/\w+/g, word => (word === 'id' ? 'ID' : capitalised(word))) : name,
      in: place,
      required: place === 'path' || required.includes(name),
      ...(description !== undefined && { description }),
      schema: {
        ...(place === 'path' && name === 'id' ? { 'x-reference': collection } : referenceOf(name)),
        ...(collectionOfParameter(url, name) === undefined ? value : acceptingNames(value)),
      },
    }))
  })
}

function requestBodyOf({ options: { schema = {} } }: Route, components: Components, name: string) {
  const { consumes = [JSON_TYPE] } = schema
  if (!consumes.includes(JSON_TYPE)) return { required: true, content: rawContent(consumes) }
  if (!(schema.body instanceof z.ZodType)) return undefined
  const body = { schema: components.body(schema.body, 'input', `${name}Request`) }
  return {
    // fastify validates a missing body as null.
    required: !schema.body.safeParse(null).success,
    content: Object.fromEntries(consumes.map(type => [type, body])),
  }
}

/** The responses that the route states, without their headers. */
function resultsOf({ options }: Route, components: Components, name: string): Record<string, Response> {
  const { produces, eventData, response = {} } = options.schema ?? {}
  if (options.websocket) return { 101: { description: 'The connection continues as a WebSocket' } }
  if (produces !== undefined) {
    const items = eventData && { 'x-itemSchema': components.body(eventData, 'output', `${name}Event`) }
    return { 200: { description: 'OK', content: mapValues(rawContent(produces), each => ({ ...each, ...items })) } }
  }
  return mapValues(response as Record<string, z.ZodType>, (body, status) => ({
    description: STATUS_CODES[status] ?? status,
    ...(!['204', '303'].includes(status) && {
      content: { [JSON_TYPE]: { schema: components.body(body, 'output', `${name}Response`) } },
    }),
  }))
}

/** Describes an operation by its declaration. */
export function operationOf(route: Route, components: Components): Operation {
  const { schema: { operationId, summary, description, tags } = {}, config, websocket } = route.options
  if (operationId === undefined) throw new Error(`${route.name} has no operationId`)
  const name = capitalised(operationId)
  const headers = headersOf(route)
  const parameters = [
    ...parametersOf(route, components),
    ...(route.method === 'GET' ? [] : [ACCEPT_LOSS]),
    ...headers.request,
  ]
  const takes = (parameter: string) => parameters.some(each => each.name === parameter)
  const requestBody = requestBodyOf(route, components, name)
  const isPublic = config?.permission === 'public'

  const results = mapValues(resultsOf(route, components, name), result => ({
    ...result,
    ...headerReferences(headers.response),
  }))
  const ranges = takes('Range') && {
    206: { ...results[200], description: 'The requested range' },
    416: { description: 'The range is outside the file', ...headerReferences(['Content-Range']) },
  }
  const errors = errorsOf({
    isPublic,
    changes: route.method !== 'GET',
    hasInput: parameters.length > 0 || requestBody !== undefined,
    hasBody: requestBody !== undefined,
    namesResource: route.url.includes(':') || takes('hostId'),
    takesIfMatch: takes('If-Match'),
    needsIfMatch: parameters.some(({ name, required }) => name === 'If-Match' && required),
  })
  return {
    operationId,
    summary,
    description,
    tags,
    ...(isPublic && { security: [] }),
    'x-permission': config?.permission,
    ...(websocket && { 'x-websocket': true }),
    ...(parameters.length > 0 && { parameters }),
    ...(requestBody && { requestBody }),
    responses: { ...errors, ...results, ...ranges },
  }
}

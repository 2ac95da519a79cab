import { alternatives, type Body, type OpenApi, type Operation, type Schema, valuesOf } from '../lib/openapi.ts'

type Direction = 'request' | 'response'

const UPPER_LIMITS = ['maximum', 'maxLength', 'maxItems'] as const
const LOWER_LIMITS = ['minimum', 'minLength', 'minItems'] as const
/** Ends the descent into schemas that refer to themselves. */
const MAX_DEPTH = 12

const typesOf = ({ type = [] }: Schema) => [type].flat()

/** Whether every value of the types of `inner` is one of the types of `outer`. */
function typesFit(inner: Schema, outer: Schema): boolean {
  const allowed = typesOf(outer)
  const fits = (type: string) => allowed.includes(type) || (type === 'integer' && allowed.includes('number'))
  return allowed.length === 0 || typesOf(inner).every(fits)
}

/** What a request could contain before, and cannot now. */
function narrowed(then: Schema, now: Schema, at: string): string[] {
  const [valuesThen, valuesNow] = [valuesOf(then), valuesOf(now)]
  const gone = valuesNow === undefined ? [] : (valuesThen ?? ['any']).filter(value => !valuesNow.includes(value))
  // A pattern may have implied the lengths that are stated now.
  const limits = [
    ...UPPER_LIMITS.filter(key => (now[key] ?? Infinity) < (then[key] ?? Infinity)),
    ...LOWER_LIMITS.filter(key => (now[key] ?? -Infinity) > (then[key] ?? -Infinity)),
  ].filter(key => then[key] !== undefined || then.pattern === undefined)
  return [
    ...gone.map(value => `${at}: value ${String(value)} is gone`),
    ...limits.map(key => `${at}: ${key} was ${then[key] ?? 'not set'} and is ${now[key]}`),
    ...(now.required ?? []).filter(key => !then.required?.includes(key)).map(key => `${at}.${key}: now required`),
  ]
}

/** What a response always contained before, and may lack now. */
const weakened = (then: Schema, now: Schema, at: string): string[] =>
  (then.required ?? [])
    .filter(key => now.properties?.[key] !== undefined && !now.required?.includes(key))
    .map(key => `${at}.${key}: no longer always present`)

/**
 * Lists what a client of the API `released` could do and a client of `current` cannot. Responses may gain fields,
 * values and alternatives. Patterns and formats are not compared.
 */
export function apiBreaks(released: OpenApi, current: OpenApi): string[] {
  function compareOne(then: Schema, now: Schema, at: string, direction: Direction, depth: number): string[] {
    const fits = direction === 'request' ? typesFit(then, now) : typesFit(now, then)
    if (!fits) return [`${at}: type was ${typesOf(then).join(' or ')} and is ${typesOf(now).join(' or ')}`]
    const inner = (a: Schema | boolean | undefined, b: Schema | boolean | undefined, where: string) =>
      typeof a === 'object' && typeof b === 'object' ? compare(a, b, where, direction, depth + 1) : []
    return [
      ...(direction === 'request' ? narrowed : weakened)(then, now, at),
      ...Object.entries(then.properties ?? {}).flatMap(([key, schema]) =>
        now.properties?.[key] === undefined
          ? [`${at}.${key}: gone`]
          : inner(schema, now.properties[key], `${at}.${key}`),
      ),
      ...inner(then.items, now.items, `${at}[]`),
      ...inner(then.additionalProperties, now.additionalProperties, `${at}.*`),
    ]
  }

  function compare(then: Schema, now: Schema, at: string, direction: Direction, depth = 0): string[] {
    if (depth > MAX_DEPTH) return []
    const [before, after] = [alternatives(released, then), alternatives(current, now)]
    const hasNull = (schemas: Schema[]) => schemas.some(schema => typesOf(schema).includes('null'))
    if (direction === 'response' && hasNull(after) && !hasNull(before)) return [`${at}: may now be null`]
    // Each former alternative is compared with the current one that is most like it. A response need not be null.
    return before
      .filter(one => direction === 'request' || one.type !== 'null')
      .flatMap(one => {
        const candidates = after.map(other => compareOne(one, other, at, direction, depth))
        return candidates.toSorted((a, b) => a.length - b.length)[0] ?? []
      })
  }

  const compareBodies = (then: Body | undefined, now: Body | undefined, at: string, direction: Direction) =>
    Object.entries(then?.content ?? {}).flatMap(([type, { schema = {} }]) => {
      const content = now?.content?.[type]
      const where = `${at} ${direction}`
      return content === undefined
        ? [`${where}: ${type} is gone`]
        : compare(schema, content.schema ?? {}, where, direction)
    })

  function compareOperations(then: Operation, now: Operation, at: string): string[] {
    const parametersOf = ({ parameters = [] }: Operation) =>
      new Map(
        parameters
          .filter(each => each.in !== 'path')
          .map(each => [`${at} ${each.in} ${each.in === 'header' ? each.name.toLowerCase() : each.name}`, each]),
      )
    const [before, after] = [parametersOf(then), parametersOf(now)]
    const needsBody = now.requestBody?.required === true && then.requestBody?.required !== true
    const isRenamed = then.operationId !== undefined && now.operationId !== then.operationId
    return [
      ...(isRenamed ? [`${at}: operationId was ${then.operationId} and is ${now.operationId}`] : []),
      ...[...before].flatMap(([where, { schema = {} }]) =>
        after.has(where) ? compare(schema, after.get(where)?.schema ?? {}, where, 'request') : [`${where}: gone`],
      ),
      ...[...after]
        .filter(([where, { required }]) => required && !before.get(where)?.required)
        .map(([where]) => `${where}: now required`),
      ...(needsBody ? [`${at} request: now required`] : []),
      ...compareBodies(then.requestBody, now.requestBody, at, 'request'),
      ...Object.entries(then.responses)
        .filter(([status]) => status.startsWith('2'))
        .flatMap(([status, body]) =>
          status in now.responses
            ? compareBodies(body, now.responses[status], at, 'response')
            : [`${at}: status ${status} is gone`],
        ),
    ]
  }

  const operations = operationsOf(current)
  return [
    ...[...operationsOf(released)].flatMap(([at, then]) => {
      const now = operations.get(at)
      return now === undefined ? [`${at}: gone`] : compareOperations(then, now, at)
    }),
    // Generated clients name their types after them.
    ...Object.keys(released.components?.schemas ?? {})
      .filter(name => current.components?.schemas?.[name] === undefined)
      .map(name => `schema ${name}: gone`),
  ]
}

/** By method and path. A client does not see the names of path parameters, and a final slash makes no difference. */
export const operationsOf = ({ paths }: OpenApi): Map<string, Operation> =>
  new Map(
    Object.entries(paths).flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, operation]) => [
        `${method.toUpperCase()} ${path.replace(/\{\w+\}/g, '{}').replace(/\/$/, '')}`,
        operation,
      ]),
    ),
  )

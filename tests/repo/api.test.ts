import { describe, expect, it } from 'vitest'
import type { OpenApi, Operation, Schema } from '../lib/openapi.ts'
import { PREVIOUS, releasedFile } from '../lib/releases.ts'
import { apiBreaks } from './api-breaks.ts'
import { textOf } from './files.ts'
import { INTENDED_BREAKS } from './intended-breaks.ts'

// openapi.test.ts keeps the document equal to what the routes declare.
const current = (): OpenApi => JSON.parse(textOf('mgmt/openapi.json'))
const released: OpenApi = JSON.parse(releasedFile(PREVIOUS, 'mgmt/openapi.json'))

it('the API offers what the previous release did, except for the intended breaks', () => {
  expect(Object.keys(released.paths).length).toBeGreaterThan(50)
  expect(apiBreaks(released, current()).toSorted()).toEqual(INTENDED_BREAKS.toSorted())
})

it('the comparison sees a break in a schema that is reached through references', () => {
  const broken = current()
  delete broken.components?.schemas?.VmState?.properties?.power
  broken.components?.schemas?.NewNic?.required?.push('colour')
  expect(apiBreaks(released, broken)).toEqual(
    expect.arrayContaining([
      'GET /api/v1/vms response.items[].state.power: gone',
      'POST /api/v1/vms request.nics[].colour: now required',
    ]),
  )
})

describe('the comparison of two APIs', () => {
  const apiWith = (operation: Partial<Operation>): OpenApi => ({
    paths: { '/vms': { post: { responses: {}, ...operation } } },
    components: { schemas: { Text: { type: 'string' } } },
  })
  const json = (schema: Schema) => ({ content: { 'application/json': { schema } } })
  const accepts = (schema: Schema) => apiWith({ requestBody: json(schema) })
  const returns = (schema: Schema) => apiWith({ responses: { 200: json(schema) } })
  const text: Schema = { type: 'string' }
  const nullable: Schema = { anyOf: [text, { type: 'null' }] }
  const optional: Schema = { type: 'object', properties: { name: text } }
  const required: Schema = { ...optional, required: ['name'] }
  const ifMatch = { in: 'header', name: 'If-Match', required: true }
  const query = { in: 'query', name: 'tag', schema: text }

  it.each<[string, OpenApi, OpenApi]>([
    [': gone', apiWith({}), { ...apiWith({}), paths: {} }],
    [': operationId was a and is b', apiWith({ operationId: 'a' }), apiWith({ operationId: 'b' })],
    [' header if-match: now required', apiWith({}), apiWith({ parameters: [ifMatch] })],
    [': status 200 is gone', returns(text), apiWith({})],
    [' query tag: gone', apiWith({ parameters: [query] }), apiWith({})],
    [' query tag: now required', apiWith({}), apiWith({ parameters: [{ ...query, required: true }] })],
    [' request: now required', apiWith({}), apiWith({ requestBody: { required: true } })],
    [' request.name: now required', accepts(optional), accepts(required)],
    [' request: value b is gone', accepts({ enum: ['a', 'b'] }), accepts({ const: 'a' })],
    [' request: maxLength was not set and is 8', accepts(text), accepts({ ...text, maxLength: 8 })],
    [' request: minimum was 1 and is 2', accepts({ minimum: 1 }), accepts({ minimum: 2 })],
    [' request: type was null and is string', accepts(nullable), accepts(text)],
    [' response[].name: gone', returns({ items: optional }), returns({ items: { type: 'object' } })],
    [' response.name: no longer always present', returns(required), returns(optional)],
    [' response: may now be null', returns(text), returns(nullable)],
    [' response: type was integer and is number', returns({ type: 'integer' }), returns({ type: 'number' })],
  ])('finds POST /vms%s', (found, then, now) => {
    expect(apiBreaks(then, now)).toEqual([`POST /vms${found}`])
  })

  it('finds a schema that has lost its name', () => {
    expect(apiBreaks(apiWith({}), { paths: apiWith({}).paths })).toEqual(['schema Text: gone'])
  })

  it('allows what only adds', () => {
    expect(apiBreaks(accepts(required), accepts(optional))).toEqual([])
    expect(apiBreaks(accepts(text), accepts(nullable))).toEqual([])
    expect(apiBreaks(accepts(text), accepts({ $ref: '#/components/schemas/Text' }))).toEqual([])
    expect(apiBreaks(accepts({ ...text, pattern: '^.{1,8}$' }), accepts({ ...text, maxLength: 99 }))).toEqual([])
    expect(apiBreaks(returns(optional), returns(required))).toEqual([])
    expect(apiBreaks(returns(nullable), returns(text))).toEqual([])
    expect(apiBreaks(returns({ enum: ['a'] }), returns({ enum: ['a', 'b'] }))).toEqual([])
  })
})

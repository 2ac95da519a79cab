import { afterAll, beforeAll, expect, it } from 'vitest'
import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { adminOnly, type Field, fieldOf, open, refersTo } from '../../core/api/field-marks.ts'
import { collectionOfField } from '../../core/api/references.ts'
import { allCollections } from '../../core/kinds/registry.ts'
import { appWithRoutes } from '../../testing/route-table.ts'
import { fieldsSetBy, hasMarksInside, needsAdministrator, PARTS, referencesIn } from './fields.rules.ts'

function problemsIn({ shapes }: Field, path: string): string[] {
  const collections = new Set([...allCollections().map(({ name }) => name), ...PARTS])
  return shapes
    .flatMap(({ fields }) => [...fields])
    .flatMap(([name, field]) => {
      const { mark, isId } = field
      const place = `${path}.${name}`
      if (mark === undefined) return `${place} has no mark: see core/api/field-marks.ts`
      if (!hasMarksInside(field)) return []
      if (mark.refersTo === undefined)
        return isId ? `${place} does not say what it refers to` : problemsIn(field, place)
      const isKnown = collections.has(mark.refersTo) && mark.refersTo === (collectionOfField(name) ?? mark.refersTo)
      return isKnown ? [] : `${place} does not refer to ${mark.refersTo}`
    })
}

let app: Awaited<ReturnType<typeof appWithRoutes>>
beforeAll(async () => {
  app = await appWithRoutes()
})
afterAll(() => app.close())

it('every field of an operation that members can call has a mark', () => {
  const schemas = app.routes.flatMap(({ options }) => (options.config?.members && options.schema) || [])
  expect(schemas.length).toBeGreaterThan(90)
  const problems = schemas.flatMap(({ operationId, body, querystring }) =>
    Object.entries({ body, query: querystring }).flatMap(([place, schema]) =>
      schema instanceof z.ZodType ? problemsIn(fieldOf(schema), `${operationId}: ${place}`) : [],
    ),
  )
  expect(problems).toEqual([])
})

const Example = z.strictObject({
  name: open(z.string()).optional(),
  forgotten: z.boolean().optional(),
  owner: open(Id).optional(),
  priority: adminOnly(z.enum(['normal', 'high']), { unset: 'normal' }).nullish(),
  ports: open(z.array(z.strictObject({ label: open(z.string()), speed: z.number().optional() }))).optional(),
  targets: refersTo('networks', z.record(z.string(), Id)).optional(),
  loose: open(z.union([z.string(), z.strictObject({ inner: open(z.string()) })])).optional(),
  anything: open(z.unknown()).optional(),
  source: open(
    z.discriminatedUnion('type', [
      z.strictObject({ type: open(z.literal('image')), from: refersTo('images', Id) }),
      z.strictObject({ type: open(z.literal('device')), from: adminOnly(z.string()) }),
    ]),
  ).optional(),
})
const refused = (body: object, current?: object) =>
  fieldsSetBy(Example, body, current)
    .filter(needsAdministrator)
    .map(({ name }) => name)

it('the test finds the fields that lack a mark', () => {
  expect(problemsIn(fieldOf(Example), 'body').map(text => text.split(' ')[0])).toEqual([
    'body.forgotten',
    'body.owner',
    'body.ports.speed',
    'body.loose.inner',
  ])
})

it('a field without a mark is refused at any depth, whatever its value', () => {
  expect(refused({ name: 'a', ports: [{ label: 'a' }] })).toEqual([])
  expect(refused({ forgotten: false }, { forgotten: false })).toEqual(['forgotten'])
  expect(refused({ ports: [{ label: 'a' }, { label: 'b', speed: 1 }] })).toEqual(['speed'])
  expect(refused({ loose: { inner: 'a' } })).toEqual(['inner'])
  expect(refused({ anything: [{ hostId: 'a' }] })).toEqual(['hostId'])
})

it('a field for administrators may only be repeated', () => {
  expect(refused({ priority: 'high' }, { priority: 'high' })).toEqual([])
  expect(refused({ priority: 'normal' }, {})).toEqual([])
  expect(refused({ priority: 'high' }, {})).toEqual(['priority'])
  expect(refused({ priority: null }, { priority: 'high' })).toEqual(['priority'])
  expect(refused({ source: { type: 'device', from: '/dev/sda' } })).toEqual(['from'])
  expect(refused({ source: { type: 'device' } }, { source: { type: 'device', from: '/dev/sda' } })).toEqual(['from'])
})

it('references are found by their marks, not by their names', () => {
  const body = { targets: { LAN: 'one' }, source: { type: 'image', from: 'two' }, name: 'three' }
  expect(referencesIn(fieldsSetBy(Example, body))).toEqual([
    { field: 'targets', collection: 'networks', id: 'one' },
    { field: 'from', collection: 'images', id: 'two' },
  ])
  expect(refused(body)).toEqual([])
})

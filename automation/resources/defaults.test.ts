import { expect, it } from 'vitest'
import document from '../../mgmt/openapi.json' with { type: 'json' }
import { PREVIOUS, releasedFile } from '../../tests/lib/releases.ts'
import { resourcesOf } from './derive.ts'
import type { Field } from './model.ts'

const withPaths = (fields: Field[], prefix: string): [string, Field][] =>
  fields.flatMap(field => [[prefix + field.key, field], ...withPaths(field.fields ?? [], `${prefix}${field.key}.`)])

const fieldsOf = (api: object) =>
  new Map(resourcesOf(api).flatMap(({ name, settings }) => withPaths(settings, `${name} `)))

it('every default that differs from the previous release is marked, so that an update plans no change', () => {
  const released = fieldsOf(JSON.parse(releasedFile(PREVIOUS, 'mgmt/openapi.json')))
  const unmarked = [...fieldsOf(document)].filter(([path, field]) => {
    const isSame = JSON.stringify(field.default) === JSON.stringify(released.get(path)?.default)
    return released.has(path) && field.default !== undefined && !isSame && !field.defaultHasChanged
  })
  expect(unmarked.map(([path]) => path)).toEqual([])
})

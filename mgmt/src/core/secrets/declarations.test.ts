import { expect, it } from 'vitest'
import { z } from 'zod'
import '../../deps.ts'
import { allDeclarations } from '../kinds/registry.ts'

type Schema = z.core.JSONSchema.JSONSchema

function stringsIn(schema: Schema, path: string[] = []): string[] {
  const { type, properties = {}, anyOf = [], oneOf = [], items } = schema
  return [
    ...([type].flat().includes('string') ? [path.join('.')] : []),
    ...[...anyOf, ...oneOf].flatMap(each => stringsIn(each, path)),
    ...Object.entries({ ...properties, ...(items && { '*': items }) }).flatMap(([name, each]) =>
      stringsIn(Object(each), [...path, name]),
    ),
  ]
}

const declarations = allDeclarations().map(({ key, schema, secrets = {} }) => ({
  key,
  strings: stringsIn(z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' })),
  secrets: Object.keys(secrets),
}))

it('every declared secret is a string of its record', () => {
  for (const { key, strings, secrets } of declarations) expect(strings, key).toEqual(expect.arrayContaining(secrets))
})

it('every stored field that is named like a secret is declared as one', () => {
  const isSuspect = (path: string) => /(password|passphrase|secret|token|(?<!public)key)$/i.test(path)
  const undeclared = declarations.flatMap(({ key, strings, secrets }) =>
    strings.filter(path => isSuspect(path) && !secrets.includes(path)).map(path => `${key} ${path}`),
  )
  // A SCSI reservation key or the address of a Ceph client, which the storage shows to all its clients.
  expect(undeclared).toEqual(['pool-registrations/ keys.*.key'])
})

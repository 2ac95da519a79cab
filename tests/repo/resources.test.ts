import { expect, it } from 'vitest'
import { resourcesOf } from '../../automation/resources/derive.ts'
import { examples } from '../../automation/resources/examples.ts'
import { EXCEPTIONS, NO_RESOURCES } from '../../automation/resources/exceptions.ts'
import type { ApiDocument, Schema } from '../../automation/resources/fields.ts'
import type { Field } from '../../automation/resources/model.ts'
import { textOf } from './files.ts'

const document: ApiDocument = JSON.parse(textOf('mgmt/openapi.json'))
const resources = resourcesOf(document)

/** Requests that do something once and describe nothing that lasts. `lqx` and the module `api` send them. */
const ACTIONS =
  /\/actions\/|^\/(session|setup|installation|uploads)|^\/cluster\/(pairing|plans|rolling-restart|timeline)|\/drives$/

/** Writable fields that are no arguments. */
const LEFT_OUT: Record<string, string> = {
  'vm windows': 'a preview, which only the API, the UI and lqx offer',
  'vm cloudImage': 'the resource image downloads one, and disks name it',
  'vm start': 'power',
  'vm disks.imageId': 'an alias of sourceImageId',
  'vm disks.temporary': 'can only be sent back',
  'vm disks.removal': 'can only be sent back',
  'vm customisation.hostName': 'follows from clone',
  'vm customisation.user': 'follows from clone',
  'token password': 'only sessions send it, and both tools use a token',
  'proxy_settings hasPassword': 'can only be sent back',
}

/** Reads the document without the code that it checks. */
function writable(schema: Schema, path = ''): string[] {
  if (schema.readOnly) return []
  if (schema.$ref) return writable(document.components.schemas[schema.$ref.split('/').at(-1) ?? ''] ?? {}, path)
  const inner = schema.anyOf ?? schema.oneOf ?? (schema.items && [schema.items])
  if (inner) return inner.flatMap(each => writable(each, path))
  if (!schema.properties) return schema.type === 'null' ? [] : [path.replace(/^\.(config\.)?/, '')]
  return Object.entries(schema.properties).flatMap(([key, each]) => writable(each, `${path}.${key}`))
}

const leaves = ({ key, fields, type }: Field): string[] =>
  fields?.flatMap(leaves).map(each => `${key}.${each}`) ?? (type === 'json' ? [] : [key])
const shape = (path = '') => path.replace(/\{\w+\}/g, '{}').replace(/\?.*/, '')

function uncovered(path: string, fields: string[]): string[] {
  const device = /^\/vms\/\{id\}\/(disks|nics)/.exec(path)?.[1]
  const resource = resources.find(each =>
    [each.path, each.createPath].map(shape).includes(device ? '/vms' : shape(path)),
  )
  const isNone = path in NO_RESOURCES || `${path}/{id}` in NO_RESOURCES
  if (!resource) return ACTIONS.test(path) || isNone ? [] : fields.map(field => `${path} ${field}`)
  const covered = resource.settings.flatMap(leaves)
  return fields
    .map(field => (device ? `${device}.${field}` : field))
    .flatMap(field => (covered.includes(field) ? [] : `${resource.name} ${field}`))
}

it('every writable field of the API is an argument in Terraform and Ansible, or is left out for a reason', () => {
  const missing = Object.entries(document.paths).flatMap(([path, operations]) => {
    const bodies = Object.values(operations).flatMap(
      each => each.requestBody?.content?.['application/json']?.schema ?? [],
    )
    return uncovered(
      path.replace('/api/v1', ''),
      bodies.flatMap(body => writable(body)),
    )
  })
  const grouped = missing.map(field => field.replace(/^vm windows\..*/, 'vm windows'))
  expect([...new Set(grouped)].sort()).toEqual(Object.keys(LEFT_OUT).sort())
})

it('every resource has an example in automation/resources/examples.ts, and is named in terraform.md', () => {
  const names = resources.map(({ name }) => name)
  expect(Object.keys(examples()).sort()).toEqual(names)
  expect(names.filter(name => !textOf('docs/terraform.md').includes(`\`${name}\``))).toEqual([])
})

it('no argument has a name that one of the tools reserves', () => {
  const reserved = /^(id|state|reset|count|for_each|provider|provisioner|connection|lifecycle|depends_on|api_.*)$/
  expect(resources.flatMap(({ settings }) => settings.filter(({ name }) => reserved.test(name)))).toEqual([])
})

it('every exception is about a path that exists', () => {
  expect(Object.keys({ ...EXCEPTIONS, ...NO_RESOURCES }).filter(path => !document.paths[`/api/v1${path}`])).toEqual([])
})

import { resourcesOf } from '../resources/derive.ts'
import { type Field, isAbsent, isValues, itemsOf, type Resource, type Values, valuesOf } from '../resources/model.ts'
import { attributeName, TYPE_PREFIX } from './attributes.ts'
import { same } from './plan/compare.ts'

export interface SnippetRequest {
  method: string
  /** With or without `/api/v1` and a query. */
  path: string
  body?: unknown
}

const ESCAPES: Record<string, string> = { '\\b': '\\u0008', '\\f': '\\u000c' }

/** HCL has fewer escapes than JSON, and evaluates `${` and `%{`. */
const quoted = (text: string) =>
  JSON.stringify(text)
    .replace(/\\./g, sequence => ESCAPES[sequence] ?? sequence)
    .replace(/[$%]+(?=\{)/g, signs => (signs.length === 1 ? signs + signs : `\${"${signs}"}`))

const block = (lines: string[]) => (lines.length === 0 ? '{}' : `{\n${lines.join('\n').replace(/^/gm, '  ')}\n}`)

/** Secrets become variables, whose names are added to `variables`. */
function expression(field: Field, value: unknown, name: string, variables: Set<string>): string {
  if (field.secret) {
    variables.add(name)
    return `var.${name}`
  }
  if (Array.isArray(value))
    return `[${value.map((item, at) => expression(field, item, `${name}_${at}`, variables)).join(', ')}]`
  if (field.fields && isValues(value)) return objectOf(field.fields, value, name, variables)
  return typeof value === 'string' ? quoted(value) : JSON.stringify(value)
}

function objectOf(fields: Field[], values: Values, prefix: string, variables: Set<string>, isChange = false): string {
  const isShown = (field: Field, value = values[field.key]) => {
    if (field.secret) return Boolean(value)
    if (field.computed || value === undefined) return false
    return isChange || !(isAbsent(value) || (field.default !== undefined && same(field, value, field.default)))
  }
  const shown = fields.filter(field => isShown(field))
  const pairs = shown.map(
    field =>
      [attributeName(field), expression(field, values[field.key], `${prefix}_${field.name}`, variables)] as const,
  )
  const [short, long] = [
    pairs.filter(([, text]) => !text.includes('\n')),
    pairs.filter(([, text]) => text.includes('\n')),
  ]
  const width = Math.max(...short.map(([name]) => name.length))
  return block([
    ...short.map(([name, text]) => `${name.padEnd(width)} = ${text}`),
    ...long.map(pair => pair.join(' = ')),
  ])
}

function parametersIn(template: string | undefined, url: URL): Values | undefined {
  const pattern = template?.replace(/\?.*/, '').replace(/\{(\w+)\}/g, '(?<$1>[^/]+)')
  const match = pattern && new RegExp(`^(?:/api/v1)?${pattern}/?$`).exec(url.pathname)
  if (!match) return undefined
  const parts = Object.entries(match.groups ?? {}).map(([name, text]) => [name, decodeURIComponent(text)])
  return { parent: url.searchParams.get('hostId') ?? 'NAME OF THE HOST', ...Object.fromEntries(parts) }
}

/** A cloud image has to be imported first, and then has the name of its entry in the catalogue. */
const newVm = (body: Values): Values => ({
  ...body,
  power: body.start ? 'running' : 'off',
  ...(Array.isArray(body.disks) && {
    disks: itemsOf(body.disks).map((disk, index) => ({
      sourceImageId: (index === 0 && body.cloudImage) || disk.imageId,
      ...disk,
    })),
  }),
})

export function configuration(resource: Resource, values: Values, isChange: boolean): string {
  const label = String(values.name ?? resource.name)
    .replace(/\W/g, '_')
    .replace(/^(?=\d|$)/, '_')
    .toLowerCase()
  const variables = new Set<string>()
  const body = objectOf(resource.settings, values, label, variables, isChange)
  const secret = block(['type      = string', 'sensitive = true', 'ephemeral = true'])
  const note = isChange ? '# Only the arguments that change: merge them into the existing resource.\n' : ''
  const declarations = [...variables].map(name => `variable "${name}" ${secret}\n\n`).join('')
  return `${declarations}${note}resource "${TYPE_PREFIX}${resource.name}" "${label}" ${body}\n`
}

/** The configuration that does what a request does, or undefined if it is an action. `document` is the OpenAPI document. */
export function terraformSnippet(document: object, { method, path, body }: SnippetRequest): string | undefined {
  const [url, verb, sent] = [new URL(path, 'https://host.invalid'), method.toUpperCase(), valuesOf(body)]
  for (const resource of resourcesOf(document)) {
    const templates = { POST: resource.createPath, [resource.updateMethod ?? '']: resource.path }
    const parameters = parametersIn(templates[verb], url)
    if (parameters === undefined) continue
    const values = { ...sent, ...valuesOf(sent.config), [resource.parent ?? '']: parameters.parent }
    const isNewVm = resource.name === 'vm' && verb === 'POST'
    return configuration(resource, isNewVm ? newVm(values) : values, 'id' in parameters)
  }
  return undefined
}

import { type CommandSpec, matchRequest, nameFieldOf } from './derive.ts'
import { type Field, UNITS } from './fields.ts'
import { BASE } from './openapi.ts'
import { hideSecrets, Secret } from './secrets.ts'
import { isValues, parseValue, setAt, type Values, valueAt } from './values.ts'

export interface ApiRequest {
  method: string
  /** From `/api/v1` on, with the query. */
  path: string
  body?: unknown
}

interface Call {
  spec: CommandSpec
  values: string[]
  path: string
  body: Values | undefined
  secrets: Secret[]
  site: string | undefined
}

/** One word of a POSIX shell. */
export const quote = (text: string) =>
  /^[\w@%+:,./-][\w@%+=:,./-]*$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`

const lines = (parts: string[]) => parts.join(parts.join(' ').length > 80 ? ' \\\n  ' : ' ')

/** A terminal would act on control characters when the command is pasted. */
const escaped = (json: string) => json.replace(/[\x7f-\x9f]/g, char => `\\u00${char.charCodeAt(0).toString(16)}`)

/** JSON, or with secrets a jq program that reads them from the environment. */
function jsonOf(value: unknown, indent = ''): string {
  if (value instanceof Secret) return `(env.${value.variable} // error("Export ${value.variable} first"))`
  if (Array.isArray(value)) return `[${value.map(item => jsonOf(item, indent)).join(', ')}]`
  if (!isValues(value) || Object.keys(value).length === 0) return escaped(JSON.stringify(value))
  const pairs = Object.entries(value).map(([key, item]) => `${indent}  ${jsonOf(key)}: ${jsonOf(item, `${indent}  `)}`)
  return `{\n${pairs.join(',\n')}\n${indent}}`
}

const hasSecret = (value: unknown): boolean =>
  value instanceof Secret || (typeof value === 'object' && value !== null && Object.values(value).some(hasSecret))

const fromJq = (body: unknown, command: string) => `jq --null-input ${quote(jsonOf(body))} | ${command}`

const canonical = (value: unknown) =>
  JSON.stringify(value, (_, item) => (isValues(item) ? Object.fromEntries(Object.entries(item).sort()) : item))

function textOf(field: Field, value: unknown): string {
  if (field.unit && typeof value === 'number') {
    const mib = (value * UNITS[field.unit]) / UNITS.MiB
    if (Number.isInteger(mib)) return mib % 1024 === 0 ? `${mib / 1024}G` : `${mib}M`
  }
  if (!field.fields) return String(value)
  const given = field.fields.filter(({ path }) => valueAt(value, path) !== undefined)
  return given.map(each => `${each.flag}=${textOf(each, valueAt(value, each.path))}`).join(',')
}

function readsBack(field: Field, texts: string[], value: unknown): boolean {
  try {
    return !/\p{Cc}/u.test(texts.join('')) && canonical(parseValue(field, texts)) === canonical(value)
  } catch {
    return false
  }
}

/** Undefined if no option gives exactly this value. */
function optionsFor(field: Field, value: unknown): string[] | undefined {
  if (value instanceof Secret && field.secret) return [`--${field.flag}-file ${value.name}.txt`]
  if (value === null) return [`--unset ${field.flag}`]
  if (field.secret || hasSecret(value)) return undefined
  if (field.type === 'boolean') return [`--${String(value) === 'true' ? '' : 'no-'}${field.flag}`]
  const forms = [[value].flat().map(item => textOf(field, item)), [JSON.stringify(value)]]
  return forms
    .find(texts => texts.length > 0 && readsBack(field, texts, value))
    ?.map(text => `--${field.flag} ${quote(text)}`)
}

/** Takes out of `rest` what options can express. */
function takeOptions({ method, fields }: CommandSpec, rest: Values): string[] {
  return Object.keys(rest).flatMap(key => {
    const given = fields.filter(({ path }) => path[0] === key && valueAt(rest, path) !== undefined)
    // Without --body, lqx would keep the current values of what the request omits.
    const replaces = method === 'PUT' || (method === 'PATCH' && given.some(({ path }) => path.length > 1))
    const rebuilt: Values = {}
    const options = given.flatMap(field => {
      const value = valueAt(rest, field.path)
      const isDefault = method === 'POST' && field.path.length === 1 && canonical(value) === canonical(field.default)
      const own = isDefault ? [] : optionsFor(field, value)
      if (own) setAt(rebuilt, field.path, value)
      return own ?? []
    })
    if (replaces || canonical(rebuilt[key]) !== canonical(rest[key])) return []
    delete rest[key]
    return options
  })
}

function lqxCommand({ spec, values, path, body, site }: Call): string {
  const rest = { ...body }
  const head = spec.words ? [...spec.words, ...values] : ['api', '--method', spec.method, path]
  const parts = site === undefined ? [] : [`--site ${quote(site)}`]
  if (spec.words) {
    if (nameFieldOf(spec) && typeof rest.name === 'string' && /^\w\P{Cc}*$/u.test(rest.name)) {
      head.push(rest.name)
      delete rest.name
    }
    for (const [name, text] of new URLSearchParams(path.split('?')[1])) {
      const field = spec.query.find(each => each.path[0] === name)
      if (field) parts.push(...(optionsFor(field, text) ?? [`--${field.flag} ${quote(text)}`]))
    }
    parts.push(...takeOptions(spec, rest))
  }
  if (Object.keys(rest).length > 0) parts.push(`--body ${hasSecret(rest) ? '-' : quote(jsonOf(rest, '  '))}`)
  const command = lines([`lqx ${head.map(quote).join(' ')}`, ...parts])
  return hasSecret(rest) ? fromJq(rest, command) : command
}

function curlCommand({ spec, path, body, secrets, site }: Call, origin: string): string {
  const url = origin + (site === undefined ? path : path.replace(BASE, `${BASE}/sites/${site}/api`))
  const command = lines([
    `curl --fail-with-body --request ${spec.method} ${quote(url)}`,
    '--header "Authorization: Bearer $LQX_TOKEN"',
    ...(spec.needsEtag ? [`--header 'If-Match: *'`] : []),
    ...(body ? [`--json ${secrets.length > 0 ? '@-' : quote(jsonOf(body, '  '))}`] : []),
  ])
  return secrets.length > 0 ? fromJq(body, command) : command
}

/** Shell commands that send a request, and the request with placeholders for its secrets. */
export function snippetsOf(specs: CommandSpec[], request: ApiRequest, origin: string, site?: string) {
  const match = matchRequest(specs, request.method, request.path)
  if (!match) throw new Error('The host does not describe this request. Reload the page.')
  const copyOf = (value: unknown): Values | undefined =>
    value === undefined ? undefined : JSON.parse(JSON.stringify(value))
  const body = copyOf(request.body)
  const call = { ...match, path: request.path, body, site, secrets: hideSecrets(match.spec.fields, body ?? {}) }
  const redacted = { ...request, body: copyOf(body) }
  return { lqx: lqxCommand(call), curl: curlCommand(call, origin), redacted, hasSecrets: call.secrets.length > 0 }
}

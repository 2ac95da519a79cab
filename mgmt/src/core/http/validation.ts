import { z } from 'zod'
import type { ApiError } from '../api/errors.ts'
import { invalidIssues } from '../api/invalid-field.ts'
import { nameSome } from '../lib/name-some.ts'

type RawIssue = z.core.$ZodRawIssue
type Parsed = { value: unknown; issues: RawIssue[] }

/** More than a form shows. A long list can have an issue for each item. */
const MAX_ISSUES = 20
const NAMED_KEYS = 10
const MAX_KEY_LENGTH = 40
/** In lists with more values than this, the search for mistakes ends at the first. */
const MANY_VALUES = 5000

const shortened = (key: PropertyKey) => String(key).replace(new RegExp(`(?<=^.{${MAX_KEY_LENGTH}}).+`, 'su'), '…')

const TYPES: Record<string, string> = {
  string: 'enter a text',
  number: 'enter a number',
  int: 'enter a whole number',
  boolean: 'specify true or false',
  array: 'specify a list',
}
const FORMATS: Record<string, string> = {
  uuid: 'specify an existing one by its name or ID',
  datetime: 'enter a time such as 2027-01-31T18:00:00Z',
  date: 'enter a date such as 2027-01-31',
  email: 'enter an email address such as ops@example.org',
  url: 'enter a URL such as https://example.org',
  ipv4: 'enter an IPv4 address such as 192.168.10.5',
  ipv6: 'enter an IPv6 address such as 2001:db8::5',
  cidrv4: 'enter an IPv4 address with its prefix length, such as 192.168.10.0/24',
  cidrv6: 'enter an IPv6 address with its prefix length, such as 2001:db8::/64',
}
const REQUIRED = 'enter a value'

function limit(origin: string, bound: string, count: number | bigint): string {
  if (origin === 'string') return `use ${bound} ${count} ${count === 1 ? 'character' : 'characters'}`
  if (origin === 'array') return `specify ${bound} ${count} ${count === 1 ? 'entry' : 'entries'}`
  return `enter ${bound} ${count}`
}

const oneOf = (values: readonly unknown[]) =>
  `use ${values.length > 1 ? 'one of ' : ''}${values.map(value => JSON.stringify(value)).join(', ')}`

function unknownKeys(keys: readonly string[]): string {
  const named = keys.slice(0, NAMED_KEYS).map(key => `"${shortened(key)}"`)
  const all = keys.length > NAMED_KEYS ? [...named, `${keys.length - NAMED_KEYS} more`] : named
  return `remove the unknown ${keys.length === 1 ? 'field' : 'fields'} ${nameSome(all, all.length)}`
}

/** What to do about an issue for which the schema has no message of its own. */
function advice(issue: RawIssue): string {
  switch (issue.code) {
    case 'invalid_type':
      return issue.input === undefined ? REQUIRED : (TYPES[issue.expected] ?? `specify a JSON ${issue.expected}`)
    case 'too_small':
      if (issue.input === '') return REQUIRED
      return limit(issue.origin, issue.exact ? 'exactly' : issue.inclusive ? 'at least' : 'more than', issue.minimum)
    case 'too_big':
      return limit(issue.origin, issue.exact ? 'exactly' : issue.inclusive ? 'at most' : 'less than', issue.maximum)
    case 'not_multiple_of':
      return `enter a multiple of ${issue.divisor}`
    case 'invalid_format':
      return issue.input === '' ? REQUIRED : (FORMATS[issue.format] ?? 'does not have the required format')
    case 'invalid_value':
      return oneOf(issue.values)
    case 'unrecognized_keys':
      return unknownKeys(issue.keys)
    case 'invalid_union': {
      if ('options' in issue && Array.isArray(issue.options)) return oneOf(issue.options)
      const ways = issue.errors.flatMap(([first]) => (first?.path.length === 0 ? first.message : []))
      return [...new Set(ways)].join(', or ') || 'is not valid'
    }
    default:
      return 'is not valid'
  }
}

function hasLongLists(root: unknown): boolean {
  const values = [root]
  for (const value of values) {
    if (typeof value !== 'object' || value === null) continue
    const keys = Array.isArray(value) ? value : Object.keys(value)
    if (values.length + keys.length > MANY_VALUES) return Array.isArray(value)
    values.push(...Object.values(value))
  }
  return false
}

const isFlood = ({ issues }: Parsed) =>
  issues.some(issue => issue.code === 'unrecognized_keys' && issue.keys.length > MANY_VALUES)

/** A request is parsed for its names and again for its route, and each pass over so many keys stalls the service. */
const floods = new WeakMap<object, { schema: z.ZodType; parsed: Parsed }>()

/** Parses a part of a request. Its issues have no messages yet, because wording them all can take longer than parsing. */
export function parseRequest(schema: z.ZodType, input: unknown): Parsed {
  const known = floods.get(input as object)
  if (known?.schema === schema) return known.parsed
  const run = (abortEarly: boolean) =>
    schema._zod.run({ value: input, issues: [] }, { async: false, error: advice, abortEarly }) as z.core.ParsePayload
  const first = run(true)
  const parsed = first.issues.length === 0 || isFlood(first) || hasLongLists(input) ? first : run(false)
  if (isFlood(parsed) && typeof input === 'object' && input !== null) floods.set(input, { schema, parsed })
  return parsed
}

/** The refusal of the first of these issues. */
export function refusalOf(issues: readonly RawIssue[], place = 'body'): ApiError {
  const isOtherBody = (issue: RawIssue) => issue.code === 'unrecognized_keys' && issue.keys.length > NAMED_KEYS
  // So many unknown keys explain the other issues.
  const worded = [...issues.filter(isOtherBody), ...issues.filter(issue => !isOtherBody(issue))]
    .slice(0, MAX_ISSUES)
    .map(issue => z.core.util.finalizeIssue(issue, { error: advice }, z.config()))
  return invalidIssues(worded.map(({ path, message }) => ({ in: place, path: path.map(shortened).join('.'), message })))
}

/** For values that are put together from a request. Throws `invalid_request`. */
export function requireValid<T>(schema: z.ZodType<T>, input: unknown): T {
  const { value, issues } = parseRequest(schema, input)
  if (issues.length > 0) throw refusalOf(issues)
  return value as T
}

import type { FieldChange } from './timeline.schema.ts'

const MAX_CHANGES = 30
/** For all changes of a record: the timeline is limited by count, and shares its disk with the cluster database. */
const MAX_BYTES = 4096
const MAX_TEXT = 200
const MAX_DEPTH = 6

/** A second line of defence: the first is that a value is only recorded if the API returns it. */
const SECRET = /pass(word|phrase)|secret|token|credential|user-?data|(^k|[a-z]K)ey$|^code$/i

type Fields = Record<string, unknown>

export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype

/** Shortened, and without the parts of URLs in which credentials are passed. */
export function recordable(text: string, length = MAX_TEXT): string {
  const plain = text
    .slice(0, 10 * length)
    .replace(/(:\/\/)[^\s/]*@/g, '$1')
    .replace(/(:\/\/[^\s?]*)\?\S*/g, '$1?…')
  return (plain.length > length ? `${plain.slice(0, length)}…` : plain).toWellFormed()
}

/** The settings of a resource or a request, without the wrapper that only some have. */
export function settingsOf(value: unknown): Fields {
  if (!isFields(value)) return {}
  const { config, settings, state: _, ...rest } = value
  return { ...rest, ...(isFields(settings) && settings), ...(isFields(config) && config) }
}

export interface Leaf {
  /** The name of its field, without the path. */
  name: string
  values: readonly unknown[]
}

/** Plain values and lists of them, by path. Elements of other lists are named by their name or position. */
export function leavesOf(value: unknown, path: readonly string[] = [], name = ''): [string, Leaf][] {
  if (value === undefined || path.length > MAX_DEPTH) return []
  if (isFields(value)) return Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, [...path, key], key))
  if (!Array.isArray(value) || !value.some(isFields)) return [[path.join('.'), { name, values: [value].flat() }]]
  const labelOf = (item: unknown, index: number) =>
    isFields(item) && typeof item.name === 'string' ? item.name : index + 1
  return value.flatMap((item, index) => leavesOf(item, [...path, String(labelOf(item, index))], name))
}

export interface Comparison {
  /** As the API returned it before the request. */
  before: Fields
  body: Fields
  /** The response. Where it lacks a field, as for a pending change, the value of the request is used. */
  after: Fields
  /** Whether the API returns fields of this name. */
  isReadable(name: string): boolean
  /** Names by id. */
  names: ReadonlyMap<string, string>
}

/** The old and new values of the fields that a request sets. */
export function changesOf({ before, body, after, isReadable, names }: Comparison): FieldChange[] {
  const keys = Object.keys(body).filter(key => key in before || key in after || isReadable(key) || SECRET.test(key))
  const among = (pick: (key: string) => unknown) => new Map(keys.flatMap(key => leavesOf(pick(key), [key], key)))
  const [old, sent] = [among(key => before[key]), among(key => body[key])]
  const current = among(key => (key in after ? after[key] : body[key]))
  const returned = among(key => after[key])

  const whole = (leaf: Leaf | undefined) =>
    leaf?.values.flatMap(value => (value === null ? [] : (names.get(String(value)) ?? String(value)))).join(', ') ||
    null
  const isSecret = (field: string, { name, values }: Leaf) =>
    (SECRET.test(name) && values.some(value => typeof value !== 'boolean')) ||
    !(returned.has(field) || old.has(field) || isReadable(name))

  const changes = [...new Map([...old, ...current, ...sent])].flatMap(([path, leaf]): FieldChange[] => {
    const field = recordable(path)
    const [from, to] = [whole(old.get(path)), whole(current.get(path))]
    if (isSecret(path, leaf)) {
      const isSet = old.has(path) ? from !== to : SECRET.test(leaf.name) && whole(sent.get(path)) !== null
      return isSet ? [{ field, from: null, to: null, hidden: true }] : []
    }
    return from === to ? [] : [{ field, from: from && recordable(from), to: to && recordable(to), hidden: false }]
  })
  let bytes = 0
  return changes.slice(0, MAX_CHANGES).filter(change => {
    bytes += new TextEncoder().encode(JSON.stringify(change)).length
    return bytes <= MAX_BYTES
  })
}

/** What a request in a guest acts on. Of a command only its program, because arguments and assignments may be secrets. */
export function guestDetailsOf(
  action: string | undefined,
  { user, path, command }: Record<string, unknown>,
): FieldChange[] {
  if (!action?.startsWith('vm.guest.')) return []
  const [first] = typeof command === 'string' ? command.trim().split(/\s/) : [command].flat()
  const program = typeof first === 'string' && !first.includes('=') ? first : undefined
  return Object.entries({ user, path, program }).flatMap(([field, value]) =>
    typeof value === 'string' ? [{ field, from: null, to: recordable(value), hidden: false }] : [],
  )
}

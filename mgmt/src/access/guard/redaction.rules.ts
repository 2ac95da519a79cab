/** Removes hosts and other projects from what members receive. Pure. */

/** Stands for an id that the API always returns, but that the caller may not know. */
export const HIDDEN_ID = '00000000-0000-0000-0000-000000000000'

export interface Sight {
  /** The names of the hosts; undefined if the caller may see them. */
  hiddenHosts(): readonly string[] | undefined
  seesRef(ref: { kind: string; id: string }): boolean
  /** Only resources that the caller cannot see have this name. */
  isHiddenName(name: string): boolean
}

/** Fields with sentences that the service has written. Those of users, such as descriptions, stay as they are. */
const SENTENCES = new Set(['actions', 'message', 'problem', 'problems', 'reason', 'title'])

const isRef = (value: unknown): value is { kind: string; id: string } =>
  typeof value === 'object' &&
  value !== null &&
  'kind' in value &&
  'id' in value &&
  'name' in value &&
  Object.keys(value).length === 3

/** Messages quote the names of resources other than their subject. */
export function redactedText(text: string, sight: Sight): string {
  const hosts = sight.hiddenHosts() ?? []
  return text
    .replace(/"([^"]+)"/g, (quoted, name: string) => (sight.isHiddenName(name) ? '(hidden)' : quoted))
    .replace(/(?:[Tt]he host )?\b([A-Za-z0-9][\w-]*)/g, (words, name: string, at: number) => {
      if (!hosts.includes(name)) return words
      return at === 0 ? 'A host' : 'a host'
    })
}

function redactedField(holder: object, key: string, value: string, sight: Sight): string {
  if (SENTENCES.has(key)) return redactedText(value, sight)
  if (key === 'projectId') return sight.seesRef({ kind: 'projects', id: value }) ? value : HIDDEN_ID
  if (key === 'hostId') return sight.hiddenHosts() ? HIDDEN_ID : value
  // Guests have host names too.
  return key === 'hostName' && 'hostId' in holder && sight.hiddenHosts() ? '' : value
}

/** A copy of a response or an event. */
export function redacted<T>(value: T, sight: Sight): T {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value))
    return value.filter(each => !isRef(each) || sight.seesRef(each)).map(each => redacted(each, sight)) as T
  if (isRef(value) && !sight.seesRef(value)) return { kind: value.kind, id: HIDDEN_ID, name: '(hidden)' } as T
  const copy = { ...value } as Record<string, unknown>
  for (const key in copy) {
    const field = copy[key]
    if (typeof field === 'string') copy[key] = redactedField(value, key, field, sight)
    else if (Array.isArray(field) && SENTENCES.has(key))
      copy[key] = field.map(text => redactedText(String(text), sight))
    else if (typeof field === 'object') copy[key] = redacted(field, sight)
  }
  return copy as T
}

/** The details of an error have sentences in fields of any name. */
export const redactedDetails = (details: object, sight: Sight): Record<string, unknown> =>
  JSON.parse(
    JSON.stringify(redacted(details, sight), (_, value) =>
      typeof value === 'string' ? redactedText(value, sight) : value,
    ),
  )

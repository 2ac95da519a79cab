import { MESSAGE_WORDS } from './message-words.rules.ts'

/** Removes hosts and other projects from what members receive. Pure. */

/** Stands for an id that the API always returns, but that the caller may not know. */
export const HIDDEN_ID = '00000000-0000-0000-0000-000000000000'

export interface Sight {
  /** The names of the hosts; undefined if the caller may see them. */
  hiddenHosts(): readonly string[] | undefined
  seesRef(ref: { kind: string; id: string }): boolean
  /** The user or token that started a task. */
  seesRequestor(name: string): boolean
  /** Only resources and users that the caller cannot see have this name. */
  isHiddenName(name: string): boolean
  /** A resource that the caller can see has this name. */
  isOwnName(name: string): boolean
}

/** Fields with sentences that the service has written. Those of users, such as descriptions, stay as they are. */
const SENTENCES = new Set(['actions', 'changed', 'message', 'problem', 'problems', 'reason', 'title'])

const isRef = (value: unknown): value is { kind: string; id: string; name: unknown } =>
  typeof value === 'object' &&
  value !== null &&
  'kind' in value &&
  'id' in value &&
  'name' in value &&
  Object.keys(value).length === 3

const HIDDEN = '(hidden)'
const WORD = /[A-Za-z0-9](?:[\w.@-]*\w)?/g

export const wordsIn = (text: string): string[] => text.match(WORD) ?? []

/** Outside quotation marks, numbers and the service's own words are no names, whatever another project has named so. */
const canBeName = (word: string) => /[A-Za-z]/.test(word) && !MESSAGE_WORDS.has(word.toLowerCase())

/** Every word is looked up, so a message need not mark the names in it. */
export function redactedText(text: string, sight: Sight): string {
  const hosts = sight.hiddenHosts() ?? []
  return text
    .replace(/"([^"]+)"/g, (quoted, name: string) => (sight.isHiddenName(name) ? HIDDEN : quoted))
    .replace(WORD, word => (canBeName(word) && sight.isHiddenName(word) ? HIDDEN : word))
    .replace(/(?:[Tt]he host )?\b([A-Za-z0-9][\w-]*)/g, (words, name: string, at: number) => {
      if (!hosts.includes(name)) return words
      return at === 0 ? 'A host' : 'a host'
    })
}

function redactedField(parent: object, key: string, value: string, sight: Sight): string {
  if (SENTENCES.has(key)) return redactedText(value, sight)
  if (key === 'requestor') return sight.seesRequestor(value) ? value : HIDDEN
  if (key === 'projectId') return sight.seesRef({ kind: 'projects', id: value }) ? value : HIDDEN_ID
  if (key === 'hostId') return sight.hiddenHosts() ? HIDDEN_ID : value
  // Guests have host names too.
  return key === 'hostName' && 'hostId' in parent && sight.hiddenHosts() ? '' : value
}

/** A task names its targets as they were named then, which may be long before they were renamed or deleted. */
function withNamesOf(targets: readonly unknown[], sight: Sight): Sight {
  const refs = targets.filter(isRef)
  return {
    ...sight,
    isHiddenName(name) {
      const named = refs.filter(ref => ref.name === name)
      return named.length > 0 ? !named.some(sight.seesRef) && !sight.isOwnName(name) : sight.isHiddenName(name)
    },
  }
}

/** A copy of a response or an event. */
export function redacted<T>(value: T, outer: Sight): T {
  if (typeof value !== 'object' || value === null) return value
  const sight = 'targets' in value && Array.isArray(value.targets) ? withNamesOf(value.targets, outer) : outer
  if (Array.isArray(value))
    return value.filter(each => !isRef(each) || sight.seesRef(each)).map(each => redacted(each, sight)) as T
  if (isRef(value) && !sight.seesRef(value)) return { kind: value.kind, id: HIDDEN_ID, name: HIDDEN } as T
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

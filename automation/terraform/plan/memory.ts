import { type Field, isAbsent, isValues, type Setting, type Values, valuesOf } from '../../resources/model.ts'
import { leafAt, mapLeaves, same, UNKNOWN } from './compare.ts'
import type { Predecessor, Successor } from './replacement.ts'

/** What the provider keeps beside the state of a resource. */
export interface Memory {
  /**
   * By path, the host's form of each value that the state has in the user's form: an id for a name, `80,443` for
   * `80, 443`. While the host reports that form, the value has not changed.
   */
  hostForms: Values
  /** The paths that the configuration set when it was last applied. Removing one resets its value. */
  configured: string[]
  /** The volumes that were created with a VM, which are the only ones that are deleted with it. */
  volumes: string[]
  /** The keys of settings whose values an import could not find out. */
  unreported: string[]
  /** The ids of the disks and network adapters that a VM's resource manages. Earlier providers did not record them. */
  managed?: string[]
  /** By list, the devices that something else has added to a VM, which the state does not show. */
  hidden: Record<string, Values[]>
  /** The volumes that a clone has got from its source. Earlier providers did not record them. */
  copies?: string[]
  /** From the first plan of a replacement, for the second: only the first has the state, and any plan may be the first. */
  predecessor?: Predecessor | undefined
  /** From the second plan of a replacement, for its deletion. */
  successor?: Successor
  /** The losses that the plan accepts. The deletion in a replacement has no other access to the configuration. */
  accepted?: string[]
  /** The checksum of the local file of an image, which is valid while the file has this stamp. */
  file?: { stamp: string; sha256: string } | undefined
  /** Whether a change of that file replaces the image. Images that an earlier provider has uploaded stay. */
  followsFile?: boolean
}

const UNKNOWN_TEXT = '(known after apply)'

export const textOf = (memory: Memory): string =>
  JSON.stringify(memory, (_, value) => (value === UNKNOWN ? UNKNOWN_TEXT : value))

export const memoryOf = (json?: string): Memory => ({
  hostForms: {},
  configured: [],
  volumes: [],
  unreported: [],
  hidden: {},
  ...JSON.parse(json || '{}', (_, value) => (value === UNKNOWN_TEXT ? UNKNOWN : value)),
})

export function configuredPaths(value: unknown, prefix = ''): string[] {
  if (!isValues(value) && !(Array.isArray(value) && value.some(isValues))) return []
  return Object.entries(value).flatMap(([key, inner]) =>
    isAbsent(inner) ? [] : [prefix + key, ...configuredPaths(inner, `${prefix}${key}.`)],
  )
}

/** The memory of a list that only keeps the items at `positions`. */
export function withItemsAt(memory: Memory, key: string, positions: number[]): Memory {
  const moved = (path: string): string[] => {
    const [list, position, ...rest] = path.split('.')
    if (list !== key || position === undefined) return [path]
    const index = positions.indexOf(Number(position))
    return index < 0 ? [] : [[list, index, ...rest].join('.')]
  }
  const forms = Object.entries(memory.hostForms).flatMap(([path, form]) => moved(path).map(each => [each, form]))
  return { ...memory, configured: memory.configured.flatMap(moved), hostForms: Object.fromEntries(forms) }
}

export const inHostForm = (fields: Field[], state: Values, { hostForms }: Memory): Values =>
  mapLeaves(fields, state, (_, value, path) => (path in hostForms ? hostForms[path] : value))

/** The state for what the host reports now. */
export function refreshed(fields: Setting[], prior: Values, actual: Values, memory: Memory) {
  const hostForms: Values = {}
  const state = mapLeaves(fields, { ...prior, ...actual }, (field, value, path) => {
    const before = leafAt(prior, path)
    if (field.computed || isAbsent(before)) return value
    if (same(field, value, before)) return before
    if (!(path in memory.hostForms) || !same(field, value, memory.hostForms[path])) return value
    hostForms[path] = value ?? null
    return before
  })
  return { state, memory: { ...memory, hostForms } }
}

/** A plan with its unknown values filled in. */
export function completed(planned: unknown, actual: unknown): unknown {
  if (planned === UNKNOWN) return actual ?? null
  if (Array.isArray(planned)) return planned.map((item, index) => completed(item, leafAt(actual, `${index}`)))
  if (!isValues(planned)) return planned
  return Object.fromEntries(Object.entries(planned).map(([key, each]) => [key, completed(each, valuesOf(actual)[key])]))
}

/** The host's forms after the settings `written` were applied. A difference in any other setting is drift. */
export function learnedForms(written: Setting[], config: Values, actual: Values, memory: Memory): Values {
  const isKept = ([path]: [string, unknown]) => !written.some(({ key }) => key === path.split('.')[0])
  const forms = Object.fromEntries(Object.entries(memory.hostForms).filter(isKept))
  const reported = written.filter(({ key }) => key in actual)
  mapLeaves(reported, config, (field, value, path) => {
    const hasOneForm = field.type === 'boolean' || (field.limits?.choices && !field.list)
    const stored = leafAt(actual, path) ?? null
    if (!isAbsent(value) && !hasOneForm && !same(field, value, stored)) forms[path] = stored
  })
  return forms
}

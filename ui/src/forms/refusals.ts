import { asSentence, describeIssue, singular, wordsOfKey } from '../../../mgmt/src/core/api/field-words.rules.ts'
import { type ApiFailure, fieldErrors } from '../api/errors.ts'

/** A field as the user sees it. `names` are those that its form has given it, and `error` is what it shows already. */
export type ShownField = { id: string; label: string; names: string[]; values: string[]; error: string | undefined }

function issuesOf(failure: ApiFailure): [path: string, message: string][] {
  const issues = Object.entries(fieldErrors(failure))
  const field = failure.code === 'name_taken' ? 'name' : failure.details?.field
  return issues.length === 0 && typeof field === 'string' ? [[field, failure.message]] : issues
}

const UNITS = /\(.*\)|\b(bytes|seconds|ms|minutes|hours|days|percent)$/
const wordsIn = (text: string) =>
  text
    .toLowerCase()
    .replace(UNITS, '')
    .match(/[a-z\d]+/g)
    ?.map(singular) ?? []
const covers = (words: readonly string[], part: readonly string[]) =>
  part.length > 0 && part.every(word => words.includes(word))

function valueAt(body: unknown, path: string): string | undefined {
  const value = path.split('.').reduce((part, key) => (part as Record<string, unknown> | undefined)?.[key], body)
  return (typeof value === 'string' || typeof value === 'number') && value !== '' ? String(value) : undefined
}

/** How well a field fits the path of an issue and the value that was sent there; 0 for not at all. */
function fit({ label, names, values }: ShownField, path: string, value: string | undefined): number {
  const keys = path.split('.').filter(key => !/^\d+$/.test(key))
  const [ofLabel, ofKey] = [wordsIn(label), wordsIn(wordsOfKey(keys.at(-1) ?? ''))]
  const isNamed = names.some(name => `.${keys.join('.')}`.endsWith(`.${name}`) || `.${path}`.endsWith(`.${name}`))
  const hasValue = values.some(each => [each.trim(), ...each.split(/[\s,;]+/)].some(part => part === value))
  const likeness = Number(covers(ofLabel, ofKey)) + Number(covers(ofKey, ofLabel))
  return (isNamed ? 6 : 0) + (hasValue ? 3 : 0) + likeness
}

function fieldFor(fields: readonly ShownField[], path: string, value: string | undefined): ShownField | undefined {
  const fits = fields.map(field => fit(field, path, value))
  const best = Math.max(1, ...fits)
  const [field, ...others] = fields.filter((_, index) => fits[index] === best)
  return others.length === 0 ? field : undefined
}

/** The messages of a refusal by the id of their field, and what is left to say about the whole form. `text` is what the form shows already. */
export function placeRefusal(failure: ApiFailure, fields: readonly ShownField[], text = '') {
  const issues = issuesOf(failure)
  const marks: Record<string, string> = {}
  const unplaced = issues.filter(([path, message]) => {
    const showing = fields.find(({ error }) => error === message)
    if (showing === undefined && text.includes(message)) return true
    const field = showing ?? fieldFor(fields, path, valueAt(failure.sent, path))
    if (field === undefined || (field.error !== undefined && field.error !== message)) return true
    marks[field.id] ??= message
    return false
  })
  const [first] = issues
  const saysMore = first === undefined || !asSentence(failure.message).toLowerCase().endsWith(first[1].toLowerCase())
  if (saysMore || unplaced[0] === first) return { marks, rest: failure.message }
  return { marks, rest: unplaced[0] ? describeIssue(...unplaced[0]) : null }
}

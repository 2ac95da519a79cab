import { type Document, isAlias, isMap, isNode, isScalar, isSeq, type Node, visit } from 'yaml'
import { z } from 'zod'
import { parseBoundedYaml, pasteDamage } from '../mgmt/src/core/lib/bounded-yaml.ts'
import { hashWords, schemaMessage, syntaxMessage } from './answers.messages.ts'
import { Answers } from './answers.schema.ts'
import { closest, knownKeys, type SchemaNode } from './answers.suggest.ts'
import { hashBehind, normalisedValueOf } from './answers.values.ts'

/** A problem in an answer file, and its position: lines and columns start at 1. */
export interface AnswerProblem {
  line: number
  column: number
  message: string
}

/** `notes`: valid text that may be a mistake. */
export type AnswersResult =
  { ok: true; answers: Answers; notes: AnswerProblem[] } | { ok: false; problems: AnswerProblem[] }

/** Far more than any answer file needs; a disk image given by mistake is refused before it is parsed. */
export const MAX_CHARACTERS = 256 * 1024

/** Keys, values and punctuation. A file that sets everything has a few hundred. */
const MAX_TOKENS = 10_000
const EXCEEDED = { depth: 'this is nested too deeply', tokens: 'the file has too many keys and values' }

/** More would not be read; a file of another type has thousands. */
const MAX_PROBLEMS = 50

const SECRETS: readonly Path[] = [
  ['administrator', 'password'],
  ['encryption', 'passphrase'],
  ['webhook', 'token'],
]

const SCHEMA = z.toJSONSchema(Answers, { io: 'input', unrepresentable: 'any' }) as SchemaNode

type Path = readonly PropertyKey[]
type Locate = (offset: number) => { line: number; column: number }

/**
 * Reads an answer file. Returns all problems at once, in the order of the file. Pure; no message contains a value of
 * the file.
 */
export function parseAnswers(file: string): AnswersResult {
  if (file.length > MAX_CHARACTERS) return failed([{ line: 1, column: 1, message: 'the file is too large' }])
  const text = withLineFeeds(file)
  // Version 1.2, core schema: `no` is a string and 1e3 a number, as users expect.
  const parsed = parseBoundedYaml(text, { stringKeys: true, version: '1.2', maxTokens: MAX_TOKENS })
  const locate: Locate = offset => {
    const { line, col } = parsed.lines.linePos(offset)
    return { line: Math.max(line, 1), column: Math.max(col, 1) }
  }
  if ('exceeded' in parsed) return failed([{ ...locate(parsed.offset), message: EXCEEDED[parsed.exceeded] }])
  const { document } = parsed
  const syntax = syntaxProblems(document, text, locate)
  if (syntax.length > 0) return failed(syntax)
  if (document.contents === null) return failed([{ line: 1, column: 1, message: 'the file is empty' }])
  const hashes = hashProblems(document, text, locate)
  const value = normalisedValueOf(document.contents, SCHEMA)
  const result = Answers.safeParse(value)
  const problems = result.success
    ? []
    : relevantIssues(result.error.issues).flatMap(issue => problemsOf(issue, document, value, locate))
  if (!result.success || hashes.cut.length > 0) return failed([...hashes.cut, ...problems])
  return { ok: true, answers: result.data, notes: hashes.comment }
}

/** Secrets that end where YAML begins a comment: the missing part could not be noticed later. */
function hashProblems(document: Document.Parsed, text: string, locate: Locate) {
  const found: Record<'cut' | 'comment', AnswerProblem[]> = { cut: [], comment: [] }
  for (const path of SECRETS) {
    const node = document.getIn(path, true)
    const hash = isNode(node) ? hashBehind(node, text) : undefined
    if (hash !== undefined) {
      found[hash].push({ ...locate(startOf(node) ?? 0), message: sentence(path, hashWords(hash)) })
    }
  }
  return found
}

/** A missing key is not reported if a key in the same section is misspelt, because that may be the missing one. */
function relevantIssues(issues: readonly z.core.$ZodIssue[]): z.core.$ZodIssue[] {
  const misspelt = new Set(issues.filter(({ code }) => code === 'unrecognized_keys').map(({ path }) => shown(path)))
  return issues.filter(({ code, path }) => code !== 'custom' || !misspelt.has(shown(path)))
}

const failed = (problems: AnswerProblem[]): AnswersResult => ({
  ok: false,
  problems: problems.toSorted((a, b) => a.line - b.line || a.column - b.column).slice(0, MAX_PROBLEMS),
})

function syntaxProblems(document: Document.Parsed, text: string, locate: Locate): AnswerProblem[] {
  const problems = [...document.errors, ...document.warnings].slice(0, MAX_PROBLEMS).map(({ code, pos }) => ({
    ...locate(pos[0]),
    message: pasteDamage(text, pos[0]) ?? syntaxMessage(code),
  }))
  if (document.directives.yaml.explicit) problems.push({ line: 1, column: 1, message: syntaxMessage('BAD_DIRECTIVE') })
  visit(document, {
    Node: (_, node) => {
      if (isAlias(node)) problems.push({ ...locate(startOf(node) ?? 0), message: syntaxMessage('BAD_ALIAS') })
    },
  })
  return problems
}

const startOf = (node: unknown): number | undefined => (isNode(node) ? node.range?.[0] : undefined)

/** The nodes of the key and of the value at `path`; those of the deepest existing one when the path is longer. */
function nodesAt(document: Document.Parsed, path: Path): { key: Node | undefined; value: Node | undefined } {
  let at: { key: Node | undefined; value: Node | undefined } = { key: undefined, value: document.contents ?? undefined }
  for (const step of path) {
    const next = childOf(at.value, step)
    if (next === undefined) break
    at = next
  }
  return at
}

function childOf(node: Node | undefined, step: PropertyKey) {
  if (isMap(node)) {
    const pair = node.items.find(({ key }) => isScalar(key) && key.value === step)
    if (pair === undefined) return undefined
    return { key: asNode(pair.key), value: asNode(pair.value) }
  }
  const item: unknown = isSeq(node) && typeof step === 'number' ? node.items[step] : undefined
  return isNode(item) ? { key: undefined, value: item } : undefined
}

const asNode = (node: unknown): Node | undefined => (isNode(node) ? node : undefined)

const valueAt = (value: unknown, path: Path): unknown =>
  path.reduce<unknown>((at, step) => (at !== null && typeof at === 'object' ? Reflect.get(at, step) : undefined), value)

const shown = (path: Path): string =>
  path
    .map((step, index) => (typeof step === 'number' ? `[${step}]` : `${index === 0 ? '' : '.'}${String(step)}`))
    .join('')

const sentence = (path: Path, words: string): string => (path.length === 0 ? words : `${shown(path)}: ${words}`)

function problemsOf(
  issue: z.core.$ZodIssue,
  document: Document.Parsed,
  value: unknown,
  locate: Locate,
): AnswerProblem[] {
  if (issue.code === 'unrecognized_keys') {
    return issue.keys.map(key => {
      const nodes = nodesAt(document, [...issue.path, key])
      return { ...locate(startOf(nodes.key) ?? 0), message: sentence(issue.path, unknownKey(key, issue.path)) }
    })
  }
  const { key, value: node } = nodesAt(document, issue.path)
  const message = sentence(issue.path, schemaMessage(issue, valueAt(value, issue.path)))
  return [{ ...locate(startOf(node) ?? startOf(key) ?? 0), message }]
}

/** A key that is not similar to a known one is not quoted, because it may be a password in the wrong place. */
function unknownKey(key: string, path: Path): string {
  const known = knownKeys(SCHEMA, path)
  if (known.includes(key)) return `the key "${key}" cannot be combined with the selected mode or method`
  const meant = closest(key, known)
  if (meant !== undefined) return `the key "${key}" is unknown; did you mean "${meant}"?`
  return `this key is unknown; valid keys are ${known.join(', ')}`
}

/** The YAML library does not know files whose lines end in a carriage return alone. */
export const withLineFeeds = (text: string): string => (text.includes('\n') ? text : text.replaceAll('\r', '\n'))

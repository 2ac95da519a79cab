import type { ErrorCode } from 'yaml'
import type { z } from 'zod'

/** Messages for problems in an answer file. They never contain values, because one of them may be a password. */

type Issue = z.core.$ZodIssue

/**
 * The parser's own messages are not used, because some quote the file. Codes that are not listed get the general
 * message; it comes with line and column.
 */
const SYNTAX: Partial<Record<ErrorCode, string>> = {
  ALIAS_PROPS: 'aliases (*) are not supported; quote a value that begins with *',
  BAD_ALIAS: 'aliases (*) are not supported; quote a value that begins with *',
  BAD_DIRECTIVE: 'directives (%) are not supported',
  BAD_DQ_ESCAPE:
    'this escape sequence is not valid in double quotes; write \\\\ for one backslash, or use single quotes',
  BAD_INDENT: 'the indentation matches no line above',
  BAD_SCALAR_START: 'a value cannot begin with this character; put it in quotes',
  BLOCK_AS_IMPLICIT_KEY: 'a second ":" in one line; put the value in quotes, or begin a new line',
  BLOCK_IN_FLOW: 'indented lines are not allowed inside [ ] or { }',
  DUPLICATE_KEY: 'duplicate key',
  MISSING_CHAR: 'a character is missing: a closing quote, bracket, comma or ":"',
  MULTILINE_IMPLICIT_KEY: 'a key must be on one line, followed by ":"',
  MULTIPLE_DOCS: 'a second document begins here; an answer file has only one',
  NON_STRING_KEY: 'a key must be a string',
  TAB_AS_INDENT: 'tabs are not allowed; indent with spaces',
  TAG_RESOLVE_FAILED: 'tags (!) are not supported; quote a value that begins with !',
  UNEXPECTED_TOKEN: 'this is not expected here',
}

/** A message for an error of the parser. */
export const syntaxMessage = (code: ErrorCode): string => SYNTAX[code] ?? 'this is not valid YAML'

/** For a secret without quotes that is followed by a `#`. */
export const hashWords = (hash: 'cut' | 'comment'): string =>
  hash === 'cut'
    ? 'YAML treats the # as the start of a comment and would ignore the rest; put the whole value in quotes'
    : 'ends before the #, which begins a comment; put the value in quotes if the # is part of it'

const KINDS: Readonly<Record<string, string>> = {
  string: 'a string',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  object: 'indented keys',
  array: 'a list',
}

/** A message for a value that the schema refuses; `input` is only inspected, never quoted. */
export function schemaMessage(issue: Issue, input: unknown): string {
  switch (issue.code) {
    case 'invalid_type':
      if (input === undefined) return 'is missing'
      return `must be ${KINDS[issue.expected] ?? issue.expected}`
    case 'invalid_value':
      return ownMessage(issue) ?? `must be ${issue.values.map(String).join(' or ')}`
    case 'invalid_union':
      return ownMessage(issue) ?? 'must have one of the documented forms'
    case 'too_small':
    case 'too_big':
      return ownMessage(issue) ?? limitMessage(issue)
    default:
      return ownMessage(issue) ?? 'is not valid'
  }
}

/** The message of our schema; zod's own ones begin with "Invalid" or "Too". */
const ownMessage = (issue: Issue): string | undefined =>
  /^(Invalid|Too|Unrec)/.test(issue.message) ? undefined : issue.message

function limitMessage(issue: Extract<Issue, { code: 'too_small' | 'too_big' }>): string {
  const least = issue.code === 'too_small'
  const limit = Number(least ? issue.minimum : issue.maximum)
  const what = { string: 'character', array: 'entry' }[String(issue.origin)]
  if (what === undefined) return `must be ${limit} or ${least ? 'more' : 'less'}`
  const plural = limit === 1 ? what : what.replace(/y$/, 'ie').concat('s')
  return `must have ${limit} ${plural} or ${least ? 'more' : 'fewer'}`
}

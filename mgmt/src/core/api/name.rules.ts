import { asSentence } from './field-words.rules.ts'

/** What a name may look like. The API's schemas and the forms, which check while the user types, share this. Pure. */

export const MAX_NAME_LENGTH = 63

export const NAME = {
  pattern: /^[A-Za-z0-9][A-Za-z0-9._-]*$/,
  advice: 'use letters, digits, ".", "-" and "_", starting with a letter or digit',
}

export const HOST_NAME = {
  pattern: /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/,
  advice: 'use lower-case letters, digits and "-"; no "-" at either end',
}

/** Undefined when it is valid. Whether it is taken, only the service can tell. */
export function nameProblem(name: string, { pattern, advice } = NAME): string | undefined {
  if (name === '') return 'Enter a name.'
  if (name.length > MAX_NAME_LENGTH) return `Use ${MAX_NAME_LENGTH} characters or fewer.`
  return pattern.test(name) ? undefined : asSentence(advice)
}

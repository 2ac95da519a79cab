import { createHash } from 'node:crypto'
import type { ExternalUser } from './external.rules.ts'
import { MAX_NAME_LENGTH, NAME_PATTERN, plainName } from './user.rules.ts'

/** Latin letters that Unicode does not decompose into a base letter and a mark. */
const LETTERS: Readonly<Record<string, string>> = {
  ß: 'ss',
  æ: 'ae',
  œ: 'oe',
  ø: 'o',
  đ: 'd',
  ð: 'd',
  þ: 'th',
  ł: 'l',
  ı: 'i',
  ħ: 'h',
}

/** The text as a user name; undefined when it is not a valid one. */
export function asUserName(text: string): string | undefined {
  const name = plainName(text)
  return name.length <= MAX_NAME_LENGTH && NAME_PATTERN.test(name) ? name : undefined
}

/** A valid name that resembles the text: `Zoë O'Neil` is `zoe.oneil`. Undefined for other scripts than Latin. */
function transliterated(text: string): string | undefined {
  const latin = plainName(text.slice(0, 4 * MAX_NAME_LENGTH).normalize('NFKD'))
    .replace(/[\p{M}'’ʼ]/gu, '')
    .replace(/\P{ASCII}/gu, letter => LETTERS[letter] ?? letter)
  if (/(?!\p{ASCII})\p{L}/u.test(latin)) return undefined
  const name = latin
    .replace(/[\s\\]+/g, '.')
    .replace(/[^a-z0-9._@+-]+/g, '-')
    .replace(/^[._@+-]+/, '')
  return asUserName(name.slice(0, MAX_NAME_LENGTH))
}

/**
 * Names for a user whose own name cannot be used, best first. The last ones end in a digest of the identity, so that two
 * people whose names differ only in an accent can both log in.
 */
export function substituteNames({
  issuer,
  subject,
  names,
}: Pick<ExternalUser, 'issuer' | 'subject' | 'names'>): string[] {
  const readable = [...names.map(asUserName), ...names.map(transliterated)].filter(name => name !== undefined)
  const base = readable[0] ?? transliterated(subject) ?? 'user'
  const digest = createHash('sha256').update(`${issuer} ${subject}`).digest('hex')
  const distinct = [4, 16].map(length => `${base.slice(0, MAX_NAME_LENGTH - length - 1)}-${digest.slice(0, length)}`)
  return [...new Set([...readable, base, ...distinct])].filter(name => name !== 'user')
}

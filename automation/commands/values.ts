import { type Field, UNITS } from './fields.ts'

export type Values = Record<string, unknown>

/** The command line is wrong. */
export class UsageError extends Error {}

export const isValues = (value: unknown): value is Values =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

export const valueAt = (root: unknown, path: string[]): unknown =>
  path.reduce((value, key) => (value as Values | null | undefined)?.[key], root)

export function setAt(root: Values, [key = '', ...rest]: string[], value: unknown): void {
  if (rest.length === 0) root[key] = value
  else {
    if (!isValues(root[key])) root[key] = {}
    setAt(root[key] as Values, rest, value)
  }
}

/** Whether more text could make it valid JSON. */
function beginsJson(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch (error) {
    const { message } = error as Error
    return message.startsWith('Unexpected end') || Number(/ JSON at position (\d+)/.exec(message)?.[1]) >= text.length
  }
}

/** The parser's message may quote a secret, and often has no position. */
function faultIn(text: string): string {
  if (text.trim() === '') return 'it is empty'
  if (beginsJson(text)) return 'it ends too early'
  let [valid, invalid] = [0, text.length]
  while (invalid - valid > 1) {
    const middle = Math.floor((valid + invalid) / 2)
    if (beginsJson(text.slice(0, middle))) valid = middle
    else invalid = middle
  }
  const before = text.slice(0, valid)
  const lines = before.split('\n')
  const place = `line ${lines.length}, column ${(lines.at(-1) ?? '').length + 1}`
  if (/^(#|\/[/*])/.test(text.slice(valid))) return `JSON allows no comment (${place})`
  return /,\s*[\]}]$/.test(text.slice(0, invalid)) ? `remove the comma before ${place}` : `see ${place}`
}

export function parseJson(text: string, source: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    throw new UsageError(`${source} is not valid JSON: ${faultIn(text)}.`)
  }
}

/** `20G`, `20GB` and `20 GiB` are the same. A bare number is in `unit`. */
export function parseSize(text: string, unit: keyof typeof UNITS, flag: string): number {
  const [, digits, prefix] = /^(\d+(?:\.\d+)?) ?(?:([KMGT])i?B?)?$/i.exec(text) ?? []
  if (digits === undefined) throw new UsageError(`${flag}: "${text}" is not a size such as 512M or 20G.`)
  const size = Number(digits) * (prefix ? 1024 ** ' KMGT'.indexOf(prefix.toUpperCase()) / UNITS[unit] : 1)
  if (!Number.isInteger(size)) throw new UsageError(`${flag}: "${text}" is not a whole number of ${unit}.`)
  return size
}

/** `size=20G,bus=sata`. With `main`, the first value needs no key. */
export function parseObject({ flag, fields = [] }: Field, text: string, main?: string): Values {
  if (text.startsWith('{')) return parseJson(text, `--${flag}`) as Values
  const values: Values = {}
  for (const pair of text.split(/,(?=[\w-]+=)/)) {
    const [, key = main, value = pair] = /^([\w-]+)=(.*)$/s.exec(pair) ?? []
    const field = fields.find(each => each.flag === key)
    if (!field)
      throw new UsageError(
        `--${flag} takes key=value pairs with these keys: ${fields.map(each => each.flag).join(', ')}.`,
      )
    setAt(values, field.path, parseValue({ ...field, flag: `${flag} ${key}` }, [value]))
  }
  return values
}

function parseItem(field: Field, text: string): unknown {
  const invalid = (expected: string) => new UsageError(`--${field.flag}: "${text}" is not ${expected}.`)
  if (field.choices && !field.choices.includes(text)) throw invalid(`one of ${field.choices.join(', ')}`)
  if (field.words && !/^[["]/.test(text)) return field.words.includes(text) ? text : text.split(/,\s*/)
  switch (field.type) {
    case 'text':
      return text
    case 'object':
      return parseObject(field, text)
    case 'json':
      return /^([[{"]|(-?\d+|true|false|null)$)/.test(text) ? parseJson(text, `--${field.flag}`) : text
    case 'boolean':
      if (!/^(true|yes|false|no)$/.test(text)) throw invalid('true or false')
      return text === 'true' || text === 'yes'
    case 'number':
      if (field.unit) return parseSize(text, field.unit, `--${field.flag}`)
      if (text.trim() === '' || !Number.isFinite(Number(text))) throw invalid('a number')
      return Number(text)
  }
}

/** `texts` has one entry for each time that the option was given. */
export function parseValue(field: Field, texts: string[]): unknown {
  if (field.pairs && texts.every(text => /^[^{].*=/.test(text)))
    return Object.fromEntries(texts.map(text => text.split(/=(?=[^=]*$)/)))
  if (!field.list) return parseItem(field, field.words ? texts.join() : (texts.at(-1) ?? ''))
  const hasOwnCommas = field.long || field.type === 'object' || field.type === 'json'
  return texts.flatMap(text => {
    // An IPv6 address may begin with a bracket too.
    if (/^\[\s*([\]{"]|null|\d+\s*[,\]])/.test(text)) return parseJson(text, `--${field.flag}`)
    return (hasOwnCommas ? [text] : text.split(/,\s*/)).filter(Boolean).map(item => parseItem(field, item))
  })
}

/**
 * Adds the current values that `body` would otherwise reset: all of them for a PUT, and those of the objects that it
 * replaces for a PATCH. An object whose `type` or `mode` changes keeps nothing.
 */
export function keepCurrent(method: string, fields: Field[], body: Values, current: unknown): void {
  const stored = (path: string[]) =>
    [valueAt(current, ['config', ...path]), valueAt(current, path)].find(value => value !== undefined)
  const isReplaced = (path: string[]) =>
    valueAt(body, path) === null ||
    ['type', 'mode'].some(
      key => path.length > 0 && ![undefined, stored([...path, key])].includes(valueAt(body, [...path, key])),
    )
  for (const { path, secret } of fields) {
    const parents = path.map((_, length) => path.slice(0, length))
    if (secret || (method === 'PATCH' && !(String(path[0]) in body)) || parents.some(isReplaced)) continue
    const kept = parents.find(parent => stored(parent) === null) ?? path
    if (valueAt(body, kept) === undefined && stored(kept) !== undefined) setAt(body, kept, stored(kept))
  }
}

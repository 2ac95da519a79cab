import { CST, type ErrorCode, isAlias, isMap, isNode, isScalar, isSeq, Lexer, type Node, type Scalar } from 'yaml'
import { MAX_DEPTH, parseBoundedYaml, pasteDamage } from '../../../core/lib/bounded-yaml.ts'
import { lineAt, UserDataError } from './problem.rules.ts'

/** YAML as cloud-init reads it. Its parser, PyYAML, implements YAML 1.1 and is stricter than the one used here. */

/** `size` is the number of values in it after aliases are expanded. */
export type Value = { line: number; size: number } & (
  | { type: 'null' | 'boolean' | 'number' | 'string'; text: string }
  | { type: 'list'; items: Value[] }
  | { type: 'map'; entries: Entries }
)
/** The line of an entry is that of its key. */
export type Entries = Map<string, Value>

/** A few hundred bytes of aliases can stand for billions of values, which the guest would expand. */
const MAX_VALUES = 200_000

const QUOTE = 'Put the whole value in quotes.'
const TAB = 'cloud-init does not accept a tab here. Use spaces.'
const MESSAGES: Partial<Record<ErrorCode, string>> = {
  BLOCK_AS_IMPLICIT_KEY: 'check the indentation, or put a value that contains ": " in quotes.',
  DUPLICATE_KEY: 'this key occurs twice, and only its last value would be used. Merge the two.',
  MULTIPLE_DOCS: 'a second YAML document begins here, and cloud-init reads only one. Remove the "---".',
  TAB_AS_INDENT: TAB,
}

const TAGS = /^(!|tag:yaml\.org,2002:(str|int|float|bool|null|binary|timestamp|map|seq|set|omap|pairs|merge))$/
const UNPRINTABLE = /[^\t\n\r\x20-\x7e\x85\xa0-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/u
const NULL = /^(~|null|Null|NULL|)$/
const BOOLEAN = /^(yes|Yes|YES|no|No|NO|true|True|TRUE|false|False|FALSE|on|On|ON|off|Off|OFF)$/
const NUMBER = /^[-+]?(0[0-7_]*|[1-9][\d_]*|0x[\da-fA-F_]+|\d[\d_]*\.[\d_]*)$/

/** The position of a tab in the indentation of a block scalar. */
function tabInBlock(source: string): number | undefined {
  const indent = /^( *)[^ \n]/m.exec(source)?.[1]?.length ?? 0
  return [...source.matchAll(/^( *)\t/gm)].find(([, spaces = '']) => spaces.length < Math.max(indent, 1))?.index
}

/** PyYAML accepts tabs only in quotes, comments and block scalars, and ends a value inside brackets at a "?". */
function checkTokens(text: string): void {
  let [offset, brackets, isScalarNext, isBlock] = [0, 0, false, false]
  const refuse = (at: number, message: string) => new UserDataError(lineAt(text, offset + at), message)
  for (const token of new Lexer().lex(text)) {
    const type: string | null = isScalarNext ? (isBlock ? 'block' : 'plain') : CST.tokenType(token)
    isScalarNext = type === 'scalar'
    if (type === 'scalar' || type === 'doc-mode' || type === 'flow-error-end') continue
    if (type === 'block-scalar-header' || type === 'block') isBlock = type !== 'block'
    if (type === 'flow-seq-start' || type === 'flow-map-start') brackets += 1
    if (type === 'flow-seq-end' || type === 'flow-map-end') brackets -= 1
    const tab = type === 'block' ? tabInBlock(token) : type === 'space' || type === 'plain' ? token.indexOf('\t') : -1
    if (tab !== undefined && tab >= 0) throw refuse(tab, TAB)
    const separator = type?.endsWith('quoted-scalar') ? -1 : token.search(/[\x85\u2028\u2029](?!\n|$)/)
    if (separator >= 0) throw refuse(separator, 'this line contains an invisible line separator. Retype it.')
    if (type === 'plain' && brackets > 0 && /^:|\?/.test(token))
      throw refuse(0, `inside brackets, cloud-init does not accept a value with "?" or a leading ":". ${QUOTE}`)
    offset += token.length
  }
}

function scalarType({ type, tag, source = '' }: Scalar, line: number): 'null' | 'boolean' | 'number' | 'string' {
  if (tag?.endsWith(':binary') && source.replace(/[^A-Za-z0-9+/=]/g, '').length % 4 !== 0)
    throw new UserDataError(line, 'this binary value is not complete Base64.')
  if (type !== 'PLAIN' || tag !== undefined) return 'string'
  if (source === '=' || source === '<<') throw new UserDataError(line, `put "${source}" in quotes.`)
  if (/^\d{4}-\d\d-\d\d$/.test(source) && new Date(source).toJSON()?.startsWith(source) !== true)
    throw new UserDataError(line, `${source} is not a valid date. ${QUOTE}`)
  return NULL.test(source) ? 'null' : BOOLEAN.test(source) ? 'boolean' : NUMBER.test(source) ? 'number' : 'string'
}

/** Converts the nodes of a document. An alias shares the value of its anchor. */
function converter(lineOf: (node: Node) => number) {
  const anchors = new Map<string, Value | undefined>()
  let total = 0

  const keyOf = (key: unknown, line: number): string => {
    if (isScalar(key) && key.anchor === undefined) return String(key.source ?? '')
    const value = convert(key, line)
    if ('text' in value) return value.text
    const hint = 'A Jinja template needs "## template: jinja" as its first line.'
    throw new UserDataError(line, `put a value that begins with "{" or "[" in quotes. ${hint}`)
  }

  const entriesOf = (pairs: readonly { key: unknown; value: unknown }[], mapLine: number): Entries => {
    const entries: Entries = new Map()
    for (const pair of pairs) {
      const line = isNode(pair.key) ? lineOf(pair.key) : mapLine
      const key = keyOf(pair.key, line)
      const value = convert(pair.value, line)
      if (key !== '<<') entries.set(key, { ...value, line })
      else
        for (const merged of value.type === 'list' ? value.items : [value]) {
          if (merged.type !== 'map') throw new UserDataError(line, '"<<" has to refer to a mapping.')
          for (const [name, each] of merged.entries) if (!entries.has(name)) entries.set(name, each)
        }
    }
    return entries
  }

  const convert = (node: unknown, parentLine: number): Value => {
    if (!isNode(node)) return { type: 'null', text: '', line: parentLine, size: 1 }
    const line = lineOf(node)
    if (isAlias(node)) {
      const value = anchors.get(node.source)
      if (value === undefined) throw new UserDataError(line, `"*" begins an alias, which has no anchor. ${QUOTE}`)
      total += value.size
      if (total > MAX_VALUES) throw new UserDataError(line, 'the aliases expand to too many values.')
      return value
    }
    if (node.tag !== undefined && !TAGS.test(node.tag))
      throw new UserDataError(line, `"!" begins a tag, which cloud-init does not know. ${QUOTE}`)
    const { anchor } = node
    if (anchor !== undefined && anchors.has(anchor)) throw new UserDataError(line, 'this anchor is defined twice.')
    if (anchor !== undefined) anchors.set(anchor, undefined)
    const before = total++
    const content = isMap(node)
      ? { type: 'map' as const, entries: entriesOf(node.items, line) }
      : isSeq(node)
        ? { type: 'list' as const, items: node.items.map(item => convert(item, line)) }
        : { type: scalarType(node, line), text: String(node.source ?? '') }
    const value = { ...content, line, size: total - before }
    if (anchor !== undefined) anchors.set(anchor, value)
    return value
  }
  return convert
}

/** Throws `UserDataError`. The branches of a template may repeat a key. */
export function readYaml(text: string, { uniqueKeys = true } = {}): Value {
  const unprintable = UNPRINTABLE.exec(text)
  if (unprintable !== null) throw new UserDataError(lineAt(text, unprintable.index), 'remove the control character.')
  // Types are resolved here, by PyYAML's rules.
  const parsed = parseBoundedYaml(text, { schema: 'failsafe', resolveKnownTags: false, uniqueKeys })
  const at = (offset = 0) => parsed.lines.linePos(offset).line
  if ('exceeded' in parsed) throw new UserDataError(at(parsed.offset), `nest at most ${MAX_DEPTH - 2} levels.`)
  const [error] = parsed.document.errors
  if (error !== undefined) {
    const [offset] = error.pos
    throw new UserDataError(at(offset), pasteDamage(text, offset)?.concat('.') ?? MESSAGES[error.code] ?? error.message)
  }
  checkTokens(text)
  return converter(node => at(node.range?.[0]))(parsed.document.contents, 1)
}

import {
  Composer,
  CST,
  type Document,
  type DocumentOptions,
  isScalar,
  Lexer,
  LineCounter,
  type ParseOptions,
  Parser,
  type SchemaOptions,
  visit,
  YAMLParseError,
} from 'yaml'

/** Parses YAML from users in time that is proportional to its length. Pure; aliases are never expanded. */

/** Composing and walking a document are recursive. */
export const MAX_DEPTH = 64

export type BoundedYaml = { lines: LineCounter } & (
  | { document: Document.Parsed }
  | { exceeded: 'depth' | 'tokens'; offset: number }
)

type Options = ParseOptions & DocumentOptions & SchemaOptions & { maxTokens?: number }

const LAYOUT = new Set<string | null>(['space', 'newline', 'comment'])

/**
 * Like `parseDocument`, but stops at the first token that exceeds a limit. White space and comments do not count as
 * tokens.
 */
export function parseBoundedYaml(text: string, { maxTokens = Infinity, ...options }: Options): BoundedYaml {
  const lines = new LineCounter()
  lines.addNewLine(0)
  const parser = new Parser(lines.addNewLine)
  const tokens: CST.Token[] = []
  let count = 0
  for (const lexeme of new Lexer().lex(text)) {
    if (!LAYOUT.has(CST.tokenType(lexeme)) && ++count > maxTokens)
      return { lines, exceeded: 'tokens', offset: parser.offset }
    tokens.push(...parser.next(lexeme))
    if (parser.stack.length > MAX_DEPTH) return { lines, exceeded: 'depth', offset: parser.offset - lexeme.length }
  }
  tokens.push(...parser.end())
  // The library compares each key with all the keys before it.
  const [document, second] = new Composer({ ...options, uniqueKeys: false }).compose(tokens, true, text.length)
  if (document === undefined) throw new Error('the YAML composer returned no document')
  if (options.uniqueKeys !== false) document.errors.push(...duplicateKeys(document))
  if (second !== undefined)
    document.errors.push(new YAMLParseError([second.range[0], second.range[1]], 'MULTIPLE_DOCS', 'A second document'))
  return { lines, document }
}

function duplicateKeys(document: Document.Parsed): YAMLParseError[] {
  const errors: YAMLParseError[] = []
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>()
      for (const { key } of items) {
        if (!isScalar(key) || key.value === '<<') continue
        const [start = 0, end = 0] = key.range ?? []
        if (seen.has(key.value)) errors.push(new YAMLParseError([start, end], 'DUPLICATE_KEY', 'Duplicate key'))
        seen.add(key.value)
      }
    },
  })
  return errors
}

/** The cause of a syntax error at `offset`, if its line contains an artefact of copying from a web page. */
export function pasteDamage(text: string, offset: number): string | undefined {
  const line = text.slice(text.lastIndexOf('\n', offset - 1) + 1).split('\n', 1)[0] ?? ''
  if (line.startsWith('```')) return 'this line belongs to Markdown; remove it'
  return line.includes('\u00a0') ? 'this line contains a non-breaking space; replace it with a normal one' : undefined
}

import { isMap, isScalar, isSeq, type Node, Scalar } from 'yaml'
import { normaliseValue } from './answers.spelling.ts'
import { type SchemaNode, schemaAt } from './answers.suggest.ts'

/** The values of a YAML document at their places in the schema. Pure. */

type Path = readonly PropertyKey[]

/** The value of a node, each scalar in the type that the schema requires. Aliases were refused before. */
export function normalisedValueOf(node: unknown, schema: SchemaNode, path: Path = []): unknown {
  if (isMap(node)) {
    return Object.fromEntries(
      node.items.map(({ key, value }) => {
        const name = String(isScalar(key) ? key.value : key)
        return [name, normalisedValueOf(value, schema, [...path, name])]
      }),
    )
  }
  if (isSeq(node)) return node.items.map((item, index) => normalisedValueOf(item, schema, [...path, index]))
  return isScalar(node) ? normaliseValue(node, schemaAt(schema, path)) : null
}

/**
 * A `#` after an unquoted value, where YAML begins a comment: `cut` when it is directly followed by a character, as in
 * a password, `comment` when it looks like one; undefined when there is none.
 */
export function hashBehind(node: Node | undefined, text: string): 'cut' | 'comment' | undefined {
  if (!isScalar(node) || node.type !== Scalar.PLAIN) return undefined
  const [, next] = /^[ \t]*#(.?)/.exec(text.slice(node.range?.[1])) ?? []
  if (next === undefined) return undefined
  return /\S/.test(next) ? 'cut' : 'comment'
}

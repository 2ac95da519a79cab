import type { SchemaNode } from './answers.suggest.ts'

/** Normalises differently spelled values according to the schema at their path in the file. Pure. */

/** A value of a YAML file: as YAML parses it, and as it is written. */
export interface Written {
  value: unknown
  /** Without quotes; absent if it has no text of its own. */
  source?: string
}

const plain = (word: string): string => word.toLowerCase().replaceAll(/[-_ ]/g, '')

const SWITCHES: Readonly<Record<string, boolean>> = {
  yes: true,
  on: true,
  no: false,
  off: false,
  true: true,
  false: false,
}

/** One of the allowed words: `DHCP`, `Keep-Data`, `"1"`. */
function knownWord(source: string, nodes: readonly SchemaNode[]): unknown {
  const words = nodes.flatMap(({ const: only, enum: several = [] }) =>
    only === undefined ? several : [only, ...several],
  )
  return words.find(word => plain(String(word)) === plain(source))
}

/**
 * The normalised value, in the type that the schema requires at this place (`nodes`, all branches of it). Valid values
 * are unchanged, and so are those that cannot be converted: the schema then reports the problem.
 */
export function normaliseValue({ value, source }: Written, nodes: readonly SchemaNode[]): unknown {
  if (source === undefined || value === null) return value
  const types = new Set(nodes.map(({ type }) => type))
  const word = knownWord(source, nodes)
  if (word !== undefined) return word
  if (types.has('string')) return typeof value === 'string' || types.has('number') ? value : source
  if (typeof value !== 'string') return value
  if (types.has('boolean')) return SWITCHES[source.toLowerCase()] ?? value
  if (types.has('integer') || types.has('number')) return /^\d{1,15}$/.test(source) ? Number(source) : value
  return value
}

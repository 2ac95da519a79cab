import {
  type ApiDocument,
  choicesOf,
  itemVariantsOf,
  type Property,
  propertiesOf,
  type Schema,
  variantsOf,
} from './openapi.ts'

/** A query parameter or a value of a body, as a command-line option. */
export interface Field {
  flag: string
  /** Where it is in the body; for a query parameter, its name. */
  path: string[]
  type: 'text' | 'number' | 'boolean' | 'object' | 'json'
  help?: string | undefined
  default?: unknown
  required?: true
  list?: true
  /** An object with any keys, which can be given as `key=value` once for each. */
  pairs?: true
  /** It is a list of texts, or else one of these words, such as `dhcp`. */
  words?: string[]
  /** Only read from a file or a prompt, because other users can see arguments. */
  secret?: true
  /** Can also be read from a file. */
  long?: true
  /** For a size: the unit of the API. */
  unit?: Unit
  choices?: string[]
  /** The collection whose names it takes. */
  reference?: string | undefined
  /** Of the objects in a list. */
  fields?: Field[]
}

export const UNITS = { Bytes: 1, MiB: 2 ** 20, GiB: 2 ** 30 }
type Unit = keyof typeof UNITS

/** Schemas that requests share with responses are not marked `writeOnly`. An answer file contains secrets. */
const SECRET_NAME = /^(answers|password|passphrase|secret|token)$/
const LONG_TEXT = 4096

export const kebab = (name: string) =>
  name
    .replace(/([KMGT])iB/g, '$1ib')
    .replace(/(?<=[a-z0-9])[A-Z]/g, '-$&')
    .toLowerCase()

function typeOf(types: unknown[], choices: string[]): Field['type'] {
  const isAll = (...names: unknown[]) => types.every(type => names.includes(type))
  if (isAll('boolean') || choices.join() === 'true,false') return 'boolean'
  if (isAll('integer', 'number')) return 'number'
  return isAll('string') ? 'text' : 'json'
}

function wordsBesideList(document: ApiDocument, variants: Schema[]): string[] {
  const lists = variants.filter(({ type }) => type === 'array')
  const hasTexts = lists.length > 0 && itemVariantsOf(document, lists).every(({ type }) => type === 'string')
  return hasTexts ? choicesOf(variants.filter(each => !lists.includes(each))) : []
}

/** Nested objects are flattened: `cloudInit.user` is `--cloud-init-user`. */
export function fieldsOf(document: ApiDocument, properties: Property[], parents: string[] = []): Field[] {
  return properties.flatMap(({ name, schema, required }): Field | Field[] => {
    const path = [...parents, name]
    const variants = variantsOf(document, schema)
    const [first = {}] = variants
    if (first.readOnly) return []
    const list = variants.every(({ type }) => type === 'array')
    const items = list ? itemVariantsOf(document, variants) : variants
    const inner = items.every(each => each.properties) ? propertiesOf(items) : []
    // The members of an optional or nullable object are only required with it, which the host checks.
    if (inner.length > 0 && !list)
      return fieldsOf(
        document,
        inner.map(each => ({ ...each, required: false })),
        path,
      )
    const choices = choicesOf(items)
    const type =
      inner.length > 0
        ? 'object'
        : typeOf(
            items.map(each => each.type),
            choices,
          )
    const words = wordsBesideList(document, items)
    const unit = type === 'number' ? (/(Bytes|MiB|GiB)$/.exec(name)?.[0] as Unit | undefined) : undefined
    const reference = first['x-reference'] ?? items[0]?.['x-reference']
    const short = unit ? name.slice(0, -unit.length) : reference ? name.replace(/Id(s?)$/, '$1') : name
    // `--site` says where a command runs.
    const word = properties.some(other => other.name === short) ? name : short.replace(/^site$/, 'targetSite')
    return {
      flag: [...parents.filter(parent => parent !== 'config'), word].map(kebab).join('-'),
      path,
      type,
      help: first.description?.replace('Resource identifier (UUID)', '') || undefined,
      default: first.default,
      reference,
      ...(required && { required }),
      ...(list && { list }),
      ...(first.type === 'object' && type === 'json' && { pairs: true }),
      ...((variants.some(each => each.writeOnly) || SECRET_NAME.test(name)) && { secret: true }),
      ...(type === 'text' && (items[0]?.maxLength ?? 0) >= LONG_TEXT && { long: true }),
      ...(words.length > 0 && { words }),
      ...(unit && { unit }),
      ...(type !== 'boolean' && choices.length > 0 && { choices }),
      ...(inner.length > 0 && { fields: fieldsOf(document, inner) }),
    }
  })
}

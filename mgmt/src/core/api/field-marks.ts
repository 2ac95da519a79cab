import { z } from 'zod'

/**
 * Marks on the fields of requests: who may set a field, and what it refers to. Members of projects cannot set a field
 * without a mark (adr/0119). Mark fields, not the types that several fields share: a mark follows its schema.
 */
export interface Mark {
  readonly setBy: 'members' | 'administrators'
  /** The collection of the resource whose id it holds. */
  readonly refersTo?: string
  readonly isReadOnly?: boolean
  /** The value that means the same as none, besides `null`, `false`, `''` and `[]`. */
  readonly unset?: unknown
  /** Whether a member's copy of the resource keeps this value, because it restricts the resource. */
  restricts?(value: unknown): boolean
  /** The field is a limit. Returns the stricter of two values, of which either can be absent. */
  lowest?(a: unknown, b: unknown): unknown
}

const marks = z.registry<{ mark: Mark }>()

function marked<T extends z.ZodType>(schema: T, mark: Mark): T {
  const copy = schema.clone()
  marks.add(copy, { mark })
  return copy
}

/** Members may set it. The fields of an object in it need marks of their own. */
export const open = <T extends z.ZodType>(schema: T): T => marked(schema, { setBy: 'members' })

/** Only administrators of the installation may change it, or anything in it. Members may repeat its value. */
export const adminOnly = <T extends z.ZodType>(schema: T, options?: Pick<Mark, 'unset' | 'restricts'>): T =>
  marked(schema, { setBy: 'administrators', ...options })

/** A limit that members may not raise above what an administrator has set. */
export const lowerOnly = <T extends z.ZodType>(schema: T, lowest: NonNullable<Mark['lowest']>): T =>
  marked(schema, { setBy: 'members', lowest })

/** Members may set it to the id of a resource that they can see, and that their project can use. */
export const refersTo = <T extends z.ZodType>(collection: string, schema: T): T =>
  marked(schema, { setBy: 'members', refersTo: collection })

/** The service ignores it, or refuses any value but the current one. Clients send it back with what they have read. */
export const readOnly = <T extends z.ZodType>(schema: T): T => marked(schema, { setBy: 'members', isReadOnly: true })

/** What a schema says about a field, through its wrappers and lists. */
export interface Field {
  readonly mark: Mark | undefined
  readonly isId: boolean
  /** Its value maps keys of the caller's choice to values. */
  readonly isRecord: boolean
  /** The fields of its object: one entry for each alternative of a union. */
  readonly shapes: readonly Shape[]
}

export interface Shape {
  /** The field and the values that select this alternative. */
  readonly when?: { key: string; values: ReadonlySet<unknown> }
  readonly fields: ReadonlyMap<string, Field>
}

type Schema = z.core.$ZodType

function shapesOfUnion({ options, discriminator: key }: z.core.$ZodUnionDef & { discriminator?: string }): Shape[] {
  return options.flatMap(option =>
    fieldOf(option).shapes.map(({ fields }) => {
      const values = key === undefined ? undefined : option._zod.propValues?.[key]
      // Without a discriminator the alternative of a value is unknown, so none of its fields counts as marked.
      if (key !== undefined && values !== undefined) return { when: { key, values }, fields }
      return { fields: new Map([...fields].map(([name, field]) => [name, { ...field, mark: undefined }])) }
    }),
  )
}

function describe(schema: Schema): Field {
  const { def } = (schema as z.core.$ZodTypes)._zod
  const plain = { mark: undefined, isId: 'format' in def && def.format === 'uuid', isRecord: false, shapes: [] }
  if ('innerType' in def) return fieldOf(def.innerType)
  switch (def.type) {
    case 'array':
      return fieldOf(def.element)
    case 'record':
      return { ...fieldOf(def.valueType), isRecord: true }
    case 'pipe':
      return fieldOf(def.in._zod.def.type === 'transform' ? def.out : def.in)
    case 'union':
      return { ...plain, isId: def.options.some(option => fieldOf(option).isId), shapes: shapesOfUnion(def) }
    case 'object': {
      const fields = new Map(Object.entries(def.shape).map(([name, inner]) => [name, fieldOf(inner)]))
      return { ...plain, shapes: [{ fields }] }
    }
    default:
      return plain
  }
}

const described = new WeakMap<Schema, Field>()

export function fieldOf(schema: Schema): Field {
  const known = described.get(schema)
  if (known !== undefined) return known
  const inner = describe(schema)
  const field = { ...inner, mark: marks.get(schema)?.mark ?? inner.mark }
  described.set(schema, field)
  return field
}

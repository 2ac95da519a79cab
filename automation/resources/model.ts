/** What Terraform and Ansible know about the API. It is plain data, which their packages contain as JSON. */

export interface Field {
  /** In the API: `memoryMiB`. */
  key: string
  /** In a configuration: `memory_mib`. */
  name: string
  /** Of the value, or of each item of a list. `json` is anything that has no single type. */
  type: 'string' | 'integer' | 'number' | 'boolean' | 'object' | 'json'
  list?: boolean
  fields?: Field[]
  description?: string
  required?: boolean
  default?: unknown
  /** An earlier release had another default, so a resource that exists keeps its value. */
  defaultHasChanged?: boolean
  /** What it means when a response omits it. */
  whenAbsent?: string
  /** A change can send `null` to reset it. */
  nullable?: boolean
  /** The host never returns it. */
  secret?: boolean
  /** No request has it: the clients translate it into other fields. */
  local?: boolean
  /** The host chooses it. */
  computed?: boolean
  /** A computed secret, which only the response to the creation contains. */
  issued?: boolean
  /** The collection whose id or name it holds. */
  reference?: string
  /** A list whose order means nothing. */
  unordered?: boolean
  /** An ending that the items of such a list may omit: the default port. */
  implied?: string
  /** A time of day or a MAC address, which YAML 1.1 reads as a number in base 60 unless it is quoted. */
  hasColons?: boolean
  /** An object that keeps its other values when one changes. In others, the host derives them again. */
  stable?: boolean
  /** It only exists while the sibling `key` has one of the `values`. */
  variant?: { key: string; values: string[]; requiredIn: string[] }
  limits?: Limits
}

export interface Limits {
  choices?: unknown[]
  minimum?: number
  maximum?: number
  minLength?: number
  maxLength?: number
  pattern?: string
  minItems?: number
  maxItems?: number
}

/** A field at the top of a resource. */
export interface Setting extends Field {
  /** Where a response has it; absent if the host does not report it. */
  from?: string[]
  /** The request that creates the resource takes it. */
  create?: boolean
  /** The request that changes the resource takes it. */
  update?: boolean
  /** A POST below the resource changes it, with the value in `key`. */
  action?: { path: string; key: string; body?: Values }
  /** Requests have it in `config`, which they replace as a whole. */
  wrapped?: boolean
  /** It tells the client how to proceed, and is no property of the resource. */
  option?: boolean
  growsOnly?: boolean
  /** What Terraform sends when the argument is removed, where `null` is not the host's default. */
  resetsTo?: unknown
}

export interface Resource {
  name: string
  description: string
  /** Below `/api/v1`, with `{parent}` and `{id}`. */
  path: string
  /** The key of the setting that fills in `{parent}`. */
  parent?: string
  /** Absent for settings, which need not be created. */
  createPath?: string
  updateMethod?: 'PATCH' | 'PUT'
  deletable: boolean
  /** The data that is deleted with it, as text that follows "would delete". */
  holds?: string
  /** Lists that must be empty before the host deletes it. */
  emptiedFirst?: string[]
  /** Whether `path` has a GET. If not, the resource is read from its list. */
  gettable: boolean
  list?: { path: string; key: string; paged: boolean }
  idKey: string
  /**
   * The setting by which users know it, and the property of a response that is, or lists, its value. Without
   * `createPath`, that value is the id of something that exists already, such as a PCI device.
   */
  identity?: { key: string; property: string; within?: string }
  settings: Setting[]
  /** What the host observes. */
  state: Field[]
}

export type Values = Record<string, unknown>

export const isValues = (value: unknown): value is Values =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

export const valuesOf = (value: unknown): Values => (isValues(value) ? value : {})
export const itemsOf = (value: unknown): Values[] => (Array.isArray(value) ? value.map(valuesOf) : [])
export const isAbsent = (value: unknown): value is null | undefined => value === null || value === undefined

export const valueAt = (value: unknown, path: readonly string[]): unknown =>
  path.reduce(
    (inner, key) => (Array.isArray(inner) ? itemsOf(inner).map(item => item[key]) : valuesOf(inner)[key]),
    value,
  )

export const hasSecret = (field: Field): boolean => field.secret === true || (field.fields ?? []).some(hasSecret)

/** Whether a field exists in the variant that its `siblings` select. */
export function applies({ variant }: Field, siblings: Values): boolean {
  const selected = variant && siblings[variant.key]
  return typeof selected !== 'string' || variant?.values.includes(selected) === true
}

export const snakeCase = (key: string): string =>
  key
    .replace(/([KMGT])iB/g, '$1ib')
    .replace(/(?<=.)[A-Z]/g, '_$&')
    .toLowerCase()

/** A field that the document does not have. */
export const setting = (
  key: string,
  type: Field['type'],
  description: string,
  more: Partial<Setting> = {},
): Setting => ({
  key,
  name: snakeCase(key),
  type,
  description,
  ...more,
})

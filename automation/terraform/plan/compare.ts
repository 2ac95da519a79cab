import { type Field, isAbsent, isValues, type Values, valuesOf } from '../../resources/model.ts'

/** A value that is only known after apply. */
export const UNKNOWN = Symbol('unknown')

export const hasUnknown = (value: unknown): boolean =>
  value === UNKNOWN || (typeof value === 'object' && value !== null && Object.values(value).some(hasUnknown))

/** The API omits many values that are off or empty. */
const isEmpty = (value: unknown) =>
  isAbsent(value) || value === false || value === '' || (Array.isArray(value) && value.length === 0)

const asSet = ({ implied = '' }: Field, items: unknown[]) =>
  JSON.stringify([...new Set(items.map(item => (`${item}`.endsWith(implied) ? item : `${item}${implied}`)))].sort())

/** Whether two values of a field mean the same. Secrets cannot be compared. */
export function same(field: Field, a: unknown, b: unknown): boolean {
  if (field.secret) return true
  if (a === UNKNOWN || b === UNKNOWN) return false
  if (field.whenAbsent) return (a ?? field.whenAbsent) === (b ?? field.whenAbsent)
  if (isEmpty(a) || isEmpty(b)) return isEmpty(a) && isEmpty(b)
  if (field.type === 'json') return JSON.stringify(a) === JSON.stringify(b)
  if (Array.isArray(a) && Array.isArray(b)) {
    if (field.unordered) return !hasUnknown([a, b]) && asSet(field, a) === asSet(field, b)
    return a.length === b.length && a.every((item, index) => same(field, item, b[index]))
  }
  return field.fields?.every(each => same(each, valuesOf(a)[each.key], valuesOf(b)[each.key])) ?? `${a}` === `${b}`
}

/** A copy of `values` in which `change` has replaced every value that is no object or list of objects. */
export function mapLeaves(
  fields: Field[],
  values: Values,
  change: (field: Field, value: unknown, path: string) => unknown,
  prefix = '',
): Values {
  const mapped = (field: Field, value: unknown, path: string): unknown => {
    if (!field.fields) return change(field, value, path)
    if (Array.isArray(value)) return value.map((item, index) => mapped(field, item, `${path}.${index}`))
    return isValues(value) ? mapLeaves(field.fields, value, change, `${path}.`) : value
  }
  return Object.fromEntries(fields.map(field => [field.key, mapped(field, values[field.key], prefix + field.key)]))
}

/** The value at a path such as `disks.0.sizeGiB`. */
export const leafAt = (values: unknown, path: string): unknown =>
  path.split('.').reduce((inner, key) => (Array.isArray(inner) ? inner[Number(key)] : valuesOf(inner)[key]), values)

export function carriesSecret(field: Field, value: unknown): boolean {
  if (field.secret) return !isAbsent(value)
  return [value].flat().some(item => field.fields?.some(each => carriesSecret(each, valuesOf(item)[each.key])))
}

import {
  applies,
  type Field,
  isAbsent,
  isValues,
  type Resource,
  type Setting,
  type Values,
  valuesOf,
} from '../../resources/model.ts'
import { UNKNOWN } from './compare.ts'

function requestValue(field: Field, value: unknown): unknown {
  if (Array.isArray(value)) return value.map(item => requestValue(field, item))
  return field.fields && isValues(value) ? requestOf(field.fields, value) : value
}

/** Planned values as a request takes them, without those that the host is to choose. */
export function requestOf(fields: Setting[], values: Values): Values {
  const body: Values = {}
  for (const field of fields) {
    const value = values[field.key]
    // Such as `encrypted`, which is either true or absent.
    const isOff = value === false && field.limits?.choices?.includes(false) === false
    if (field.local) continue
    if (value === UNKNOWN || isOff || !applies(field, values) || (isAbsent(value) && field.default !== null)) continue
    const sent = { [field.key]: requestValue(field, value ?? null) }
    Object.assign(body, field.wrapped ? { config: { ...valuesOf(body.config), ...sent } } : sent)
  }
  return body
}

export interface Change {
  /** The plan, with ids and secrets. A value that is unknown in a changed setting is to be reset. */
  wanted: Values
  changed: Setting[]
}

/** The body that changes a resource from `current`. */
export function updateOf({ settings, updateMethod }: Resource, { wanted, changed }: Change, current: Values): Values {
  const wraps = changed.some(each => each.wrapped)
  const isSent = (each: Setting) =>
    updateMethod === 'PUT' || changed.includes(each) || each.secret || each.option || (wraps && each.wrapped)
  const fields = settings.filter(each => (each.update || each.wrapped) && isSent(each))
  const values = fields.map(each => [each.key, (each.from && !changed.includes(each) ? current : wanted)[each.key]])
  const resets = fields
    .filter(each => changed.includes(each) && wanted[each.key] === UNKNOWN && !each.wrapped)
    .map(({ key, nullable, resetsTo }) => [key, resetsTo ?? (nullable ? null : [])])
  return { ...requestOf(fields, Object.fromEntries(values)), ...Object.fromEntries(resets) }
}

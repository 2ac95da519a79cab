import { decode, ExtData, encode } from '@msgpack/msgpack'
import { type Field, isAbsent, type Values, valuesOf } from '../../resources/model.ts'
import { attributeName } from '../attributes.ts'
import { UNKNOWN } from '../plan/compare.ts'
import type { Packed } from './messages.ts'

/** Values have the keys of the API everywhere but on the wire, where an object has exactly its attributes. */

function received(field: Field, value: unknown): unknown {
  if (value instanceof ExtData) return UNKNOWN
  if (isAbsent(value)) return null
  if (Array.isArray(value)) return value.map(item => received(field, item))
  if (field.fields) return fromAttributes(field.fields, value)
  if (field.type === 'json') return JSON.parse(String(value))
  // A number such as 0.1, which no float represents, arrives as text.
  return field.type === 'number' || field.type === 'integer' ? Number(value) : value
}

export const fromAttributes = (fields: Field[], value: unknown): Values =>
  Object.fromEntries(fields.map(field => [field.key, received(field, valuesOf(value)[attributeName(field)])]))

function sent(field: Field, value: unknown, isList = field.list): unknown {
  if (isAbsent(value) || field.secret) return null
  if (value === UNKNOWN) return new ExtData(0, Uint8Array.of(0))
  if (isList && Array.isArray(value)) return value.map(item => sent(field, item, false))
  if (field.fields) return toAttributes(field.fields, valuesOf(value))
  if (field.type === 'json') return JSON.stringify(value)
  return field.type === 'boolean' || (field.type !== 'string' && Number.isSafeInteger(value)) ? value : String(value)
}

const toAttributes = (fields: Field[], values: Values): Values =>
  Object.fromEntries(fields.map(field => [attributeName(field), sent(field, values[field.key])]))

export function unpack(fields: Field[], value: Packed | undefined): Values | null {
  const decoded = value?.packed && decode(value.packed)
  return isAbsent(decoded) ? null : fromAttributes(fields, decoded)
}

/** Secrets are left out here, so no plan or state can contain one. */
export const pack = (fields: Field[], values: Values | null): Packed => ({
  packed: encode(values && toAttributes(fields, values)),
})

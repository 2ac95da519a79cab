import type { Field, Setting } from '../../resources/model.ts'
import { attributeName } from '../attributes.ts'

const NESTING = { single: 1, list: 2 }
const TYPES = { string: 'string', json: 'string', integer: 'number', number: 'number', boolean: 'bool' }

function typeOf({ type, list, fields = [] }: Field): unknown {
  const members = () => Object.fromEntries(fields.map(each => [attributeName(each), typeOf(each)]))
  const item = type === 'object' ? ['object', members()] : TYPES[type]
  return list ? ['list', item] : item
}

function attributeOf(field: Setting): object {
  const { fields, computed, secret } = field
  // An imported resource has its secrets already.
  const required = field.required && !secret
  return {
    name: attributeName(field),
    description: field.description,
    ...(fields && !computed
      ? { nested: { attributes: fields.map(attributeOf), nesting: field.list ? NESTING.list : NESTING.single } }
      : { type: JSON.stringify(typeOf(field)) }),
    required,
    optional: !required && !computed,
    computed: !required && !secret && !field.option,
    sensitive: secret || field.issued,
    writeOnly: secret,
  }
}

export const schemaOf = (attributes: Setting[], description = ''): object => ({
  block: { attributes: attributes.map(attributeOf), description },
})

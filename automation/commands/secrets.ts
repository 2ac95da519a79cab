import { type Field, kebab } from './fields.ts'
import { isValues, setAt, type Values, valueAt } from './values.ts'

/** Stands in a body for a value that must not be copied. */
export class Secret {
  readonly name: string

  constructor(path: string[]) {
    this.name = path.map(kebab).join('-')
  }

  get variable(): string {
    return this.name.toUpperCase().replaceAll('-', '_')
  }

  toJSON(): string {
    return `<${this.name}>`
  }
}

/** A URL with a user or a query may grant access. */
const isSecretUrl = (value: unknown) =>
  typeof value === 'string' && /^\s*(\w+:\/\/([^/\s]*@|\S*\?)|[^\s:/]+:\S+@\S+$)/.test(value)

/** Replaces the secrets in `body`, and returns them. */
export function hideSecrets(fields: Field[], body: Values, parents: string[] = []): Secret[] {
  return fields.flatMap(({ path, secret, fields: inner }) => {
    const value = valueAt(body, path)
    if (value && (secret || isSecretUrl(value))) {
      const hidden = new Secret([...parents, ...path])
      setAt(body, path, hidden)
      return hidden
    }
    if (!inner || !Array.isArray(value)) return []
    return value.flatMap((item, at) => (isValues(item) ? hideSecrets(inner, item, [...parents, ...path, `${at}`]) : []))
  })
}

import { applies, type Field, isAbsent, type Values, valuesOf } from '../../resources/model.ts'
import { attributeName } from '../attributes.ts'
import { UNKNOWN } from './compare.ts'

export type Path = (string | number)[]

export interface Problem {
  summary: string
  detail?: string
  path?: Path
  isWarning?: boolean
}

export const invalid = (path: Path, text: string): Problem => ({
  summary: 'Invalid argument',
  detail: `${path.join('.').replace(/\.(\d+)/g, '[$1]')} ${text}.`,
  path,
})

function outside(count: number, least = -Infinity, most = Infinity): string | undefined {
  if (count < least) return `at least ${least}`
  return count > most ? `at most ${most}` : undefined
}

/** Never quotes the value, which may be a secret. */
function scalarProblem({ type, limits = {} }: Field, value: unknown): string | undefined {
  if (type === 'boolean') return undefined
  if (limits.choices && !limits.choices.includes(value)) return `must be one of: ${limits.choices.join(', ')}`
  if (typeof value === 'number') {
    if (type === 'integer' && !Number.isInteger(value)) return 'must be a whole number'
    const range = outside(value, limits.minimum, limits.maximum)
    return range && `must be ${range}`
  }
  const text = String(value)
  const length = outside(text.length, limits.minLength, limits.maxLength)
  if (length) return `must have ${length} characters`
  // The host trims and folds some values before it checks them.
  const pattern = limits.pattern && new RegExp(limits.pattern, /\\p\{/i.test(limits.pattern) ? 'iu' : 'i')
  return !pattern || pattern.test(text) || pattern.test(text.trim()) ? undefined : `must match ${limits.pattern}`
}

function problemsOf(field: Field, value: unknown, path: Path, needsSecrets: boolean): Problem[] {
  if (isAbsent(value) || value === UNKNOWN) return []
  if (Array.isArray(value)) {
    const count = outside(value.length, field.limits?.minItems, field.limits?.maxItems)
    if (count) return [invalid(path, `must have ${count} items`)]
    return value.flatMap((item, index) => problemsOf(field, item, [...path, index], needsSecrets))
  }
  if (field.fields) return validate(field.fields, valuesOf(value), needsSecrets, path)
  const problem = scalarProblem(field, value)
  return problem ? [invalid(path, problem)] : []
}

/** Checks a configuration against the limits in the OpenAPI document, without a host. */
export function validate(fields: Field[], config: Values, needsSecrets = false, parent: Path = []): Problem[] {
  return fields.flatMap(field => {
    const [value, path] = [config[field.key], [...parent, attributeName(field)]]
    const { variant } = field
    const selected = String(variant && config[variant.key])
    if (!isAbsent(value)) {
      if (value === UNKNOWN || applies(field, config)) return problemsOf(field, value, path, needsSecrets)
      return [invalid(path, `cannot be used when ${variant?.key} is "${selected}"`)]
    }
    if (field.secret && !needsSecrets) return []
    if (variant?.requiredIn.includes(selected))
      return [invalid(path, `is required when ${variant.key} is "${selected}"`)]
    return field.required ? [invalid(path, 'is required')] : []
  })
}

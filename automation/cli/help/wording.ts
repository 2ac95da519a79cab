import type { Field } from '../../commands/fields.ts'
import { isValues } from '../../commands/values.ts'

/** The API describes JSON fields. On the command line they are options, which are left out, negated or unset. */
function reworded({ help = '', flag, type }: Field, siblings: Field[]): string {
  const asOption = (quoted: string, key: string) => {
    const other = siblings.find(({ path }) => path.at(-1) === key)
    // A plain word may be a value that a field happens to be named after.
    return other && (other.type === 'boolean' || /[A-Z]/.test(key)) ? `--${other.flag}` : quoted
  }
  return help
    .replace(/(, and|;) when absent the current ones? stays?|; an empty value means true/, '')
    .replace(/when absent|null or absent/g, 'by default')
    .replace(/When absent/g, 'By default')
    .replace(/\bnull\b/g, '--unset')
    .replace(/^false\b/, type === 'boolean' ? `--no-${flag}` : '$&')
    .replace(/`(\w+)`/g, asOption)
}

export const LOSS_HELP = 'accept the losses that a refusal has listed'

export function helpFor(field: Field, siblings: Field[], showsDefault: boolean): string {
  if (field.path[0] === 'acceptLoss' && field.type === 'text') return LOSS_HELP
  const notes = [
    field.required && showsDefault && 'required',
    field.secret && 'read from a file, or - for standard input',
    field.choices?.join(', '),
    field.unit && `such as 4G; a number is in ${field.unit}`,
    field.fields && `keys: ${field.fields.map(({ flag }) => flag).join(', ')}`,
    field.list && 'repeatable',
    field.type === 'boolean' && `or --no-${field.flag}`,
    showsDefault && field.default && !isValues(field.default) && `${field.default}` && `default: ${field.default}`,
  ].filter(Boolean)
  return [reworded(field, siblings), notes.length > 0 && `(${notes.join('; ')})`].filter(Boolean).join(' ')
}

import { type Command, InvalidArgumentError, Option } from 'commander'
import { type Field, kebab } from '../commands/fields.ts'
import { isValues, parseJson, parseValue, setAt, UsageError, type Values, valueAt } from '../commands/values.ts'
import { helpFor, LOSS_HELP } from './help/wording.ts'
import { isInteractive, readSecret, readText } from './terminal.ts'

export const collect = (text: string, earlier: string[] = []) => [...earlier, text]

export function wholeNumber(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('Specify a whole number.')
  return Number(text)
}

/** Stored under its flag. commander would take a field such as `noProxy` for a negation. */
export class FieldOption extends Option {
  readonly field: Field

  constructor(field: Field, flags: string, help: string) {
    super(flags, help)
    this.field = field
    this.negate = flags === `--no-${field.flag}`
  }

  override attributeName(): string {
    return this.negate ? this.field.flag : this.name()
  }
}

export function addFields(command: Command, fields: Field[], showsDefault = true): void {
  for (const field of fields) {
    const { flag, type, secret } = field
    const option = (flags: string, help = helpFor(field, fields, showsDefault)) => new FieldOption(field, flags, help)
    const placeholder = field.unit
      ? 'size'
      : field.fields
        ? 'key=value,...'
        : field.reference
          ? 'name'
          : field.words
            ? 'list'
            : type
    if (type === 'boolean') command.addOption(option(`--${flag}`)).addOption(option(`--no-${flag}`).hideHelp())
    else if (!secret) command.addOption(option(`--${flag} <${placeholder}>`).argParser(collect))
    if (secret) command.addOption(option(`--${flag}-file <file>`))
    else if (field.long)
      command.addOption(option(`--${flag}-file <file>`, `read --${flag} from a file, or - for standard input`))
  }
}

/** Sets the values of the options that were given. */
export async function readFields(fields: Field[], options: Values, into: Values = {}): Promise<Values> {
  for (const field of fields) {
    const [given, file] = [options[field.flag], options[`${field.flag}-file`]]
    if (typeof file === 'string') {
      const text = await (field.secret ? readSecret(file, field.flag) : readText(file))
      setAt(into, field.path, parseValue(field, field.list ? text.split(/\r?\n/) : [text]))
    } else if (given !== undefined) setAt(into, field.path, Array.isArray(given) ? parseValue(field, given) : given)
  }
  return into
}

/** `flag` names a field, or an object of fields. */
export function unset(fields: Field[], flag: string, body: Values): void {
  const objects = fields.flatMap(({ path }) => path.map((_, at) => path.slice(0, at + 1)))
  const path =
    fields.find(field => field.flag === flag)?.path ??
    objects.find(
      each =>
        each
          .map(kebab)
          .join('-')
          .replace(/^config-/, '') === flag,
    )
  if (!path) throw new UsageError(`--unset: this command has no option --${flag}.`)
  setAt(body, path, null)
}

/** Prompts for the secrets that are missing, and refuses to go on without other required values. */
export async function requireFields(fields: Field[], values: Values): Promise<void> {
  const missing = fields.filter(({ required, path }) => required && valueAt(values, path) === undefined)
  const flags = missing
    .filter(({ secret }) => !secret || !isInteractive())
    .map(({ flag, secret }) => `--${flag}${secret ? '-file' : ''}`)
  if (flags.length > 0) throw new UsageError(`Specify ${flags.join(' and ')}.`)
  for (const { path, flag } of missing) setAt(values, path, await readSecret('-', flag))
}

export const COLUMNS_OPTION = ['-c, --columns <fields>', 'the fields to print, such as name,id'] as const
export const LOSS_OPTION = ['--accept-loss <text>', LOSS_HELP, collect] as const
export const BODY_OPTION = ['--body <json>', 'the request as JSON: the text, a file, or - for standard input'] as const

export async function readBody(source: string): Promise<Values> {
  const body = parseJson(/^\s*[{[]/.test(source) ? source : await readText(source.replace(/^@/, '')), '--body')
  if (!isValues(body)) throw new UsageError('--body must be a JSON object.')
  return body
}

/** The text format of Prometheus (version 0.0.4), which other monitoring systems read too. Pure. */

export interface Sample {
  readonly labels: Readonly<Record<string, string>>
  /** Undefined and NaN: not known, so there is no sample. */
  readonly value: number | undefined
}

export interface Family {
  /** With its base unit; that of a counter ends in `_total`. */
  readonly name: string
  readonly type: 'gauge' | 'counter'
  readonly help: string
  readonly samples: readonly Sample[]
}

const escaped = (text: string) => text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('"', '\\"')

function line(name: string, { labels, value }: Sample): string[] {
  if (value === undefined || Number.isNaN(value)) return []
  const all = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text)}"`)
  return [`${name}${all.length === 0 ? '' : `{${all.join(',')}}`} ${value}`]
}

/** A family with the lines of its samples. */
export type Rendered = Omit<Family, 'samples'> & { readonly lines: string }

export const rendered = ({ samples, ...family }: Family): Rendered => ({
  ...family,
  lines: samples.flatMap(sample => line(family.name, sample)).join('\n'),
})

/** The text in pieces, since it has 4 KiB for each VM. A family may come in several parts. */
export function exposition(families: readonly (Family | Rendered)[]): string[] {
  const parts = families.map(each => ('lines' in each ? each : rendered(each))).filter(({ lines }) => lines !== '')
  return [...Map.groupBy(parts, ({ name }) => name)].flatMap(([name, own]) =>
    own.map(
      ({ help, type, lines }, at) => `${at === 0 ? `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n` : ''}${lines}\n`,
    ),
  )
}

export const CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8'

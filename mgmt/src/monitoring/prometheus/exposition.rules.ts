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

export function exposition(families: readonly Family[]): string {
  const lines = families.flatMap(({ name, type, help, samples }) => {
    const known = samples.flatMap(sample => line(name, sample))
    return known.length === 0 ? [] : [`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`, ...known]
  })
  return `${lines.join('\n')}\n`
}

export const CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8'

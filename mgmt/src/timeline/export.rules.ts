import { asText } from '../core/lib/csv.ts'
import type { Found } from './merge.rules.ts'
import type { FieldChange } from './timeline.schema.ts'

const describe = ({ field, from, to, hidden }: FieldChange) =>
  hidden ? `${field}: changed` : `${field}: ${from ?? '(none)'} → ${to ?? '(none)'}`

const COLUMNS: Readonly<Record<string, (found: Found) => string>> = {
  time: ({ entry }) => entry.at,
  host: ({ entry }) => asText(entry.host?.name),
  user: ({ entry }) => asText(entry.user),
  sentence: ({ entry }) => asText(entry.sentence),
  status: ({ entry }) => entry.status,
  objects: ({ entry }) => asText(entry.objects.map(({ id, name }) => name || id).join(', ')),
  changes: ({ entry }) => asText(entry.changes.map(describe).join('\n')),
  message: ({ entry }) => asText(entry.message),
  action: ({ entry }) => asText(entry.request?.action),
  target: ({ entry }) => asText(entry.request?.target),
  source: ({ entry }) => asText(entry.request?.from),
  request: ({ entry }) => asText(entry.request?.id),
}

export const FORMATS = {
  csv: {
    type: 'text/csv; charset=utf-8',
    // Without the byte order mark, Excel does not read UTF-8.
    head: `\uFEFF${Object.keys(COLUMNS).join(',')}\r\n`,
    line: (found: Found) =>
      `${Object.values(COLUMNS)
        .map(cell => cell(found))
        .join(',')}\r\n`,
  },
  jsonl: {
    type: 'application/jsonl',
    head: '',
    /** `record` is the text that was hashed, so that the file can be verified without a host. */
    line({ link }: Found): string {
      if (link === undefined) return ''
      const { chainId, seq, previous, hash, body } = link
      return `${JSON.stringify({ chainId, seq, previous, hash }).slice(0, -1)},"record":${body}}\n`
    },
  },
}

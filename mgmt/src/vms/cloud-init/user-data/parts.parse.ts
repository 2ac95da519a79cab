import { decodeExactly } from '../../../core/lib/decode-text.ts'
import { isMime, type MimePart, mimeParts } from './mime.parse.ts'
import { lineAt, UserDataError } from './problem.rules.ts'

/** A part of user data, in the form in which the guest gets it. */
export interface Part {
  /** Its MIME type, by which cloud-init chooses a handler. */
  type: string
  headers: readonly string[]
  /** Bytes for a compressed part, and for one that is not UTF-8. */
  content: string | Uint8Array
  /** Where a line of the content is in the user's text, such as "Line 3". */
  locate(line: number): string
}

export const CLOUD_CONFIG = 'text/cloud-config'
export const TEMPLATE = 'text/jinja2'
export const SCRIPT = 'text/x-shellscript'
export const ARCHIVE = 'text/cloud-config-archive'

/** The formats of user data, by their first line. */
const FORMATS: readonly (readonly [RegExp, string])[] = [
  [/^#!/, SCRIPT],
  [/^## *template: *jinja\s/i, TEMPLATE],
  [/^#include-once\s/, 'text/x-include-once-url'],
  [/^#include\s/, 'text/x-include-url'],
  [/^#cloud-boothook\s/, 'text/cloud-boothook'],
  [/^#cloud-config-archive\s/, ARCHIVE],
  [/^#cloud-config-jsonp\s/, 'text/cloud-config-jsonp'],
  [/^#part-handler\s/, 'text/part-handler'],
]

const UNSUPPORTED: readonly (readonly [RegExp, string])[] = [
  [/^## *template:/i, 'cloud-init renders only Jinja templates. Write "## template: jinja".'],
  [/^#upstart-job\s/, 'cloud-init no longer supports Upstart jobs.'],
  [/^(#ps1|<powershell>|<script>|rem cmd)/i, 'this is a script for Windows, which cloud-init cannot run.'],
  [/^(H4sI|I2Nsb3Vk|IyEv|Q29udGVudC1U)[\w+/=\s]*$/, 'this is encoded with Base64. Paste the decoded text.'],
]

/** Types for which cloud-init looks at the first line instead. */
const UNSPECIFIC = ['text/plain', 'text/x-not-multipart']

const formatOf = (text: string) => FORMATS.find(([start]) => start.test(text))?.[1]

/** Without a byte order mark and carriage returns, as editors on Windows add them. */
export const plainText = (text: string): string => text.replace(/^\ufeff+/, '').replace(/\r\n?/g, '\n')

/** For PyYAML, a "---" at the end begins a second document. */
function withoutEmptyDocuments(text: string): string {
  const lines = text.split('\n')
  const last = lines.findLastIndex(line => !/^(---(?=\s|$))?\s*(#.*)?$/.test(line))
  return lines.map((line, index) => (index > last && line.startsWith('---') ? '' : line)).join('\n')
}

/** cloud-init takes the format of a template from the first line that it renders. */
function template(text: string): { content: string; skipped: number } {
  const body = text.includes('\n') ? text.slice(text.indexOf('\n') + 1) : ''
  const start = body.trimStart()
  const header = '## template: jinja\n'
  if (formatOf(start) !== undefined)
    return { content: header + start, skipped: lineAt(body, body.length - start.length) - 1 }
  const isNamed = /^(#cloud-config|#!|#cloud-boothook)/m.test(body) && /^(#cloud-config|\{[%#])/.test(start)
  const content = header + (isNamed ? '' : '#cloud-config\n') + withoutEmptyDocuments(body)
  return { content, skipped: isNamed ? 0 : -1 }
}

/** `skipped`: the number of lines that were removed from its beginning. */
function recognise(typed: string, declared: string | undefined): { type: string; content: string; skipped: number } {
  // The two headers are often written in the wrong order.
  const text = typed.replace(/^(#cloud-config) *\n(## *template: *jinja) *\n/i, '$2\n$1\n')
  const start = text.trimStart()
  const skipped = lineAt(text, text.length - start.length) - 1
  const found = formatOf(start)
  const type = found === TEMPLATE ? found : (declared ?? found ?? CLOUD_CONFIG)
  const [, reason] = (found === undefined && UNSUPPORTED.find(([pattern]) => pattern.test(start))) || []
  if (reason !== undefined && declared === undefined) throw new UserDataError(skipped + 1, reason)
  if (type === CLOUD_CONFIG) return { type, content: withoutEmptyDocuments(text), skipped: 0 }
  if (type === ARCHIVE) return { type, content: text, skipped: 0 }
  if (found !== TEMPLATE) return { type, content: start, skipped }
  const made = template(start)
  return { type, content: made.content, skipped: skipped + made.skipped }
}

function textIn(content: Uint8Array): string | undefined {
  const decoded = decodeExactly(content)
  return 'text' in decoded ? plainText(decoded.text) : undefined
}

function fromMime({ type, headers, content, line, isEncoded }: MimePart): Part {
  const text = type.startsWith('text/') ? textIn(content) : undefined
  if (text === undefined) return { type, headers, content, locate: () => `Line ${line}` }
  // As in cloud-init, a part that is declared as a script may be something else.
  const isScript = type === SCRIPT && /^\s*#cloud-/.test(text)
  const declared = isScript || UNSPECIFIC.includes(type) ? undefined : type
  try {
    const { skipped, ...part } = recognise(text.endsWith('\n') ? text : `${text}\n`, declared)
    const locate = (at: number) =>
      isEncoded ? `Line ${at + skipped} of the part that begins in line ${line}` : `Line ${line - 1 + at + skipped}`
    return { ...part, headers, locate }
  } catch (error) {
    throw error instanceof UserDataError ? new UserDataError(line, error.message) : error
  }
}

/** The parts of user data in any of cloud-init's formats; text without a header is cloud-config. Throws `UserDataError`. */
export function partsOf(userData: string): Part[] {
  const text = plainText(userData)
  if (text.trim() === '') return []
  if (isMime(text)) return mimeParts(text).map(fromMime)
  const { skipped, ...part } = recognise(text, undefined)
  return [{ ...part, headers: [], locate: line => `Line ${line + skipped}` }]
}

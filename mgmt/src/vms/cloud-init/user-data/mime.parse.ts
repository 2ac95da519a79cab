import { UserDataError } from './problem.rules.ts'

/** A part of a MIME message (RFC 2046) that holds no further parts. */
export interface MimePart {
  /** In lower case, without parameters. */
  type: string
  /** All but those that describe the type and the encoding, such as `Merge-Type` and the file name. */
  headers: string[]
  content: Uint8Array
  /** The line of the message in which the content begins. */
  line: number
  /** The lines of the content are not those of the message. */
  isEncoded: boolean
}

const MAX_NESTING = 4
const MAX_PARTS = 100

/** Python's library, which `cloud-init devel make-mime` uses, may write a line "From nobody …" first. */
export const isMime = (text: string): boolean => /^\s*(From nobody .*\n)?(Content-Type|MIME-Version):/i.test(text)

function decode(body: string, encoding: string, line: number): Uint8Array {
  const bytesOf = (binary: string) => Uint8Array.from(binary, character => character.charCodeAt(0))
  if (encoding === 'quoted-printable') {
    const byte = (_: string, digits: string) => String.fromCharCode(Number.parseInt(digits, 16))
    return bytesOf(body.replaceAll('=\n', '').replace(/=([0-9A-F]{2})/gi, byte))
  }
  if (encoding !== 'base64') return new TextEncoder().encode(body)
  try {
    return bytesOf(atob(body))
  } catch {
    throw new UserDataError(line, 'this MIME part is not valid Base64.')
  }
}

/** The headers, each unfolded to one line, and the index of the first line after them. */
function headersOf(lines: readonly string[]): { headers: string[]; body: number } {
  const headers: string[] = []
  for (const [index, line] of lines.entries()) {
    if (line.trim() === '') return { headers, body: index + 1 }
    if (/^[ \t]/.test(line) && headers.length > 0) headers.push(`${headers.pop()} ${line.trim()}`)
    else if (/^[\w-]+:/.test(line)) headers.push(line)
    else if (!line.startsWith('From ')) return { headers, body: index }
  }
  return { headers, body: lines.length }
}

function partsIn(lines: readonly string[], first: number, depth: number): MimePart[] {
  const { headers, body } = headersOf(lines)
  const header = (name: string) =>
    headers.find(each => each.toLowerCase().startsWith(`${name}:`))?.slice(name.length + 1) ?? ''
  const type = header('content-type').split(';', 1)[0]?.trim().toLowerCase() || 'text/plain'
  if (!type.startsWith('multipart/')) {
    const encoding = header('content-transfer-encoding').trim().toLowerCase()
    const line = first + body
    const content = decode(lines.slice(body).join('\n'), encoding, line)
    const others = headers.filter(each => !/^(content-(type|transfer-encoding)|mime-version):/i.test(each))
    return [{ type, headers: others, content, line, isEncoded: encoding === 'base64' }]
  }
  if (depth >= MAX_NESTING) throw new UserDataError(first, 'the MIME parts are nested too deeply.')
  const [, quoted, bare] = /boundary=(?:"([^"]+)"|([^\s;]+))/i.exec(header('content-type')) ?? []
  const boundary = `--${quoted ?? bare}`
  const closing = lines.findIndex(line => line.trimEnd() === `${boundary}--`)
  const inside = closing < 0 ? lines : lines.slice(0, closing)
  const starts = inside.flatMap((line, index) => (line.trimEnd() === boundary ? [index + 1] : []))
  if (starts.length === 0) throw new UserDataError(first, 'no line matches the boundary of this MIME message.')
  return starts.flatMap((start, index) => {
    const next = starts[index + 1]
    return partsIn(inside.slice(start, next === undefined ? undefined : next - 1), first + start, depth + 1)
  })
}

/** The parts of a message whose lines end in "\n". Throws `UserDataError`. */
export function mimeParts(text: string): MimePart[] {
  const lines = text.trimStart().split('\n')
  const parts = partsIn(lines, text.split('\n').length - lines.length + 1, 0)
  const surplus = parts[MAX_PARTS]
  if (surplus !== undefined) throw new UserDataError(surplus.line, `use at most ${MAX_PARTS} MIME parts.`)
  return parts
}

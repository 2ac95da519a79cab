/** Decodes a text file as editors and shells of all systems save it. Pure. */

const BYTE_ORDER_MARKS = [
  { encoding: 'utf-16le', mark: [0xff, 0xfe] },
  { encoding: 'utf-16be', mark: [0xfe, 0xff] },
] as const

/** An answer file begins with ASCII: in UTF-16 every second byte of that is zero. */
function encodingOf(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  const marked = BYTE_ORDER_MARKS.find(({ mark }) => mark.every((byte, index) => bytes[index] === byte))
  if (marked !== undefined) return marked.encoding
  const [first, second] = bytes
  if (first === 0 && second !== 0 && second !== undefined) return 'utf-16be'
  return second === 0 && first !== 0 ? 'utf-16le' : 'utf-8'
}

export type Decoded = { text: string } | { line: number; message: string }

/**
 * UTF-8 or UTF-16, with or without a byte order mark. Other encodings are refused, not guessed, because the file may
 * contain a password.
 */
export function decodeText(bytes: Uint8Array): Decoded {
  const encoding = encodingOf(bytes)
  try {
    return { text: new TextDecoder(encoding, { fatal: true }).decode(bytes) }
  } catch {
    const [before = ''] = new TextDecoder(encoding).decode(bytes).split('\ufffd', 1)
    return { line: before.split('\n').length, message: 'is not UTF-8 text; save it as UTF-8' }
  }
}

/** The YAML library does not know files whose lines end in a carriage return alone. */
export const withLineFeeds = (text: string): string => (text.includes('\n') ? text : text.replaceAll('\r', '\n'))

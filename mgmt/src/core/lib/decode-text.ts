// In browsers, this entry uses their decoders instead of 180 KiB of tables.
import { legacyHookDecode } from '@exodus/bytes/encoding-browser.js'

/** The encoding that a label names, or null. */
export { normalizeEncoding } from '@exodus/bytes/encoding-browser.js'

/**
 * The text of a user's file, by "decode" of the Encoding Standard: a byte order mark decides, and otherwise the encoding
 * that the file's format declares. Undecodable bytes become U+FFFD.
 */
export const decodeText = (bytes: Uint8Array, declared = 'utf-8'): string => legacyHookDecode(bytes, declared)

export type Decoded = { text: string } | { line: number; message: string }

/** For files that may contain a password or a key: the exact text, or the first line that is not text. */
export function decodeExactly(bytes: Uint8Array): Decoded {
  const text = decodeText(bytes)
  const at = text.search(/[\0\ufffd]/)
  if (at === -1) return { text }
  return { line: text.slice(0, at).split('\n').length, message: 'is not UTF-8 text; save it as UTF-8' }
}

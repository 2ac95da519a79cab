import { decodeText, normalizeEncoding } from '../../core/lib/decode-text.ts'

/** Descriptors and manifests are read into memory. */
export const MAX_DESCRIPTOR_BYTES = 4 * 1024 * 1024

/** VMware's names of code pages that the Encoding Standard knows under another label. */
const LABELS: readonly [RegExp, string][] = [
  [/^windows-932/i, 'shift_jis'],
  [/^windows-936/i, 'gbk'],
  [/^windows-949/i, 'euc-kr'],
  [/^windows-950/i, 'big5'],
]

/**
 * The code page in `.encoding` of VMware's files or in the XML declaration. A declaration of Unicode says nothing that
 * the byte order mark does not, and .NET declares UTF-16 in files that it saves as UTF-8.
 */
export function declaredEncoding(text: string): string | undefined {
  const name = /(?:^[ \t]*\.?|<\?xml[^>]{1,64})encoding[ \t]*=[ \t]*["']?([\w-]+)/im.exec(text)?.[1] ?? ''
  const encoding = normalizeEncoding(LABELS.find(([pattern]) => pattern.test(name))?.[1] ?? name)
  return encoding === null || encoding.startsWith('utf') ? undefined : encoding
}

/** The declaration is ASCII, so it can be read before the encoding is known. */
export const decodeDescriptor = (bytes: Uint8Array): string => decodeText(bytes, declaredEncoding(decodeText(bytes)))

/** The lines of a text without the space around them. VMware pads some files with zero bytes. */
export const linesOf = (text: string): string[] =>
  text
    .replaceAll('\0', '')
    .split(/\r\n|[\r\n]/)
    .map(line => line.trim())

export const isBlankOrComment = (line: string): boolean => line === '' || line.startsWith('#')

/** A line `key = "value"` of VMware's files; the quotes are optional. Undefined for any other line. */
export function settingIn(line: string): { key: string; value: string } | undefined {
  const equals = line.indexOf('=')
  const key = line.slice(0, Math.max(0, equals)).trim()
  const [, quoted, bare] = /^(?:"([^"]*)"\s*|([^"#]*))(?:#.*)?$/s.exec(line.slice(equals + 1).trim()) ?? []
  const value = quoted ?? bare?.trim()
  return value === undefined || !/^[^\s"]+$/.test(key) ? undefined : { key, value }
}

import { ApiError } from '../../core/api/errors.ts'

/** A guest chooses its file names: they are any bytes but NUL and "/", and need not be text. */

/** Control characters, and those that change the direction of text. */
const DECEPTIVE = /[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}\ufffd]/gu
const ESCAPE = /(%[0-9A-Fa-f]{2})/

const escaped = (byte: number) => `%${byte.toString(16).toUpperCase().padStart(2, '0')}`

export const shownName = (name: Buffer): string => name.toString().replace(DECEPTIVE, '\ufffd')

/** Text from which `namesIn` gets the same bytes. An ordinary name stays as it is. */
export function escapedName(name: Buffer): string {
  const text = name.toString()
  if (text === shownName(name) && !text.includes('\ufffd') && !ESCAPE.test(text)) return text
  const isPlain = (byte: number) => byte >= 0x20 && byte < 0x7f && byte !== 0x25
  return Array.from(name, byte => (isPlain(byte) ? String.fromCharCode(byte) : escaped(byte))).join('')
}

const bytesOfName = (name: string): Buffer =>
  Buffer.concat(name.split(ESCAPE).map((part, at) => (at % 2 ? Buffer.from(part.slice(1), 'hex') : Buffer.from(part))))

/** The names in a path of the API. */
export function namesIn(path: string): Buffer[] {
  const names = path.split('/').map(bytesOfName)
  if (names.some(name => name.includes(0) || name.includes('/') || name.toString() === '..'))
    throw new ApiError('invalid_request', 'Enter a path from the top of the file system, without "..".')
  return names.filter(name => !['', '.'].includes(name.toString()))
}

export const pathOf = (names: readonly Buffer[]): string => `/${names.map(escapedName).join('/')}`

export const bytesOfPath = (names: readonly Buffer[]): Buffer =>
  Buffer.concat(names.length === 0 ? [Buffer.from('/')] : names.flatMap(name => [Buffer.from('/'), name]))

/** The value of `Content-Disposition` (RFC 6266). */
export function attachment(name: string): string {
  const safe = name.replace(/[\ufffd/\\]/g, '_').toWellFormed()
  const encoded = encodeURIComponent(safe).replace(/['()*]/g, each => escaped(each.charCodeAt(0)))
  return `attachment; filename="${safe.replace(/[^\w .+-]/g, '_')}"; filename*=UTF-8''${encoded}`
}

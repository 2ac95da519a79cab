/** A checksum, and how it is computed. */
export interface Checksum {
  algorithm: 'sha256' | 'sha512'
  /** Lower-case hexadecimal digits. */
  digest: string
}

/** The longest path, and a digest. */
const MAX_LINE = 4300
const DIGITS = { 64: 'sha256', 128: 'sha512' } as const

function checksumOf(digits: string): Checksum | undefined {
  const algorithm = DIGITS[digits.length as keyof typeof DIGITS]
  return algorithm && /^[0-9a-f]+$/i.test(digits) ? { algorithm, digest: digits.toLowerCase() } : undefined
}

interface Line {
  /** Relative to the folder in which the list was made; empty for a digest alone. */
  path: string
  checksum: Checksum
}

/** The forms of a line: `DIGEST  name` and `DIGEST *name` (sha256sum), `SHA256 (name) = DIGEST` (BSD), a digest alone. */
function parseLine(line: string): Line | undefined {
  const text = line.trim()
  if (text.length > MAX_LINE) return undefined
  const [, bsdName, bsdDigits] = /^SHA-?(?:256|512) ?\((.+)\) ?= ?([0-9a-f]+)$/i.exec(text) ?? []
  const [, digits = '', name = ''] = /^\\?([0-9a-f]{64,128})(?:\s+\*?(.+))?$/i.exec(text) ?? []
  const checksum = checksumOf(bsdDigits ?? digits)
  return checksum && { path: (bsdName ?? name).replace(/\\+/g, '/').replace(/^(\.\/)+/, ''), checksum }
}

/** Parses a checksum that a user entered: digits, optionally with the name of the algorithm or of the file. */
export function parseChecksum(text: string): Checksum | undefined {
  const plain = text.trim().replace(/^sha-?(256|512)\s*[:=]\s*/i, '')
  return parseLine(plain)?.checksum ?? checksumOf(plain.replace(/[\s:-]/g, ''))
}

const nameIn = (path: string): string => path.slice(path.lastIndexOf('/') + 1)
const folderOf = (path: string): string => path.slice(0, path.lastIndexOf('/') + 1)

/**
 * The checksum of a file in a list. `path` is that of the file's URL, and `listPath` that of the list's.  A list with a
 * single checksum applies regardless of the file name in it: such files often name the build behind a link called
 * "latest". This does not apply to the list of a `folder`, which may lack the file.
 */
export function checksumFor(
  path: string,
  list: string,
  { of = 'file', listPath = '' }: { of?: 'file' | 'folder'; listPath?: string } = {},
): Checksum | undefined {
  const lines = list.split(/\r\n|[\r\n]/).flatMap(line => parseLine(line) ?? [])
  const sameName = lines.filter(line => nameIn(line.path) === nameIn(path)).reverse()
  const exact = sameName.find(line => folderOf(listPath) + line.path === path)
  // The list is somewhere else, or was made in a folder further up.
  const [closest] = sameName
    .filter(line => `/${path}`.endsWith(`/${line.path}`))
    .sort((a, b) => b.path.length - a.path.length)
  // If all lines have the same folder, it is the one in which the files were built.
  const isOneFolder = new Set((of === 'file' ? sameName : lines).map(line => folderOf(line.path))).size === 1
  const [only, ...others] = lines
  const isOnlyMeant = others.length === 0 && (of === 'file' || only?.path === '')
  return (exact ?? closest ?? (isOneFolder ? sameName[0] : undefined) ?? (isOnlyMeant ? only : undefined))?.checksum
}

/** Names of lists, the most likely first; "*" stands for the name of the file. */
const LISTS = [
  ...['SHA256SUMS', 'SHA512SUMS', '*.sha256', '*.sha512'],
  ...['sha256sums', 'CHECKSUM', '*.sha256sum', '*.sha512sum'],
  ...['sha256sum.txt', 'sha256sums.txt', 'SHA256SUMS.txt', 'checksums.txt'],
  ...['*.CHECKSUM', '*.SHA256', 'CHECKSUM.SHA256', 'sha512sums'],
]

/** Where publishers store the checksums of a file: for all files in its folder, or for it alone. */
export function checksumUrls(url: string): { address: string; of: 'file' | 'folder' }[] {
  const { origin, pathname } = new URL(url)
  const file = `${origin}${pathname}`
  return LISTS.map(name =>
    name.startsWith('*')
      ? { address: file + name.slice(1), of: 'file' }
      : { address: new URL(name, file).href, of: 'folder' },
  )
}

export interface ManifestEntry {
  file: string
  algorithm: 'sha1' | 'sha256' | 'sha512'
  digest: string
}

/** The length of a digest tells its algorithm; tools spell the names differently (`SHA256`, `SHA2-256`). */
const ALGORITHMS: Readonly<Record<number, ManifestEntry['algorithm']>> = { 40: 'sha1', 64: 'sha256', 128: 'sha512' }
const MAX_LINE = 1024

function entryOf(line: string): ManifestEntry | undefined {
  if (line.length > MAX_LINE) return undefined
  const { file, digest = '' } =
    /^SHA[\d-]{1,6}\s*\((?<file>.+)\)\s*=\s*(?<digest>[0-9a-f]+)$/i.exec(line)?.groups ??
    /^(?<digest>[0-9a-f]+)\s+\*?(?<file>\S.*)$/i.exec(line)?.groups ??
    {}
  const algorithm = ALGORITHMS[digest.length]
  if (file === undefined || algorithm === undefined) return undefined
  return { file: file.trim().replace(/^\.\//, ''), algorithm, digest: digest.toLowerCase() }
}

/**
 * The lines of an OVF manifest, `SHA256(disk1.vmdk)= DIGEST`, or those of sha256sum. `badLine` is the number of the
 * first line that is neither: the file that it names would go unchecked.
 */
export function parseManifest(text: string): { entries: ManifestEntry[]; badLine: number | undefined } {
  const entries: ManifestEntry[] = []
  for (const [index, raw] of text.split(/\r\n|\r|\n/).entries()) {
    const line = raw.replaceAll('\0', '').trim()
    if (line === '' || line.startsWith('#')) continue
    const entry = entryOf(line)
    if (entry === undefined) return { entries, badLine: index + 1 }
    entries.push(entry)
  }
  return { entries, badLine: undefined }
}

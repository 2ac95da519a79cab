import { percentDecoded, type SourceFile } from './source.rules.ts'

/** An `href` is a URI, macOS decomposes accents in file names, and Windows ignores their case. */
const loosely = (name: string) => percentDecoded(name).normalize('NFC').toLowerCase()

/** Finds the files that a descriptor or a manifest names among the available ones. */
export function fileFinder(names: readonly string[]) {
  const exact = new Set(names)
  const similar = new Map<string, string | undefined>()
  // Files whose normalised names collide must match exactly.
  for (const name of exact) similar.set(loosely(name), similar.has(loosely(name)) ? undefined : name)
  const find = (name: string): string | undefined =>
    exact.has(name) ? name : (similar.get(loosely(name)) ?? similar.get(loosely(name.slice(name.lastIndexOf('/') + 1))))

  /** The file, or its chunks in their order; undefined when any of them is missing. */
  return ({ name, chunks }: SourceFile): string[] | undefined => {
    const whole = find(name)
    if (whole !== undefined) return [whole]
    const found: string[] = []
    for (;;) {
      const chunk = find(`${name}.${String(found.length).padStart(9, '0')}`)
      if (chunk === undefined) break
      found.push(chunk)
    }
    // A chunk after a gap means that one is missing.
    const hasLater =
      found.length > 0 && names.filter(each => each.slice(0, -9) === found[0]?.slice(0, -9)).length > found.length
    return found.length === 0 || found.length < (chunks ?? 0) || hasLater ? undefined : found
  }
}

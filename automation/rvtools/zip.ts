import { unzipSync } from 'fflate/browser'
import { UnreadableExport } from './grid.ts'

/** Of a file, and of all that is extracted from it. A string cannot be much longer. */
export const MAX_BYTES = 400 * 2 ** 20

export const tooLarge = (name: string) =>
  new UnreadableExport(`${name} has more than ${MAX_BYTES / 2 ** 20} MiB of data. Export one vCenter at a time.`)

export type Zip = ReturnType<typeof openZip>

/** An entry is never extracted beyond the size that it declares, so the limit holds for any archive. */
export function openZip(name: string, bytes: Uint8Array) {
  const damaged = () => new UnreadableExport(`${name} is damaged or truncated. Copy it again.`)
  const sizes = new Map<string, number>()
  const extract = (wanted?: string) => {
    try {
      return unzipSync(bytes, {
        filter(entry) {
          if (wanted === undefined) sizes.set(entry.name, (sizes.get(entry.name) ?? 0) + entry.originalSize)
          return entry.name === wanted
        },
      })
    } catch {
      throw damaged()
    }
  }
  extract()
  let extracted = 0
  return {
    paths: [...sizes.keys()],
    damaged,
    read(path: string): Uint8Array {
      extracted += sizes.get(path) ?? 0
      if (extracted > MAX_BYTES) throw tooLarge(name)
      const content = extract(path)[path]
      if (content === undefined || content.length !== sizes.get(path)) throw damaged()
      return content
    },
  }
}

import { createOverlay } from '../../system/disks/qemu-img.layers.ts'
import * as files from '../../system/files/files.ts'
import type { DiskFile } from '../storage.driver.ts'

/** The cluster size of qcow2. An empty cluster takes no space. */
const CLUSTER = 65_536

interface Content {
  sizeBytes: number
  parts: { at: number; bytes: Buffer }[]
}

async function read(path: string): Promise<Content> {
  const sizeBytes = (await files.measure(path))?.sizeBytes ?? 0
  const content = await files.readAt(path, 0, sizeBytes)
  const all = Array.from({ length: Math.ceil(sizeBytes / CLUSTER) }, (_, index) => index * CLUSTER)
  const parts = all.map(at => ({ at, bytes: Buffer.from(content.subarray(at, at + CLUSTER)) }))
  return { sizeBytes, parts: parts.filter(({ bytes }) => bytes.some(byte => byte !== 0)) }
}

/**
 * Creates identical files for the same `of`: a tool creates the first one, and the others are copies that need no
 * process.
 */
export function identicalFiles() {
  let last: { of: string; content: Promise<Content> } | undefined
  return async (path: string, of: string, make: () => Promise<void>): Promise<void> => {
    const known = last?.of === of ? await last.content.catch(() => undefined) : undefined
    if (known !== undefined) return await files.createSparse(path, known.sizeBytes, known.parts)
    const content = make().then(() => read(path))
    last = { of, content }
    await content
  }
}

/** Creates empty overlays. Linked clones need many with the same backing file. */
export function overlayCreator(make = createOverlay) {
  const create = identicalFiles()
  return async (path: string, base: DiskFile, sizeBytes: number): Promise<void> =>
    await create(path, JSON.stringify([base.path, base.format, sizeBytes]), () => make(path, base, sizeBytes))
}

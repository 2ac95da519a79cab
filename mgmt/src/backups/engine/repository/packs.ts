import { createHash } from 'node:crypto'
import { free } from '../../../system/free-buffer.ts'
import type { Backend } from '../backends/backend.ts'
import { failureIn, failureOf } from '../failure.rules.ts'
import type { IndexedPack } from './blob-index.ts'
import { asSealed, unseal } from './crypto.ts'
import { idOf, isId, type OpenRepository, packName } from './repository.ts'

/** Packs as whole files, without the index. */

const READ_BYTES = 8 * 1024 ** 2
/** restic's limit. */
const MAX_HEADER_BYTES = 16 * 1024 ** 2 + 4

/** The sizes of the packs, by id. */
export async function listPacks(backend: Backend): Promise<Map<string, number>> {
  const sizes = new Map<string, number>()
  for await (const file of backend.list('data'))
    if (isId(idOf(file)) && file.name === packName(idOf(file))) sizes.set(idOf(file), file.sizeBytes)
  return sizes
}

/** An I/O error names the pack, unless it passes or the whole disk has failed. */
async function readPart(backend: Backend, id: string, range: { offset: number; length: number }) {
  for (let attempt = 0; attempt < 2; attempt++) {
    try {
      return await backend.get(packName(id), range)
    } catch (error) {
      if (failureOf(error) !== 'io_error' || (await backend.get('config')) === undefined) throw error
    }
  }
  throw failureIn([id], 'io_error', `the file ${packName(id)} cannot be read`)
}

/** Whether a pack has the hash that it is named after. A second attempt keeps a faulty download from passing for damage. */
export async function isPackIntact(backend: Backend, id: string, sizeBytes: number): Promise<boolean> {
  for (let attempt = 0; attempt < 2; attempt++) {
    const hash = createHash('sha256')
    for (let offset = 0; offset < sizeBytes; offset += READ_BYTES) {
      const bytes = await readPart(backend, id, { offset, length: Math.min(READ_BYTES, sizeBytes - offset) })
      if (bytes === undefined) break
      hash.update(bytes)
      free(bytes)
    }
    if (hash.digest('hex') === id) return true
  }
  return false
}

/** The blobs that the end of a pack lists; none when that is damaged. */
export async function readHeader(repository: OpenRepository, id: string, sizeBytes: number) {
  const readBefore = async (end: number, length: number) => {
    const isPossible = length > 0 && length <= Math.min(end, MAX_HEADER_BYTES)
    const bytes = isPossible ? await repository.backend.get(packName(id), { offset: end - length, length }) : undefined
    return bytes?.length === length ? bytes : undefined
  }
  const sealed = await readBefore(sizeBytes - 4, (await readBefore(sizeBytes, 4))?.readUInt32LE() ?? 0)
  const header = (sealed && unseal(repository.key, asSealed(sealed))) ?? Buffer.alloc(0)
  const blobs: IndexedPack['blobs'] = []
  for (let at = 0, offset = 0; at < header.length;) {
    // The types 0 and 1 are data and trees; 2 and 3 are the same, compressed.
    const type = header.readUInt8(at)
    const entryBytes = type < 2 ? 37 : 41
    if (type > 3 || at + entryBytes > header.length) return []
    const length = header.readUInt32LE(at + 1)
    const plainLength = type < 2 ? 0 : header.readUInt32LE(at + 5)
    at += entryBytes
    const blobId = header.toString('hex', at - 32, at)
    blobs.push({ id: blobId, type: type % 2 ? 'tree' : 'data', offset, length, uncompressed_length: plainLength })
    offset += length
    if (offset > sizeBytes) return []
  }
  return blobs
}

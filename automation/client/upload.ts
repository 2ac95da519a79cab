import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { open } from 'node:fs/promises'
import type { Upload } from '../../ui/src/api/types.ts'
import type { Client } from './client.ts'
import { failure, hasCode } from './errors.ts'

const CHUNK_BYTES = 8 * 2 ** 20
const MIN_CHUNK_BYTES = 64 * 2 ** 10

export interface TransferOptions {
  signal?: AbortSignal | undefined
  onBytes?: (done: number) => void
}

export async function sha256Of(file: string, { signal, onBytes }: TransferOptions = {}): Promise<string> {
  const hash = createHash('sha256')
  const stream = createReadStream(file, { signal, highWaterMark: 2 ** 20 })
  for await (const chunk of stream) {
    hash.update(chunk)
    onBytes?.(stream.bytesRead)
  }
  return hash.digest('hex')
}

/** Sends a file to an upload, from the upload's offset on. The caller creates and completes the upload. */
export async function sendFile(
  client: Client,
  upload: Pick<Upload, 'id' | 'offset' | 'sizeBytes'>,
  file: string,
  { signal, onBytes }: TransferOptions = {},
): Promise<void> {
  const path = `/uploads/${upload.id}`
  const handle = await open(file)
  let [offset, chunkBytes] = [upload.offset, CHUNK_BYTES]
  try {
    while (offset < upload.sizeBytes) {
      const buffer = Buffer.allocUnsafe(Math.min(chunkBytes, upload.sizeBytes - offset))
      const { bytesRead } = await handle.read({ buffer, position: offset })
      if (bytesRead === 0) throw failure('verification_failed', `${file} was truncated during the upload.`)
      try {
        const headers = { 'upload-offset': String(offset) }
        await client.request('PATCH', path, { body: buffer.subarray(0, bytesRead), headers, signal })
        offset += bytesRead
      } catch (error) {
        // A proxy may limit the size of requests.
        if (chunkBytes > MIN_CHUNK_BYTES && hasCode(error, 'too_large')) chunkBytes /= 2
        else if (hasCode(error, 'offset_mismatch') && error.afterLostResponse) {
          offset = (await client.get<Upload>(path, { signal })).offset
        } else throw error
      }
      onBytes?.(offset)
    }
  } finally {
    await handle.close()
  }
}

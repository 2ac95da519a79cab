import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { open } from 'node:fs/promises'
import type { Upload } from '../../mgmt/api-types.ts'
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

/** Reads up to `length` bytes; fewer at the end. */
export type ReadAt = (position: number, length: number) => Promise<Buffer>

type Target = Pick<Upload, 'id' | 'offset' | 'sizeBytes'>

/** Sends content to an upload, from the upload's offset on. The caller creates and completes the upload. */
export async function sendContent(
  client: Client,
  upload: Target,
  read: ReadAt,
  { signal, onBytes }: TransferOptions = {},
): Promise<void> {
  const path = `/uploads/${upload.id}`
  let { offset } = upload
  let chunkBytes = CHUNK_BYTES
  while (offset < upload.sizeBytes) {
    const body = await read(offset, Math.min(chunkBytes, upload.sizeBytes - offset))
    try {
      await client.request('PATCH', path, { body, headers: { 'upload-offset': String(offset) }, signal })
      offset += body.length
    } catch (error) {
      // A proxy may limit the size of requests.
      if (chunkBytes > MIN_CHUNK_BYTES && hasCode(error, 'too_large')) chunkBytes /= 2
      else if (hasCode(error, 'offset_mismatch') && error.afterLostResponse) {
        offset = (await client.get<Upload>(path, { signal })).offset
      } else throw error
    }
    onBytes?.(offset)
  }
}

export async function sendFile(client: Client, upload: Target, file: string, options?: TransferOptions): Promise<void> {
  const handle = await open(file)
  const read: ReadAt = async (position, length) => {
    const { buffer, bytesRead } = await handle.read({ buffer: Buffer.allocUnsafe(length), position })
    if (bytesRead === 0) throw failure('verification_failed', `${file} was truncated during the upload.`)
    return buffer.subarray(0, bytesRead)
  }
  await sendContent(client, upload, read, options).finally(() => handle.close())
}

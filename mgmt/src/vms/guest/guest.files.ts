import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import { Chunk, Handle, Written } from './agent.parse.ts'
import type { Ask } from './agent.ts'
import { GUEST_LIMITS } from './guest.rules.ts'

const READ_BYTES = 512 * 1024
/** An agent returns full chunks except at the end of a file, so a file needs at most this many reads. */
const MAX_READS = 1000
/** Commands are sent to libvirt as one line of text, which is slow to parse when it is long. */
const WRITE_BYTES = 48 * 1024

async function withFile<T>(ask: Ask, path: string, mode: 'rb' | 'wb', use: (handle: number) => Promise<T>): Promise<T> {
  const handle = await ask('guest-file-open', Handle, { path, mode })
  try {
    return await use(handle)
  } finally {
    await ask('guest-file-close', z.unknown(), { handle }).catch(() => {})
  }
}

/** A complete file of the guest. Throws `too_large`. */
export async function readGuestFile(ask: Ask, path: string): Promise<Buffer> {
  return await withFile(ask, path, 'rb', async handle => {
    const parts: Buffer[] = []
    let size = 0
    for (;;) {
      const chunk = await ask('guest-file-read', Chunk, { handle, count: READ_BYTES })
      const bytes = Buffer.from(chunk['buf-b64'], 'base64')
      size += bytes.length
      if (size > GUEST_LIMITS.fileBytes)
        throw new ApiError('too_large', 'The file is larger than 16 MiB. Copy it over the network.')
      parts.push(bytes)
      if (chunk.eof || bytes.length === 0) return Buffer.concat(parts)
      if (parts.length === MAX_READS)
        throw new ApiError(
          'unavailable',
          'The guest agent returns the file in too many chunks. Copy it over the network.',
        )
    }
  })
}

/** Writes a file in the guest, replacing an existing one. After a failure, the part written so far remains. */
export async function writeGuestFile(ask: Ask, path: string, content: Buffer): Promise<void> {
  await withFile(ask, path, 'wb', async handle => {
    for (let at = 0; at < content.length;) {
      const part = content.subarray(at, at + WRITE_BYTES)
      const { count } = await ask('guest-file-write', Written, { handle, 'buf-b64': part.toString('base64') })
      if (count < 1 || count > part.length) throw new ApiError('unavailable', 'The guest did not write the whole file.')
      at += count
    }
    await ask('guest-file-flush', z.unknown(), { handle })
  })
}

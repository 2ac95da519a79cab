import { createHash } from 'node:crypto'
import { createWriteStream } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { ApiError } from '../../core/api/errors.ts'
import type { UpdateKeys } from '../../core/lib/signatures.ts'
import {
  isNoSpace,
  listNames,
  makeDirectory,
  modifiedAt,
  move,
  remove,
  removeTree,
  stream,
} from '../../system/files/files.ts'
import { IdleTimeoutError, withIdleTimeout } from '../../system/idle-timeout.ts'
import type { ExtensionName } from './extension.schema.ts'
import { type ExtensionHead, HEAD_BYTES, isSigned, parseExtensionHead } from './extension-file.schema.ts'

/**
 * Uploaded extensions: one file per version, because the host may roll back. A file gets its final name only after it
 * is verified.
 */

/** Milliseconds without data after which an upload is aborted. */
const IDLE_MS = 60_000
/** Versions whose extensions are kept: the newest. */
const KEPT = 3
const INCOMING = 'incoming'

/** Directories have the names of versions, which begin with a digit. */
const isVersion = (name: string) => /^\d/.test(name)
const failed = (message: string) => new ApiError('verification_failed', message)

const REASONS = {
  not_an_extension: 'This file is not a LimiQuantix system extension. Choose a file that ends in .lqxextension.',
  wrong_signature:
    'This file was not signed with the key that this host trusts, or it was modified. Get a new copy from the publisher of your images.',
} as const

/** Streams an extension whose header passes `accept`, and throws at the end unless the content matches the header. */
async function* verified(
  chunks: AsyncIterable<Buffer>,
  keys: UpdateKeys,
  accept: (head: ExtensionHead) => void,
): AsyncGenerator<Buffer, void> {
  let begin: Buffer = Buffer.alloc(0)
  let head: ExtensionHead | undefined
  let bytes = 0
  const hash = createHash('sha256')
  for await (const chunk of chunks) {
    let content = chunk
    if (head === undefined) {
      begin = Buffer.concat([begin, chunk])
      if (begin.length < HEAD_BYTES) continue
      const block = begin.subarray(0, HEAD_BYTES)
      head = parseExtensionHead(block)
      if (head === undefined) throw failed(REASONS.not_an_extension)
      if (!isSigned(block, keys)) throw failed(REASONS.wrong_signature)
      accept(head)
      content = begin.subarray(HEAD_BYTES)
      yield block
    }
    bytes += content.length
    if (bytes > head.bytes) break
    hash.update(content)
    yield content
  }
  if (head === undefined) throw failed(REASONS.not_an_extension)
  if (bytes !== head.bytes || hash.digest('hex') !== head.sha256) {
    throw failed('The file was truncated or damaged during the transfer. Upload it again.')
  }
}

export function extensionUploads(directory: string, { idleMs = IDLE_MS }: { idleMs?: number } = {}) {
  const removeOld = async () => {
    const versions = (await listNames(directory)).filter(isVersion)
    const dated = await Promise.all(
      versions.map(async version => ({ version, at: (await modifiedAt(join(directory, version))) ?? 0 })),
    )
    for (const { version } of dated.sort((a, b) => b.at - a.at).slice(KEPT)) await removeTree(join(directory, version))
  }
  const has = async (name: ExtensionName, version: string) => (await listNames(join(directory, version))).includes(name)
  return {
    /** Rejects with `verification_failed`, `no_space`, or the error of `accept`; what was there before is kept then. */
    async receive(stream: Readable, keys: UpdateKeys, accept: (head: ExtensionHead) => void): Promise<ExtensionHead> {
      const incoming = join(directory, INCOMING)
      let head: ExtensionHead | undefined
      const take = (read: ExtensionHead) => {
        accept(read)
        head = read
      }
      await makeDirectory(directory, 0o700)
      try {
        const chunks = Readable.from(verified(withIdleTimeout(stream, idleMs), keys, take), { objectMode: false })
        await pipeline(chunks, createWriteStream(incoming, { mode: 0o600 }))
        if (head === undefined) throw failed(REASONS.not_an_extension)
        await makeDirectory(join(directory, head.version), 0o700)
        await move(incoming, join(directory, head.version, head.name))
        await removeOld()
        return head
      } catch (error) {
        await remove(incoming)
        if (isNoSpace(error)) {
          const message = 'The system disk of the host is full. Delete support bundles or old logs.'
          throw new ApiError('no_space', message, { cause: error })
        }
        if (error instanceof IdleTimeoutError) {
          const message = `The upload was interrupted: ${error.message}. Upload it again.`
          throw new ApiError('unavailable', message, { cause: error })
        }
        throw error
      }
    },

    has,

    async open(name: ExtensionName, version: string): Promise<Readable | undefined> {
      return (await has(name, version)) ? stream(join(directory, version, name)) : undefined
    },
  }
}

import { createHash } from 'node:crypto'
import { createWriteStream } from 'node:fs'
import { mkdir, readFile, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { ApiError } from '../../core/api/errors.ts'
import type { UpdateKeys } from '../../core/lib/signatures.ts'
import { isNoSpace, modifiedAt, readText, replaceFile, spaceOf, stream, sync } from '../../system/files/files.ts'
import { IdleTimeoutError, withIdleTimeout } from '../../system/idle-timeout.ts'
import { HEAD_REASONS, Manifest, PART_NAMES, type PartName, readHead, totalBytes } from './bundle.format.ts'
import { extensionsIn } from './staged-extensions.ts'
import { levelIn } from './staged-level.ts'
import type { StageOptions, StagingArea } from './update.driver.ts'

/**
 * Storage for the parts of an update before its installation. They are in `incoming` while they arrive, and become
 * `staged` atomically when everything was verified. The next start removes an interrupted `incoming`.
 */

/** Space to leave free for other data on the file system. */
const LEAVE_FREE_BYTES = 256 * 1024 ** 2
const MANIFEST = 'manifest.json'
/** The signed beginning of the file, so that another host can verify it too. */
const HEAD = 'head'
/** Milliseconds without data after which an upload is aborted. */
const IDLE_MS = 60_000

/** File names from which systemd-sysupdate gets version and partition UUID (rootfs-overlay, sysupdate.d). */
export function partFile(manifest: Manifest, part: PartName): string {
  const uuid = (hex: string) => hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5')
  const { version, rootHash } = manifest
  switch (part) {
    case 'root':
      return `root_${version}_${uuid(rootHash.slice(0, 32))}.raw`
    case 'verity':
      return `verity_${version}_${uuid(rootHash.slice(32))}.raw`
    case 'kernel':
      return `limiquantix_${version}.efi`
  }
}

const failed = (message: string) => new ApiError('verification_failed', message)

/** Reads a stream in pieces of the requested size. */
class Source {
  private readonly chunks: AsyncGenerator<Buffer, undefined>
  private rest: Buffer = Buffer.alloc(0)

  constructor(stream: Readable, idleMs: number) {
    this.chunks = withIdleTimeout(stream, idleMs)
  }

  /** Releases the stream. Unread data stays in it. */
  async close(): Promise<void> {
    await this.chunks.return(undefined)
  }

  /** Up to `most` bytes; undefined at the end. */
  async next(most: number): Promise<Buffer | undefined> {
    if (this.rest.length === 0) {
      const { done, value } = await this.chunks.next()
      if (done === true) return undefined
      this.rest = value
      if (this.rest.length === 0) return await this.next(most)
    }
    const piece = this.rest.subarray(0, most)
    this.rest = this.rest.subarray(piece.length)
    return piece
  }
}

async function headOf(source: Source, keys: UpdateKeys) {
  let bytes: Buffer = Buffer.alloc(0)
  for (;;) {
    const head = readHead(bytes, keys)
    if (head.kind === 'refused') throw failed(HEAD_REASONS[head.reason])
    if (head.kind === 'read') return { ...head, bytes }
    const piece = await source.next(head.needed - bytes.length)
    if (piece === undefined) throw failed('The file is truncated. Upload it again.')
    bytes = Buffer.concat([bytes, piece])
  }
}

/** Writes one part and verifies its hash. */
async function writePart(
  source: Source,
  path: string,
  part: Manifest['parts'][PartName],
  report: (bytes: number) => void,
): Promise<void> {
  const hash = createHash('sha256')
  const file = createWriteStream(path, { mode: 0o600, flush: true, highWaterMark: 4 * 1024 * 1024 })
  const ended = new Promise<void>((resolve, reject) => {
    file.once('close', resolve)
    file.once('error', reject)
  })
  // Awaited below; until then a failure must not count as unhandled.
  ended.catch(() => {})
  try {
    for (let left = part.bytes; left > 0;) {
      const piece = await source.next(left)
      if (piece === undefined) throw failed('The file is truncated. Upload it again.')
      left -= piece.length
      hash.update(piece)
      report(piece.length)
      if (!file.write(piece)) {
        await Promise.race([new Promise(resolve => file.once('drain', resolve)), ended])
      }
    }
    file.end()
    await ended
  } finally {
    file.destroy()
  }
  if (hash.digest('hex') !== part.sha256) throw failed('The update was damaged during the transfer. Try again.')
}

async function* piecesOf(paths: readonly string[]): AsyncGenerator<Buffer, void> {
  for (const path of paths) yield* stream(path)
}

/** Staging in a directory of its own. */
export function stagingArea(directory: string, { idleMs = IDLE_MS }: { idleMs?: number } = {}): StagingArea {
  const incoming = join(directory, 'incoming')
  const staged = join(directory, 'staged')

  const whyNoSpace = async (bytes: number): Promise<string | undefined> => {
    await mkdir(directory, { recursive: true, mode: 0o700 })
    const { availableBytes } = await spaceOf(directory)
    if (availableBytes >= bytes + LEAVE_FREE_BYTES) return undefined
    return `The update takes ${Math.ceil(bytes / 1e6)} MB on the host's system disk, which has ${Math.floor(availableBytes / 1e6)} MB left. Delete support bundles or old logs.`
  }

  const manifestOf = async (): Promise<Manifest | undefined> => {
    const text = await readText(join(staged, MANIFEST))
    return text === undefined ? undefined : Manifest.safeParse(JSON.parse(text)).data
  }

  const receive = async (source: Source, options: StageOptions): Promise<Manifest> => {
    const { keys, accept, progress, signal } = options
    const { manifest, headBytes, bytes: head } = await headOf(source, keys)
    accept(manifest)
    const total = totalBytes(manifest, headBytes)
    await rm(incoming, { recursive: true, force: true })
    await mkdir(incoming, { recursive: true, mode: 0o700 })
    const problem = await whyNoSpace(total)
    if (problem !== undefined) throw new ApiError('no_space', problem)
    let done = headBytes
    for (const name of PART_NAMES) {
      await writePart(source, join(incoming, partFile(manifest, name)), manifest.parts[name], bytes => {
        signal?.throwIfAborted()
        done += bytes
        progress?.(done, total)
      })
    }
    if ((await source.next(1)) !== undefined) throw failed('The file is longer than the update in it. Get it again.')
    await replaceFile(join(incoming, HEAD), head, 0o600)
    await replaceFile(join(incoming, MANIFEST), JSON.stringify(manifest), 0o600)
    await rm(staged, { recursive: true, force: true })
    await rename(incoming, staged)
    await sync(directory)
    return manifest
  }

  return {
    async receive(incomingFile: Readable, options: StageOptions): Promise<Manifest> {
      const source = new Source(incomingFile, idleMs)
      try {
        return await receive(source, options)
      } catch (error) {
        await rm(incoming, { recursive: true, force: true })
        if (error instanceof IdleTimeoutError) {
          throw new ApiError('unavailable', `The transfer was interrupted: ${error.message}. Try again.`, {
            cause: error,
          })
        }
        if (isNoSpace(error)) {
          throw new ApiError('no_space', 'The system disk of the host is full. Delete support bundles or old logs.', {
            cause: error,
          })
        }
        throw error
      } finally {
        await source.close()
      }
    },

    async staged() {
      const manifest = await manifestOf()
      if (manifest === undefined) return undefined
      const stagedAt = (await modifiedAt(join(staged, MANIFEST))) ?? 0
      return {
        manifest,
        sizeBytes: totalBytes(manifest, 0),
        stagedAt,
        level: await levelIn(join(staged, partFile(manifest, 'kernel'))),
        extensions: await extensionsIn(
          join(staged, partFile(manifest, 'root')),
          join(staged, partFile(manifest, 'verity')),
        ),
      }
    },

    async open() {
      const manifest = await manifestOf()
      const head = join(staged, HEAD)
      // Earlier versions have not kept it.
      if (manifest === undefined || (await modifiedAt(head)) === undefined) return undefined
      const parts = PART_NAMES.map(name => join(staged, partFile(manifest, name)))
      const { length } = await readFile(head)
      const file = Readable.from(piecesOf([head, ...parts]), { objectMode: false })
      return { version: manifest.version, sizeBytes: totalBytes(manifest, length), file }
    },

    whyNoSpace,

    async discard(): Promise<void> {
      await rm(staged, { recursive: true, force: true })
    },

    async cleanUp(keys): Promise<void> {
      await rm(incoming, { recursive: true, force: true })
      const head = await readFile(join(staged, HEAD)).catch(() => undefined)
      if (head !== undefined && readHead(head, keys).kind !== 'read') await rm(staged, { recursive: true, force: true })
    },
  }
}

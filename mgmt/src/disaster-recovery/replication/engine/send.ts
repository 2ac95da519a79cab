import { z } from 'zod'
import { isTracked } from '../../../backups/engine/source.rules.ts'
import type { DiskSource } from '../../../backups/repository.port.ts'
import { ApiError } from '../../../core/api/errors.ts'
import type { ByteRange } from '../../../core/lib/block-map.ts'
import { createPace } from '../../../core/lib/pace.ts'
import { ALLOCATION } from '../../../system/nbd/wire.ts'
import { changedRanges, framesOf } from './changes.ts'
import { type Channel, type Offer, Plan, Refusal } from './channel.ts'
import {
  allocatedIn,
  type Chunk,
  chunksIn,
  type Disk,
  type DiskAccess,
  hashOf,
  isZero,
  piecesOf,
  readChunk,
  SPAN_BYTES,
  WINDOW_BYTES,
  workingAhead,
} from './disks.ts'
import type { SendOperation, SendRequest, Transfer } from './engine.driver.ts'
import { CHUNK_BYTES, damaged, FRAME, type Frame, frameOf, jsonFrame, jsonIn } from './frames.ts'

const PROGRESS_MS = 1000
const Hashes = z.array(z.string())
const Offsets = z.array(z.int())

type Ask = (request: Frame) => Promise<Frame>
type Advance = (bytes: number) => void

/** Reads all the time, so that a refusal also ends a source that is only writing. */
function converse(channel: Channel): { ask: Ask; tell: Channel['write'] } {
  const waiting: PromiseWithResolvers<Frame>[] = []
  let failure: unknown
  const listen = async () => {
    for (;;) {
      const frame = await channel.read()
      if (frame.type === FRAME.refusal) {
        const { code, message } = jsonIn(frame, FRAME.refusal, Refusal)
        throw new ApiError(code, `The target reports: ${message}`)
      }
      if (waiting.length === 0) throw damaged('a message is out of order')
      waiting.shift()?.resolve(frame)
    }
  }
  listen().catch(error => {
    failure = error
    channel.close()
    for (const { reject } of waiting) reject(error)
  })
  const tell = (frame: Frame) => channel.write(frame).catch(error => Promise.reject(failure ?? error))
  const ask: Ask = request => {
    const response = Promise.withResolvers<Frame>()
    waiting.push(response)
    tell(request).catch(response.reject)
    return response.promise
  }
  return { ask, tell }
}

/** Where the target has zeros, as in a first copy, no hash is needed. */
const differs = ({ data }: Chunk, hash = '') =>
  hash === '' ? data !== undefined && !isZero(data) : hashOf(data) !== hash

/** Skips what is a hole on both sides. */
async function* differingChunks(disk: Disk, number: number, ask: Ask, advance: Advance): AsyncGenerator<Chunk> {
  for (const span of piecesOf({ offset: 0, length: disk.sizeBytes }, SPAN_BYTES)) {
    const listed = await ask(frameOf(FRAME.wantWindows, { disk: number, offset: span.offset }))
    const theirs = new Set(jsonIn(listed, FRAME.windows, Offsets))
    const ours = await allocatedIn(disk, span, WINDOW_BYTES)
    const windows = [...piecesOf(span, WINDOW_BYTES)].filter(({ offset }) => theirs.has(offset) || ours.has(offset))
    const withHashes = async (window: ByteRange) => {
      if (!theirs.has(window.offset)) return { window, hashes: [] }
      const response = await ask(frameOf(FRAME.wantHashes, { disk: number, ...window }))
      return { window, hashes: jsonIn(response, FRAME.hashes, Hashes) }
    }
    advance(windows.reduce((rest, { length }) => rest - length, span.length))
    for await (const { window, hashes } of workingAhead(windows, withHashes)) {
      const zeros: Iterable<Chunk> = hashes.length === 0 ? [] : piecesOf(window, CHUNK_BYTES)
      for await (const chunk of (ours.has(window.offset) ? await chunksIn(disk, window) : undefined) ?? zeros)
        if (differs(chunk, hashes[(chunk.offset - window.offset) / CHUNK_BYTES])) yield chunk
      advance(window.length)
    }
  }
}

async function* changedChunks(disk: Disk, ranges: ByteRange[], advance: Advance): AsyncGenerator<Chunk> {
  const pieces = ranges.values().flatMap(range => piecesOf(range, CHUNK_BYTES))
  for await (const chunk of workingAhead(pieces, range => readChunk(disk, range))) {
    yield chunk
    advance(chunk.length)
  }
}

function progressOf(totalBytes: number, { progress }: SendOperation): Advance {
  let [doneBytes, reportedAt] = [0, performance.now()]
  return bytes => {
    doneBytes += bytes
    if (performance.now() - reportedAt < PROGRESS_MS) return
    reportedAt = performance.now()
    progress?.(doneBytes, totalBytes)
  }
}

/** The source's side of a transfer. */
export async function send(
  channel: Channel,
  access: DiskAccess,
  { checkpoint, base, sources, bytesPerSecond = 0 }: SendRequest,
  operation: SendOperation,
): Promise<Transfer> {
  using connections = new DisposableStack()
  const { ask, tell } = converse(channel)
  const disks = sources.map(source => ({
    name: source.name,
    sizeBytes: source.sizeBytes,
    isTracked: isTracked(source),
  }))
  const plan = jsonIn(await ask(jsonFrame(FRAME.offer, { checkpoint, base, disks } satisfies Offer)), FRAME.plan, Plan)
  const compared = disks.filter(disk => !disk.isTracked || plan.compared.includes(disk.name)).map(({ name }) => name)

  const open = async (source: DiskSource) => {
    const isCompared = compared.includes(source.name)
    const context = isCompared || source.bitmap === undefined ? ALLOCATION : `qemu:dirty-bitmap:${source.bitmap}`
    const disk = connections.adopt(await access.openSource(source, context, operation.signal), each => each.close())
    if (disk.sizeBytes !== source.sizeBytes || (context !== ALLOCATION && !disk.hasContext))
      throw new ApiError(
        'unavailable',
        `The hypervisor serves ${source.name} with another size, or without its bitmap.`,
      )
    const ranges = isCompared ? undefined : await changedRanges(source, disk)
    return { disk, ranges, bytes: ranges?.reduce((sum, { length }) => sum + length, 0) ?? disk.sizeBytes }
  }
  const opened = await Array.fromAsync(sources, open)
  const advance = progressOf(
    opened.reduce((sum, { bytes }) => sum + bytes, 0),
    operation,
  )
  const pace = createPace(() => bytesPerSecond, operation.signal)
  const transfer = { changedBytes: 0, sentBytes: 0, compared }
  for (const [number, { disk, ranges }] of opened.entries()) {
    const chunks = ranges ? changedChunks(disk, ranges, advance) : differingChunks(disk, number, ask, advance)
    for await (const chunk of chunks) {
      for (const frame of framesOf(number, chunk)) {
        await pace(frame.payload.length)
        await tell(frame)
        transfer.changedBytes += frame.length
        transfer.sentBytes += frame.payload.length
      }
    }
  }
  await operation.verify()
  if ((await ask(frameOf(FRAME.end))).type !== FRAME.committed) throw damaged('a message is out of order')
  return transfer
}

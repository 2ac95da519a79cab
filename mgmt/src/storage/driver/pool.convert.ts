import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { parsers } from '../../core/parsers/index.ts'
import type { Parser } from '../../core/parsers/parser.ts'
import { type DiskSource, isForeign } from '../../system/disks/qemu-img.source.ts'
import * as qemuImg from '../../system/disks/qemu-img.ts'
import * as files from '../../system/files/files.ts'
import { writeSparse } from '../../system/files/sparse.ts'
import { DamagedData, unpack } from '../../system/files/unpack.ts'
import { asOneFile, counted } from '../archive/streams.ts'
import { inspections } from '../content/inspections.parser.ts'
import { TRUNCATED } from '../content/refused.rules.ts'
import type { Remedy } from '../content/remedy.rules.ts'
import type { ConvertOptions, DiskImage, FreeSpace, Piece, PoolDriver } from '../storage.driver.ts'
import { noSpace } from '../storage.rules.ts'

/** Converts files from other products and downloads into usable ones. */

const refused = (reason: string, cause?: unknown) => new ApiError('verification_failed', reason, { cause })

/** The error for a tool that failed for a reason unrelated to the file: the file is kept for another attempt. */
const notDone = (what: string, cause: unknown) =>
  new ApiError('unavailable', `The file could not be ${what}, but was kept. Check the host log, then try again.`, {
    cause,
  })

/** Inspections take turns after each read. */
export const inspectInSandbox: PoolDriver['inspect'] = (inspection, input, read) =>
  parsers.run(inspection, input, { caller: newId(), read })

/** Inspects the file of a disk, which may lie within an archive. */
async function inspectSource<T>(
  { path, part }: DiskSource,
  inspection: Parser<number, T>,
  signal: AbortSignal,
): Promise<T> {
  const file = part ?? { position: 0, sizeBytes: (await files.measure(path))?.sizeBytes ?? 0 }
  return await inspectInSandbox(inspection, file.sizeBytes, async (position, length) => {
    signal.throwIfAborted()
    const there = Math.min(length, file.sizeBytes - position)
    return there > 0 ? await files.readAt(path, file.position + position, there) : new Uint8Array()
  })
}

/** Throws when a qcow2 file is damaged. When the check itself fails, the error says nothing about the file. */
export async function checkIntegrity(path: string, signal: AbortSignal): Promise<void> {
  const isSound = await qemuImg.isSound(path, signal).catch((cause: unknown) => {
    signal.throwIfAborted()
    throw faultOf(cause) ?? notDone('checked', cause)
  })
  if (!isSound) throw refused('This qcow2 file is damaged or truncated.')
}

/** The error for a fault of the file itself, which another attempt would not change. */
function faultOf(cause: unknown): ApiError | undefined {
  if (qemuImg.isCutOff(cause)) return refused(TRUNCATED.refusal, cause)
  if (qemuImg.isUnfinished(cause))
    return refused('This disk was copied while its VM was running. Shut the VM down and copy it again.', cause)
  const reason = qemuImg.whyUnreadable(cause)
  return reason === undefined
    ? undefined
    : refused(`This disk image is damaged, or uses a feature that is not supported: ${reason}.`, cause)
}

/** Why a disk of another product could not be read or converted, for the user who uploaded it. */
function explained(cause: unknown, signal: AbortSignal): unknown {
  signal.throwIfAborted()
  if (cause instanceof ApiError || qemuImg.ranOutOfSpace(cause)) return cause
  return faultOf(cause) ?? notDone('converted', cause)
}

async function isReadable(path: string, signal: AbortSignal): Promise<boolean> {
  try {
    for await (const _ of files.stream(path)) signal.throwIfAborted()
    return true
  } catch {
    return false
  }
}

/** Runs a tool on `source`, and names the fault if that is a disk of another product and cannot be read. */
export async function readingForeign<T>(source: DiskSource, signal: AbortSignal, run: () => Promise<T>) {
  try {
    return await run()
  } catch (cause) {
    if (signal.aborted || !isForeign(source)) throw cause
    // QEMU reports a cluster that it cannot decompress like a failure of the storage.
    if (source.format === 'qcow2' && qemuImg.failedToRead(cause) && (await isReadable(source.path, signal)))
      throw refused('This disk image is damaged: some of its data cannot be decompressed. Copy it again.', cause)
    throw faultOf(cause) ?? cause
  }
}

/** Returns the disk to copy, after checking that the copy fits. */
export async function measured(source: DiskImage | DiskSource, options: ConvertOptions): Promise<DiskImage> {
  // QEMU would count the empty blocks of a flat extent, and take minutes for a large snapshot. The reserve of the pool
  // ends a copy that does not fit.
  if (source.extents !== undefined && 'virtualSizeBytes' in source) return source
  const { virtualSizeBytes, neededBytes } = await qemuImg.measure(source, options.signal)
  if (neededBytes > options.freeSpace.writtenBytes) throw noSpace(neededBytes, options.freeSpace.writtenBytes)
  const { path, format, part, isUploaded } = source
  return { path, format, part, isUploaded, virtualSizeBytes }
}

/** The same for a disk in an uploaded file whose header was checked. */
export async function measuredForeign(file: DiskSource, options: ConvertOptions): Promise<DiskImage> {
  const source = { ...file, isUploaded: true }
  try {
    const fault = source.format === 'vmdk' && (await inspectSource(source, inspections.sparseFault, options.signal))
    if (fault) throw refused(`This disk image is ${fault}. Copy it again.`)
    if (source.format === 'qcow2') {
      const isDirty = await inspectSource(source, inspections.isDirtyQcow2, options.signal)
      await qemuImg.checkWhole(source, options.signal, { isDirty })
      if (await inspectSource(source, inspections.endsWithinData, options.signal)) throw refused(TRUNCATED.refusal)
    }
    return await measured(source, options)
  } catch (cause) {
    throw explained(cause, options.signal)
  }
}

async function convert(source: DiskSource, to: string, options: ConvertOptions): Promise<void> {
  const { progress, signal } = options
  const disk = await measuredForeign(source, options)
  const total = disk.virtualSizeBytes
  const percent = (done: number) => progress(Math.round((total * done) / 100), total)
  try {
    const how = { maxBytes: options.freeSpace.writtenBytes }
    await readingForeign(disk, signal, () => qemuImg.convertToQcow2(disk, to, percent, signal, how))
    await files.setMode(to, 0o600)
  } catch (cause) {
    throw explained(cause, signal)
  }
}

/** The content of a compressed stream. */
export async function* decompressed(packed: AsyncIterable<Buffer>, signal: AbortSignal): AsyncGenerator<Buffer> {
  try {
    yield* unpack(packed, signal)
  } catch (cause) {
    signal.throwIfAborted()
    if (cause instanceof DamagedData) throw refused('This compressed file is damaged or truncated.', cause)
    throw cause instanceof ApiError ? cause : notDone('decompressed', cause)
  }
}

/** Creates sparse files within `freeSpace`. */
export async function writeFiles(
  paths: readonly string[],
  pieces: AsyncIterable<Piece>,
  freeSpace: FreeSpace,
  signal: AbortSignal,
): Promise<void> {
  const end = await writeSparse(paths, pieces, freeSpace, signal).catch((cause: unknown) => {
    if (files.isNoSpace(cause)) return 'no-space'
    throw cause
  })
  if (end === 'no-space') throw noSpace(freeSpace.writtenBytes + 1, freeSpace.writtenBytes)
  if (end === 'too-large') throw refused('When decompressed, this file is larger than the whole pool.')
}

async function unpackTo(from: string, to: string, { freeSpace, progress, signal }: ConvertOptions): Promise<void> {
  const total = (await files.measure(from))?.sizeBytes ?? 0
  const packed = counted(files.stream(from), done => progress(done, total))
  await writeFiles([to], asOneFile(decompressed(packed, signal)), freeSpace, signal)
}

const SECTOR = 512

async function pad(from: string, to: string, { freeSpace }: ConvertOptions): Promise<void> {
  const { sizeBytes = 0, allocatedBytes = 0 } = (await files.measure(from)) ?? {}
  if (allocatedBytes > freeSpace.writtenBytes) throw noSpace(allocatedBytes, freeSpace.writtenBytes)
  await files.copy(from, to)
  await files.setLength(to, Math.ceil(sizeBytes / SECTOR) * SECTOR, 'r+')
}

/** Creates the new file `to` from `from`, which is not changed. The caller deletes `to`, even after a failure. */
export async function applyRemedy(from: string, to: string, remedy: Remedy, options: ConvertOptions): Promise<void> {
  if (remedy.how === 'convert') return await convert({ path: from, format: remedy.format }, to, options)
  if (remedy.how === 'unpack') return await unpackTo(from, to, options)
  await pad(from, to, options)
}

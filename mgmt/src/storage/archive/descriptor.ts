import { ApiError } from '../../core/api/errors.ts'
import { Bytes } from '../content/bytes.rules.ts'
import { compressionOf } from '../content/content.rules.ts'
import type { VmDescriptor } from '../content/exported-vm.rules.ts'
import { inspections } from '../content/inspections.parser.ts'
import type { PoolDriver } from '../storage.driver.ts'
import { chunksOf, type ReadForward, streamReader } from './streams.ts'

export type ArchiveTools = Pick<PoolDriver, 'decompress' | 'inspect'>

/** A request waits this long for a descriptor that follows the disks in a stream. */
export const DESCRIBE_MS = 30_000

export const isCompressed = async (read: ReadForward): Promise<boolean> =>
  compressionOf(new Bytes(await read(0, 8))) !== undefined

/** Not `verification_failed`: the archive is usable, and is kept. */
export const outOfReach = (advice: string) =>
  new ApiError('invalid_request', `The OVF or VMX file is not at the beginning of this archive. ${advice}`)

export const DECOMPRESS_IT = 'Decompress the file, and import the OVA, the tar archive or the files inside.'

/** The descriptor in an uncompressed archive; `sizeBytes` only when `read` can seek backwards. */
export async function descriptorIn(driver: ArchiveTools, read: ReadForward, sizeBytes?: number): Promise<VmDescriptor> {
  const found = await driver.inspect(inspections.exportedVm, sizeBytes, read)
  if ('refusal' in found) throw new ApiError('verification_failed', found.refusal)
  return found
}

/** The descriptor in a stream, which may be compressed. It is read no further than that. */
export async function descriptorInStream(
  read: ReadForward,
  driver: ArchiveTools,
  signal: AbortSignal,
): Promise<VmDescriptor> {
  if (!(await isCompressed(read))) return await descriptorIn(driver, read)
  await using content = streamReader(await driver.decompress(chunksOf(read), signal))
  return await descriptorIn(driver, content.read)
}

/** The same from the first bytes of a file, which a browser sends before it uploads the rest. */
export async function descriptorInHead(head: Buffer, driver: ArchiveTools): Promise<VmDescriptor> {
  const signal = AbortSignal.timeout(DESCRIBE_MS)
  const read: ReadForward = async (position, length) => head.subarray(position, position + length)
  if (!(await isCompressed(read))) return await descriptorIn(driver, read)
  const chunks = await driver.decompress(chunksOf(read), signal)
  async function* untilItEnds() {
    try {
      yield* chunks
    } catch (error) {
      const isCutOff = error instanceof ApiError && error.code === 'verification_failed'
      if (!isCutOff && !signal.aborted) throw error
      throw new ApiError(
        'invalid_request',
        `No OVF or VMX file was found at the beginning of this compressed file. ${DECOMPRESS_IT}`,
      )
    }
  }
  await using content = streamReader(untilItEnds())
  return await descriptorIn(driver, content.read)
}

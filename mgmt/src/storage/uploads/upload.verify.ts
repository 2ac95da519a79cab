import { ApiError } from '../../core/api/errors.ts'
import type { Parser } from '../../core/parsers/parser.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { FileContent } from '../content/content.rules.ts'
import { inspections } from '../content/inspections.parser.ts'
import type { Evidence } from '../content/layout.rules.ts'
import { TRUNCATED } from '../content/refused.rules.ts'
import type { Verified } from '../images/image.service.ts'
import type { DiskImage, PoolDriver, UploadedFile } from '../storage.driver.ts'
import { checkDisk } from '../storage.rules.ts'
import type { ImageKind } from '../storage.schema.ts'

/** The declared properties of a file. */
export interface Declared {
  sizeBytes: number
  /** null when it was not declared. */
  sha256: string | null
  sha512?: string | null | undefined
}

const refused = (reason: string) => new ApiError('verification_failed', reason)

/** The type of a file, from its content. */
export const contentOf = async (driver: PoolDriver, file: UploadedFile, sizeBytes: number): Promise<FileContent> =>
  await driver.inspect(inspections.content, sizeBytes, (position, length) => driver.readUpload(file, position, length))

/** Reads the whole file and returns its SHA-256. Throws `verification_failed` when it is not the declared one. */
export async function hashUpload(
  driver: PoolDriver,
  file: UploadedFile,
  { sizeBytes, sha256: announced, sha512 = null }: Declared,
  task: TaskContext,
): Promise<string> {
  task.log(`Verifying ${sizeBytes} bytes`)
  const progress = (done: number, total: number) => task.progress(done, total, 'bytes')
  const differs = (name: string, digest: string) =>
    refused(
      `Checksum mismatch: the ${name} of the received file is ${digest}. Check the expected checksum, or try again.`,
    )
  if (sha512 !== null) {
    const found = await driver.hashUpload(file, progress, task.signal, 'sha512')
    if (found !== sha512) throw differs('SHA-512', found)
  }
  const sha256 = await driver.hashUpload(file, progress, task.signal)
  if (announced !== null && announced !== sha256) throw differs('SHA-256', sha256)
  return sha256
}

/**
 * The image that a file becomes, by its content. `kind` is the declared one, and only counts when the content does not
 * decide.
 */
export async function verifyContent(
  driver: PoolDriver,
  file: UploadedFile,
  kind: ImageKind,
  signal: AbortSignal,
): Promise<Omit<Verified, 'sha256'>> {
  const sizeBytes = await driver.sizeOfUpload(file)
  const content = await contentOf(driver, file, sizeBytes)
  if ('refusal' in content) throw refused(content.refusal)
  if (content.kind === 'iso') {
    const { bootFirmware, label } = content
    return { kind: 'iso', format: 'iso', sizeBytes, virtualSizeBytes: sizeBytes, bootFirmware, label }
  }
  if (kind === 'iso' && content.kind === 'disk' && content.format === 'raw' && !content.isKnown) {
    throw refused('This is not an ISO: it has no CD file system. Upload disk images as "disk".')
  }
  const disk = checkDisk(await driver.diskInfo(file, signal))
  const bootFirmware = await driver.bootFirmwareOf(file, signal)
  return { kind: 'disk', sizeBytes, ...disk, ...(bootFirmware && { bootFirmware }) }
}

/** Runs inspections on a disk as its guest sees it. */
export const diskInspector =
  (driver: PoolDriver, disk: DiskImage, signal: AbortSignal) =>
  <Input, Result>(inspection: Parser<Input, Result>, input: Input) =>
    driver.inspect(inspection, input, (position, length) => driver.readDisk(disk, position, length, signal))

/** Throws `verification_failed` when the upload that is about to become this image is incomplete, or has large sectors. */
export async function checkWhole(
  driver: PoolDriver,
  id: string,
  { format, sizeBytes, virtualSizeBytes }: Omit<Verified, 'sha256'>,
  signal: AbortSignal,
  evidence?: Evidence,
): Promise<void> {
  const file = await driver.rawDisk(id)
  const inFile = diskInspector(driver, file, signal)
  if (format === 'qcow2' && (await inFile(inspections.endsWithinData, sizeBytes))) throw refused(TRUNCATED.refusal)
  const reason = await (format === 'iso'
    ? inFile(inspections.whyUnusableIso, virtualSizeBytes)
    : diskInspector(
        driver,
        { ...file, format, virtualSizeBytes },
        signal,
      )(inspections.whyUnusableDisk, { ...evidence, sizeBytes: virtualSizeBytes }))
  if (reason !== undefined) throw refused(reason)
}

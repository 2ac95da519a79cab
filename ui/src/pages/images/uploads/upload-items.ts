import type { ImageKind, Task, Upload } from '../../../../../mgmt/api-types.ts'
import type { VmImport } from '../../../../../mgmt/src/vms/import/import.schema.ts'
import type { UploadProgress } from '../../../api/upload.ts'

export type UploadPhase = 'queued' | UploadProgress['phase'] | 'paused' | 'failed' | 'done'

/** An upload of this window. */
export type UploadItem = {
  key: number
  file: File
  name: string
  kind: ImageKind
  /** null for the host's own. */
  poolId: string | null
  /** The service's id of the upload, once it was created. */
  uploadId: string | null
  phase: UploadPhase
  sent: number
  /** Bytes per second, null until known. */
  rate: number | null
  /** `isFinal` when a retry cannot help. */
  problem: { message: string; requestId: string | undefined; isFinal: boolean } | null
  /** The task that creates the image, once all data is sent. */
  task: Task | null
  /** Set when it contains a VM: the request to import it. */
  vm: Omit<VmImport, 'uploadId'> | null
  /** The resulting image. */
  imageId: string | null
}

/** True while the window has to stay open for it. */
export function isActive(item: Pick<UploadItem, 'phase'>): boolean {
  return item.phase === 'queued' || item.phase === 'sending' || item.phase === 'waiting'
}

/** Seconds until all data is sent at the current speed; null when unknown. */
export function secondsLeft(
  item: Pick<UploadItem, 'sent' | 'rate' | 'phase'> & { file: { size: number } },
): number | null {
  if (item.phase !== 'sending' || item.rate === null || item.rate <= 0) return null
  return (item.file.size - item.sent) / item.rate
}

/** Identifies a file of this computer as well as a browser can. */
export function fingerprint(file: Pick<File, 'name' | 'size' | 'lastModified'>): string {
  return `${file.size}:${file.lastModified}:${file.name}`
}

/**
 * The unfinished upload that `file` continues: the one that this browser started with the same file, otherwise the only
 * one with that name and size. The service checks the size again, and the checksum if there is one.
 */
export function unfinishedFor(
  file: Pick<File, 'name' | 'size' | 'lastModified'>,
  name: string,
  unfinished: readonly Upload[],
  remembered: Readonly<Record<string, string>>,
): Upload | undefined {
  const fitting = unfinished.filter(upload => upload.sizeBytes === file.size)
  const begun = fitting.find(upload => remembered[upload.id] === fingerprint(file))
  if (begun) return begun
  const named = fitting.filter(upload => upload.name === name && remembered[upload.id] === undefined)
  return named.length === 1 ? named[0] : undefined
}

/** Why this file cannot continue that upload, or null. */
export function mismatch(file: Pick<File, 'size'>, upload: Pick<Upload, 'sizeBytes' | 'name'>): string | null {
  return file.size === upload.sizeBytes ? null : `This is not the same file: ${upload.name} has a different size.`
}

import type { TaskAccepted, Upload } from '../../../mgmt/api-types.ts'
import { api } from './client.ts'
import { ApiFailure, isProxyLimit } from './errors.ts'
import { sendBytes } from './send-bytes.ts'
import {
  CHUNK_BYTES,
  type Chunk,
  chunkBytesAfter,
  MIN_CHUNK_BYTES,
  nextChunk,
  retryDelay,
  transferRate,
} from './upload-plan.ts'

export type UploadProgress = {
  phase: 'sending' | 'waiting' | 'verifying'
  sent: number
  total: number
  /** Bytes per second; null until known. */
  rate: number | null
}

/** Sends one chunk and returns the new offset. */
async function sendChunk(
  id: string,
  file: Blob,
  chunk: Chunk,
  signal: AbortSignal,
  onSent: (bytes: number) => void,
): Promise<number> {
  const body = file.slice(chunk.start, chunk.end)
  const headers = { 'Upload-Offset': String(chunk.start) }
  const response = await sendBytes('PATCH', '/uploads/{id}', { params: { id }, body, headers, signal, onSent })
  return Number(response.getResponseHeader('Upload-Offset') ?? chunk.end)
}

/** Waits; rejects at once when the upload is cancelled. */
function pause(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, ms)
    signal.addEventListener('abort', () => {
      clearTimeout(timer)
      reject(new DOMException('cancelled', 'AbortError'))
    })
  })
}

function isAbort(error: unknown): boolean {
  return error instanceof DOMException && error.name === 'AbortError'
}

/**
 * True for temporary problems: a lost connection (whose request may lock the upload for a while), a busy service, a
 * wrong offset.
 */
function isRetryable(error: unknown): boolean {
  return (
    error instanceof ApiFailure &&
    ['network', 'unavailable', 'offset_mismatch', 'rate_limited', 'locked'].includes(error.code)
  )
}

/** True when the selected file is unchanged. Browsers cannot read a file that was changed or moved. */
async function isUnchanged(file: Blob, offset: number): Promise<boolean> {
  return await file
    .slice(offset, offset + 1)
    .arrayBuffer()
    .then(
      () => true,
      () => false,
    )
}

const fileChanged = () =>
  new ApiFailure(0, { code: 'file_changed', message: 'The file was changed, moved or deleted: choose it again.' })

/** Maximum size of a request; smaller once a proxy has refused one. */
let limit = CHUNK_BYTES

/** Calculates the transfer rate from the last seconds. */
function rateMeter() {
  const WINDOW_MS = 5000
  let samples: { at: number; bytes: number }[] = []
  return (bytes: number): number | null => {
    const at = performance.now()
    samples = [...samples.filter(sample => at - sample.at < WINDOW_MS), { at, bytes }]
    return transferRate(samples)
  }
}

/**
 * Sends a file to an existing upload, starting at its current offset, and continues after lost connections. Aborting
 * `signal` keeps the sent data, so that the same call can resume later. `finish` processes the upload, by default into
 * an image.
 * @returns the task of `finish`
 * @throws ApiFailure, or an AbortError when cancelled
 */
export async function sendFile(
  upload: Pick<Upload, 'id' | 'offset'>,
  file: Blob,
  signal: AbortSignal,
  onProgress: (progress: UploadProgress) => void,
  finish: () => Promise<TaskAccepted> = () =>
    api('POST', '/uploads/{id}/actions/complete', { params: { id: upload.id }, signal }),
): Promise<TaskAccepted> {
  const meter = rateMeter()
  const total = file.size
  let offset = upload.offset
  let failures = 0
  const next = () => nextChunk(offset, total, chunkBytesAfter(failures, limit))
  for (let chunk = next(); chunk; chunk = next()) {
    const begin = chunk.start
    const report = (sent: number) => {
      const now = Math.min(total, begin + sent)
      onProgress({ phase: 'sending', sent: now, total, rate: meter(now) })
    }
    try {
      offset = await sendChunk(upload.id, file, chunk, signal, report)
      failures = 0
    } catch (error) {
      if (isAbort(error)) throw error
      if (!(await isUnchanged(file, begin))) throw fileChanged()
      const size = chunk.end - begin
      if (isProxyLimit(error) && size > MIN_CHUNK_BYTES) {
        limit = Math.min(limit, size / 2)
        continue
      }
      const delay = retryDelay(++failures)
      if (!isRetryable(error) || delay === null) throw error
      onProgress({ phase: 'waiting', sent: offset, total, rate: null })
      await pause(delay, signal)
      offset = await currentOffset(upload.id, offset)
    }
  }
  onProgress({ phase: 'verifying', sent: total, total, rate: null })
  return await finish()
}

/** The current offset of an upload; the last known one while the service is unreachable. */
async function currentOffset(id: string, known: number): Promise<number> {
  try {
    return (await api('GET', '/uploads/{id}', { params: { id } })).offset
  } catch (error) {
    if (isRetryable(error)) return known
    throw error
  }
}

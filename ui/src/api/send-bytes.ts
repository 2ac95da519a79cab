import { csrfHeaders, urlOf } from './client.ts'
import { failureFrom, networkFailure } from './errors.ts'
import type { Method, PathWith, UrlParts } from './operations.ts'

/** Paths that take a file. */
export type UploadPath<M extends Method> = PathWith<M, { request: { body: Blob } }>

type Options = {
  params: Record<string, string>
  body: Blob
  headers?: Record<string, string>
  signal: AbortSignal
  /** Called with the number of sent bytes. */
  onSent: (bytes: number) => void
}

/**
 * Sends data to an API path. XMLHttpRequest, because fetch does not report the progress of an upload.
 * @throws ApiFailure, or an AbortError when cancelled
 */
export function sendBytes<M extends Method, P extends UploadPath<M>>(
  method: M,
  path: P,
  options: UrlParts<M, P> & Options,
): Promise<XMLHttpRequest> {
  const { body, headers = {}, signal, onSent } = options
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest()
    const abort = () => request.abort()
    signal.addEventListener('abort', abort, { once: true })
    request.open(method, urlOf(path, options))
    const all = { 'Content-Type': 'application/octet-stream', ...headers, ...csrfHeaders() }
    for (const [name, value] of Object.entries(all)) request.setRequestHeader(name, value)
    request.upload.onprogress = event => onSent(event.loaded)
    request.onabort = () => reject(new DOMException('cancelled', 'AbortError'))
    request.onerror = () => reject(networkFailure())
    request.onload = () => {
      if (request.status >= 300)
        reject(request.status === 0 ? networkFailure() : failureFrom(request.status, request.responseText))
      else resolve(request)
    }
    request.onloadend = () => signal.removeEventListener('abort', abort)
    request.send(body)
  })
}

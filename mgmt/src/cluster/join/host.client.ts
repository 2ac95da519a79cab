import type { z } from 'zod'
import { ErrorBody } from '../../core/api/error-body.ts'
import { ApiError } from '../../core/api/errors.ts'
import { explainConnection } from '../../system/network/connection-error.ts'
import { postPinned } from '../../system/network/pinned-https.ts'

/** A host that is possibly not a member. */
export interface HostAddress {
  host: string
  port: number
  /** Of its certificate, if known. */
  fingerprint?: string
}

export interface Message<T> {
  path: string
  body: (fingerprint: string) => unknown
  response: z.ZodType<T>
  timeoutMs?: number
}

/**
 * Sends a POST to a host under `/api/v1`. Rejects with the error of that host, or with the reason why it cannot be
 * reached.
 */
export async function requestHost<T>(
  address: HostAddress,
  { path, body, response, timeoutMs }: Message<T>,
): Promise<T> {
  const { host, port } = address
  const sent = { ...address, path: `/api/v1${path}`, body, ...(timeoutMs === undefined ? {} : { timeoutMs }) }
  const received = await postPinned(sent).catch(error => {
    throw new ApiError('unavailable', explainConnection(error, { server: host, port }).message, { cause: error })
  })
  if (received.status < 300) {
    const parsed = response.safeParse(received.body)
    if (parsed.success) return parsed.data
    throw new ApiError('unavailable', `${host} port ${port} is not a LimiQuantix host.`)
  }
  const refused = ErrorBody.safeParse(received.body)
  if (!refused.success || refused.data.code === 'not_found')
    throw new ApiError('unavailable', `${host} port ${port} cannot be added, or its version is too old.`)
  const { code, message, details } = refused.data
  throw new ApiError(code, message, details === undefined ? {} : { details })
}
export type RequestHost = typeof requestHost

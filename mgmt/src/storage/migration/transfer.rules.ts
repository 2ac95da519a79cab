import { z } from 'zod'
import { ErrorBody } from '../../core/api/error-body.ts'
import { ApiError } from '../../core/api/errors.ts'
import { Provisioning } from '../../model/vms/provisioning.schema.ts'

/**
 * How a host sends a file of a volume to another one. It opens a stream, on which they take turns with lines of JSON:
 *
 * 1. The target greets.
 * 2. The source describes the file (`Wanted`).
 * 3. Unless that stays empty, the target says when it exists. The source writes to it over a second stream, and then
 *    sends its `Outcome`.
 * 4. The target replies with the stored file. Instead of any line, it may send an error.
 */

export const TRANSFER_PREFIX = '/volumes/'

export const transferPath = (volumeId: string, poolId: string, data?: 'relay' | 'data'): string =>
  `${TRANSFER_PREFIX}${volumeId}/${poolId}${data === undefined ? '' : `/${data}`}`

export function parseTransferPath(path: string): { volumeId: string; poolId: string; data: string | undefined } {
  const [, volumeId = '', poolId = '', data] =
    /^\/volumes\/([0-9a-f-]{36})\/([0-9a-f-]{36})(?:\/(\w+))?$/.exec(path) ?? []
  return { volumeId, poolId, data }
}

const LayerHeader = z.strictObject({
  /** The path of an earlier layer, which backs this one. */
  base: z.string().max(1023).optional(),
  /** Marks the first layer of a transfer, and gives the space that all of them need. */
  totalBytes: z.int().min(0).optional(),
  /** The VM writes to the `current` layer. */
  role: z.enum(['backing', 'current']),
})
export type LayerHeader = z.infer<typeof LayerHeader>

export const Wanted = z.object({
  sizeBytes: z.int().positive(),
  /** The space for a whole volume. That for layers is in the header of the first one. */
  dataBytes: z.int().nonnegative(),
  /** A running VM fills it later. */
  isEmpty: z.boolean(),
  /** Absent for a whole volume in one file. */
  layer: LayerHeader.optional(),
})
export type Wanted = z.infer<typeof Wanted>

export const Outcome = z.object({ isComplete: z.boolean() })

/** The reply of a host that has received a volume. */
const ReceivedVolume = z.object({
  file: z.strictObject({ path: z.string(), format: z.enum(['qcow2', 'raw']) }),
  sizeBytes: z.number(),
  provisioning: Provisioning.optional(),
})
export type ReceivedVolume = z.infer<typeof ReceivedVolume>

export const Reply = z.object({
  error: ErrorBody.pick({ code: true, message: true, details: true }).optional(),
  stored: ReceivedVolume.optional(),
})
export type Reply = z.infer<typeof Reply>

export const line = (message: Wanted | Reply | z.infer<typeof Outcome>): string => `${JSON.stringify(message)}\n`

export const interrupted = (cause?: unknown): ApiError =>
  new ApiError('unavailable', 'The connection between the hosts was interrupted.', { cause })

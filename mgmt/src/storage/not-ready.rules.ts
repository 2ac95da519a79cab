import { ApiError } from '../core/api/errors.ts'

/**
 * An obstacle that passes by itself: a pool is offline, a restarted NFS server is in its grace period, or a failed host
 * still has a lock. Automatic starts wait for it to end. Clients see an ordinary error with its code.
 */
export class StorageNotReady extends ApiError {}

export const asNotReady = (error: ApiError): StorageNotReady =>
  error instanceof StorageNotReady
    ? error
    : new StorageNotReady(error.code, error.message, {
        cause: error.cause,
        ...(error.details && { details: error.details }),
      })

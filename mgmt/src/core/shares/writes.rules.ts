import { ApiError } from '../api/errors.ts'
import { type Space, usedPercent } from '../state/space.rules.ts'
import type { Consumer } from './share.rules.ts'

/** How much of the store callers can use (ADR 220). Pure. */

const MIB = 1024 ** 2

/** Smaller commits have no share: every history of the store is limited by count, which limits their bytes too. */
export const LARGE_BYTES = 16 * 1024
export const LARGE_CHANGES = { limit: 'large changes', retryAfterSeconds: 10 }
export const WRITE_WINDOW_MS = 60_000
/** Bytes of large commits within that window. */
export const WRITES = { total: 64 * MIB, reserve: 0, perProject: 16 * MIB, perUser: 8 * MIB }
/** Each administrator counts as a project of their own. */
export const WRITES_OF_ADMINISTRATORS = { total: 128 * MIB, reserve: 0, perProject: 32 * MIB, perUser: 32 * MIB }
/** For the records of all projects other than the default one. */
export const STORED_BYTES = 256 * MIB
/** A record can grow by this much beyond the share, so that a VM can still be started or renamed. */
export const SLACK_BYTES = 256

/** The parts of etcd's quota at which changes are refused. The rest is for leases, failovers and running tasks. */
export const DATABASE_LEVELS = { customers: 0.5, administrators: 0.75 }
/** etcd, logins and administrators need the rest of the state partition. */
const DISK_RESERVE = { percent: 95, bytes: 256 * MIB }

/** The request behind a commit, or behind its task. */
export interface Writer {
  readonly name: string
  readonly consumer: Consumer
  /** It frees something or stops something, and so is never refused. */
  readonly isRelief: boolean
  /** The largest commit that it has made. */
  largestBytes: number
}

const RELIEF = new Set(['cancelTask', 'stopVm', 'shutdownVm', 'pauseVm'])

export const isRelief = (method: string, operationId = ''): boolean => method === 'DELETE' || RELIEF.has(operationId)

export function databaseRefusal({ isAdministrator }: Consumer, fullness: number): ApiError | undefined {
  if (fullness < DATABASE_LEVELS[isAdministrator ? 'administrators' : 'customers']) return undefined
  const message = 'The cluster database is nearly full. Try again in a minute, or delete what you no longer need.'
  return new ApiError('rate_limited', message, { details: { retryAfterSeconds: 5 } })
}

export function diskRefusal(space: Space): ApiError | undefined {
  if (usedPercent(space) < DISK_RESERVE.percent || space.availableBytes >= DISK_RESERVE.bytes) return undefined
  return new ApiError('no_space', 'The system disk of this host is nearly full. Ask an administrator to free up space.')
}

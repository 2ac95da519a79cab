import { hash } from 'node:crypto'
import { join } from 'node:path'
import type { ErrorCode } from '../../../core/api/errors.ts'
import type { Repository } from '../engine.driver.ts'
import type { UnlockedKey } from '../repository/repository.ts'

/**
 * The service and a worker exchange lines of JSON. The first line of the input is the request, a second one lets a
 * backup go on after `read`, and the end of the input cancels.
 */

export interface WorkerRequest<Argument = unknown> {
  call: string
  argument: Argument
  repository: Repository
  unlocked: UnlockedKey | undefined
  bytesPerSecond: number | undefined
  cacheDirectory: string
  resticProgram: string
  /** Overrides `threadsFor`. */
  threads: number | undefined
}

export type Outcome =
  | { type: 'result'; value?: unknown }
  | { type: 'error'; code: ErrorCode; message: string; details: Record<string, unknown>; stack: string | undefined }

export type Report =
  | Outcome
  | { type: 'started' }
  | { type: 'unlocked'; unlocked: UnlockedKey }
  | { type: 'progress'; done: number; total: number; unit: 'steps' | 'bytes' }
  | { type: 'log'; message: string }
  | { type: 'read' }

/** The small files of a backup are in one line, and so is the list of all backups. */
export const MAX_LINE_BYTES = 256 * 1024 ** 2

/** An export has files instead of a connection, because it outlives the service. */
export const exportFiles = (directory: string) => ({
  request: join(directory, 'request.json'),
  outcome: join(directory, 'outcome.json'),
  problems: join(directory, 'problems.jsonl'),
  socket: join(directory, 'nbd.sock'),
})

/** Identifies a location together with a text, whatever its access keys are. */
export function locationHash({ location }: Repository, text: string): string {
  const address =
    location.type === 's3' ? [location.endpoint, location.bucket, location.prefix, location.asOf] : [location.path]
  return hash('sha256', JSON.stringify([...address, text]))
}

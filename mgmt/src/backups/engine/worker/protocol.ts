import { hash } from 'node:crypto'
import { join } from 'node:path'
import type { ErrorCode } from '../../../core/api/errors.ts'
import type { Repository } from '../engine.driver.ts'
import type { UnlockedKey } from '../repository/repository.ts'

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

/** What a worker calls in the service. The end of its input cancels it. */
export type ServiceCalls = {
  start(): WorkerRequest
  unlocked(key: UnlockedKey): void
  progress(done: number, total: number, unit: 'steps' | 'bytes'): void
  log(message: string): void
  /** Resolves when the service lets a backup go on. */
  afterRead(): Promise<void>
  finish(outcome: Outcome): void
}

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

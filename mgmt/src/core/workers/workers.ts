import type { WorkerState } from './worker.schema.ts'

export interface RunContext {
  /** Aborted when the worker stops. An error after that is no failure. */
  readonly signal: AbortSignal
  /** Sets the time until the next run, in place of `everyMs`, if this run succeeds. */
  again(ms: number): void
}

export interface WorkerOptions {
  /** What the worker does, for administrators: "Checking the free space of pools". */
  title: string
  /** The time after a first failure until the next attempt; it doubles with each further one. By default 1 s. */
  retryMs?: number | undefined
  /** The longest time between attempts. By default 30 s, or `everyMs` if that is longer. */
  maxRetryMs?: number | undefined
  /** `false` if its feature reports the failure with an alert of its own. */
  alert?: false
  /** Whether a run can wait for a disk or another host without end. Stopping then does not wait for it. */
  mayHang?: boolean
}

export interface WorkerSpec extends WorkerOptions {
  /** Throws when it fails: the runner logs that once, and tries again. */
  run(context: RunContext): unknown
  /** The time from the start of one run to the next. Without it the worker runs only when it is woken. */
  everyMs?: number | undefined
  /** For heartbeats: runs begin `everyMs` apart, or at once after a longer one, whether they succeed or fail. */
  keepsRate?: boolean
  /** Whether it runs as soon as it is added. By default it waits for `everyMs`, or to be woken. */
  atOnce?: boolean
  /** Kinds of resources, such as `vms`, whose events wake it. */
  on?: readonly string[]
  /** Whether its feature is in use; otherwise runs are skipped. It must not do I/O. */
  when?(): boolean
  /** The least time between the starts of two runs, so that a burst of requests costs little. */
  pauseMs?: number | undefined
}

/** A worker for each resource. Different keys run side by side, and each is retried on its own. */
export interface KeyedSpec extends WorkerOptions, Pick<WorkerSpec, 'pauseMs'> {
  run(key: string, context: RunContext): unknown
}

/** Work that lasts as long as a connection or a child process, and begins again when that ends. */
export interface StreamSpec extends WorkerOptions {
  /** Calls `connected` when it works: that counts as its success, and resets the time between attempts. */
  run(context: { signal: AbortSignal; connected(): void }): Promise<unknown>
}

export interface Worker<Key extends unknown[] = []> {
  /** Requests a run. All requests until it begins share it; during a run they cause one more. */
  wake(...key: Key): void
  /** Like `wake`, but without waiting for a retry. It ends as that run does, and resolves if the worker has stopped. */
  run(...key: Key): Promise<void>
}

/**
 * Runs all background work ([ADR 115](../../../../adr/0115-one-runner-for-background-work.md)). A worker never overlaps
 * itself, merges requests, backs off after failures, and stops with its group. A name replaces the worker that had it in
 * the same group, so a `start` that failed can be repeated.
 */
export interface Workers {
  add(name: string, spec: WorkerSpec): Worker
  addKeyed(name: string, spec: KeyedSpec): Worker<[key: string]>
  addStream(name: string, spec: StreamSpec): void
  /** Runs at once, and again until it has succeeded. Neither promise rejects, and both resolve when the group closes. */
  recover(name: string, spec: WorkerOptions & Pick<WorkerSpec, 'run'>): Recovery
  /** Workers that stop together, usually those of one service. */
  group(): Workers
  /** Aborted when this group closes. */
  readonly signal: AbortSignal
  /** Stops the workers of this group and of the groups in it, and waits for the runs that have begun. */
  close(): Promise<void>
  /** Resolves when no worker runs, is woken, or waits for a retry. Streams and the next periodic runs do not count. */
  idle(): Promise<void>
  states(): WorkerState[]
}

export interface Recovery {
  /** The end of the first attempt, whatever its result. */
  attempted: Promise<void>
  /** `false` if the group closed before it succeeded. */
  done: Promise<boolean>
}

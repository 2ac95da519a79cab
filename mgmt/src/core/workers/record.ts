import type { Logger } from 'pino'
import type { WorkerState } from './worker.schema.ts'
import type { WorkerOptions } from './workers.ts'

const iso = (ms: number) => new Date(ms).toISOString()
const earliest = (times: Iterable<number>) => [...times].sort((a, b) => a - b).map(iso)[0] ?? null

export type WorkerRecord = ReturnType<typeof workerRecord>

/** The results of one worker. Each failure is logged when it begins, when its reason changes, and when it ends. */
export function workerRecord(name: string, { title, alert }: WorkerOptions, log: Logger) {
  const running = new Map<string, number>()
  const failing = new Map<string, { since: number; message: string }>()
  let runs = 0
  let lastSuccessAt: number | undefined
  let lastError: WorkerState['lastError'] = null
  const subject = (key: string) => (key === '' ? { worker: name } : { worker: name, key })

  const succeeded = (key: string) => {
    lastSuccessAt = Date.now()
    if (failing.delete(key)) log.info(subject(key), 'background work succeeded again')
  }
  const failed = (key: string, error: unknown) => {
    const message = error instanceof Error ? error.message : String(error)
    const before = failing.get(key)
    if (before?.message !== message) log.warn({ ...subject(key), err: error }, 'background work failed, retrying')
    failing.set(key, { since: before?.since ?? Date.now(), message })
    lastError = { at: iso(Date.now()), message }
  }

  return {
    succeeded,
    /** A feature that is no longer in use cannot be failing. */
    skipped: () => failing.clear(),
    /** Runs `work`, notes its result, and passes its failure on. */
    async note(key: string, signal: AbortSignal, work: () => unknown): Promise<void> {
      runs += 1
      running.set(key, Date.now())
      try {
        await work()
        succeeded(key)
      } catch (error) {
        if (!signal.aborted) failed(key, error)
        throw error
      } finally {
        running.delete(key)
      }
    },
    state(atRest: 'waiting' | 'unused' | 'done'): WorkerState {
      const active = running.size > 0 ? 'running' : atRest
      return {
        name,
        title,
        status: failing.size > 0 ? 'failing' : active,
        runs,
        runningSince: earliest(running.values()),
        lastSuccessAt: lastSuccessAt === undefined ? null : iso(lastSuccessAt),
        lastError,
        failingSince: earliest([...failing.values()].map(({ since }) => since)),
        raisesAlert: alert !== false,
      }
    },
  }
}

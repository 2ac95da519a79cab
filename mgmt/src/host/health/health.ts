import { withDeadline } from '../../core/lib/deadline.ts'
import type { HealthReport } from './health.schema.ts'

/** Rejects when something is wrong; the message is for the log and for administrators. */
export type HealthCheck = () => Promise<void>

export interface Health {
  /** All checks with reasons, run at most once per `maxAgeMs`. */
  report(): Promise<HealthReport>
  /** The public result of `/healthz`, without checks and reasons. */
  summary(): Promise<{ status: HealthReport['status']; version: string }>
  /** The last result. Runs the checks again only while the host is degraded, because nothing else may request them. */
  lastStatus(): HealthReport['status']
}

export interface HealthOptions {
  workers?: () => HealthReport['workers']
  maxAgeMs?: number
  deadlineMs?: number
  /** Called once when a check fails, and once without an error when it recovers. */
  onChange?: (check: string, error: Error | null) => void
}

type Checked = Omit<HealthReport, 'workers'>

const MAX_AGE_MS = 5_000
/** A slower check counts as failed, because clients have timeouts of their own. */
const DEADLINE_MS = 3_000

async function run(check: HealthCheck, deadlineMs: number): Promise<Error | null> {
  try {
    await withDeadline(check(), deadlineMs, `no response within ${deadlineMs} ms`)
    return null
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error))
  }
}

/** Health of this service: the named checks run in parallel. */
export function createHealth(
  version: string,
  checks: Record<string, HealthCheck>,
  { maxAgeMs = MAX_AGE_MS, deadlineMs = DEADLINE_MS, onChange = () => {}, workers = () => [] }: HealthOptions = {},
): Health {
  let latest: { at: number; report: Promise<Checked> } | undefined
  const failing = new Set<string>()
  const statusNow = () => (failing.size === 0 ? 'ok' : 'degraded')

  const runChecks = async (): Promise<Checked> => {
    const results = await Promise.all(
      Object.entries(checks).map(async ([name, check]) => ({ name, error: await run(check, deadlineMs) })),
    )
    for (const { name, error } of results) {
      const isNew = error === null ? failing.delete(name) : !failing.has(name)
      if (error !== null) failing.add(name)
      if (isNew) onChange(name, error)
    }
    return {
      status: statusNow(),
      version,
      checks: Object.fromEntries(results.map(({ name, error }) => [name, error?.message ?? null])),
    }
  }

  const checked = async () => {
    if (latest === undefined || Date.now() - latest.at >= maxAgeMs) latest = { at: Date.now(), report: runChecks() }
    return await latest.report
  }

  return {
    report: async () => ({ ...(await checked()), workers: workers() }),
    async summary() {
      const { status } = await checked()
      return { status, version }
    },
    lastStatus() {
      const status = statusNow()
      if (status === 'degraded') void checked()
      return status
    },
  }
}

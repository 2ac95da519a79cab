import { ApiError } from '../../core/api/errors.ts'
import { processChannel } from '../../core/lib/channel.ts'
import type { WorkerLauncher } from '../../system/systemd/backup-unit.ts'
import type { Operation } from './engine.driver.ts'
import { failure } from './failure.rules.ts'
import type { UnlockedKey } from './repository/repository.ts'
import type { Outcome, ServiceCalls, WorkerRequest } from './worker/protocol.ts'

/** systemd looks at the target before it starts the worker, and hangs if its file system does. */
const START_MS = 120_000
/** For a worker to release its lock and exit. */
const EXIT_MS = 10_000

interface Listener {
  operation: Operation
  onUnlocked(key: UnlockedKey): void
  afterRead: (() => Promise<void>) | undefined
}

export function resultOf(outcome: Outcome, stderr = ''): unknown {
  if (outcome.type === 'result') return outcome.value
  const cause = new Error(`${stderr}${outcome.stack}`)
  throw new ApiError(outcome.code, outcome.message, { details: outcome.details, cause })
}

/** Has a new worker run one call. Settles when the worker has ended, or cannot be ended. */
export async function callWorker(
  { child, kill }: ReturnType<WorkerLauncher['start']>,
  request: WorkerRequest,
  { operation, onUnlocked, afterRead }: Listener,
): Promise<unknown> {
  const state: { outcome?: Outcome; cancelled?: { reason: unknown }; killer?: NodeJS.Timeout; checked?: unknown } = {}
  const abandoned = Promise.withResolvers<void>()
  const end = () => {
    child.stdin.end()
    state.killer ??= setTimeout(() => kill().then(abandoned.resolve, abandoned.resolve), EXIT_MS)
  }
  const cancel = (reason: unknown) => {
    state.cancelled ??= { reason }
    end()
  }
  const starting = setTimeout(() => cancel(failure('unreachable')), START_MS)
  const calls: ServiceCalls = {
    start() {
      clearTimeout(starting)
      return request
    },
    unlocked: onUnlocked,
    progress: (...args) => operation.progress?.(...args),
    log: message => operation.log?.(message),
    async afterRead() {
      state.checked = Promise.try(() => afterRead?.()).catch(cancel)
      await state.checked
      if (state.cancelled !== undefined) throw failure('interrupted')
    },
    finish(outcome) {
      state.outcome = outcome
      end()
    },
  }
  let stderr = ''
  child.stderr.on('data', text => {
    stderr = `${stderr}${text}`.slice(-2000)
  })
  const died = () => Object.assign(failure('failed', 'its process ended unexpectedly'), { cause: new Error(stderr) })
  const closed = new Promise(resolve => child.on('error', cancel).once('close', resolve))
  const onAbort = () => cancel(operation.signal.reason)
  operation.signal.addEventListener('abort', onAbort)
  const ended = processChannel(child.stdout, child.stdin, calls, died).ended.then(end)

  await Promise.race([Promise.all([ended.then(() => state.checked), closed]), abandoned.promise])
  operation.signal.removeEventListener('abort', onAbort)
  clearTimeout(starting)
  clearTimeout(state.killer)
  // A backup that was stored just before it was cancelled exists, and the caller has to know.
  if (state.cancelled !== undefined && state.outcome?.type !== 'result') throw state.cancelled.reason
  if (state.outcome === undefined) throw died()
  return resultOf(state.outcome, stderr)
}

import type { StreamPort } from '../../cluster/cluster.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { CANCELLED, type TaskContext } from '../../core/tasks/task-engine.ts'
import type { VmBasics } from '../vm.context.ts'
import { openSession } from './link.ts'
import { type Bandwidth, bandwidthOf } from './queue/bandwidth.ts'

export type SourceTask = Pick<TaskContext, 'signal' | 'log'> & Partial<Pick<TaskContext, 'progress'>>

export const isStopping = ({ aborted, reason }: AbortSignal): boolean => aborted && reason !== CANCELLED

/** Is aborted when the service stops, but not when the task is cancelled. */
function whenStopping(signal: AbortSignal): AbortSignal {
  const stopping = new AbortController()
  const check = () => void (isStopping(signal) && stopping.abort(signal.reason))
  signal.addEventListener('abort', check, { once: true, signal: stopping.signal })
  check()
  return stopping.signal
}

export const routeOf = (
  session: Awaited<ReturnType<typeof openSession>>,
  bandwidth: Bandwidth,
  signal: AbortSignal,
) => ({
  ...session,
  bandwidth,
  ended: AbortSignal.any([session.ended, whenStopping(signal)]),
})

/**
 * Continues a migration that has switched to post-copy, in a new session. Resolves with true when nothing more can be
 * sent, and with false when it has to be tried again.
 */
export async function continuePostCopy(
  { core, driver: { postCopy } }: Pick<VmBasics, 'core' | 'driver'>,
  peers: Pick<StreamPort, 'openStream'>,
  { vmId, targetId }: { vmId: string; targetId: string },
  { signal, log, progress = () => {} }: SourceTask,
): Promise<boolean> {
  if (postCopy === undefined || (await postCopy.tunnelState(vmId)) !== 'open') return true
  const over = new AbortController()
  const until = AbortSignal.any([over.signal, whenStopping(signal), core.workers.signal])
  try {
    using session = await openSession(peers, targetId, vmId, until, 'rejoin')
    log('The hosts are connected again')
    const route = routeOf(session, await bandwidthOf(core, undefined, until), until)
    return await postCopy.continueSending(vmId, route, { signal: until, log, progress })
  } catch (error) {
    return error instanceof ApiError && error.code === 'illegal_state'
  } finally {
    over.abort()
  }
}

import { ErrorBody } from '../../core/api/error-body.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { retry } from '../../core/lib/retry.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { CANCELLED } from '../../core/tasks/task-engine.ts'
import { allowsFailback } from '../../sites/grant.rules.ts'
import type { SiteCaller, SitesPort } from '../../sites/sites.port.ts'
import type { CycleWatcher, ReplicationPort } from '../replication/replication.port.ts'
import type { StandbyContext } from '../standby/standby.context.ts'

export interface PlanContext extends StandbyContext {
  readonly sites: SitesPort
  readonly replication: ReplicationPort
}

export const siteName = ({ sites }: PlanContext, siteId: string): string => sites.find(siteId)?.name ?? 'another site'

/** Waits for a task, and throws its error. `signal` cancels it. */
export async function succeeded({ core }: PlanContext, task: Task, signal?: AbortSignal): Promise<void> {
  const { status, error } = await core.tasks.wait(task.id, signal).catch(async () => {
    // It may have ended just now.
    await Promise.try(() => core.tasks.cancel(task.id)).catch(() => {})
    return await core.tasks.wait(task.id)
  })
  if (status === 'succeeded') return
  throw error
    ? new ApiError(ErrorBody.shape.code.safeParse(error.code).data ?? 'unavailable', error.message)
    : CANCELLED
}

/** It waits for the lock of the VM, whose holder may be another start, such as the autostart after a boot. */
export async function startUnlessRunning(
  context: PlanContext,
  vmId: string,
  by: Requestor,
  signal: AbortSignal,
): Promise<Task | undefined> {
  const { core, vms } = context
  if (!(await vms.isOffNow(vmId))) return undefined
  return await core.tasks.whenFree(vmId, signal, async () =>
    vms.isOff(vmId) ? await vms.control.start(vmId, by) : undefined,
  )
}

/** A copy may take hours, so it resumes after breaks of the link, which may add up to about ten minutes. */
export const copyPatiently = ({ replication }: PlanContext, id: string, watcher: CycleWatcher): Promise<void> =>
  retry(() => replication.cycleNow(id, watcher), {
    everyMs: 1_000,
    maxEveryMs: 30_000,
    attempts: 25,
    signal: watcher.signal,
    when: error => error instanceof ApiError && error.code === 'unavailable',
  })

/** For an operation that the host of its VM serves. */
export const onHostOfVm = ({ vms }: PlanContext) => ({
  hostOf: ({ vmId }: { vmId: string }) => vms.find(vmId)?.hostId,
})

/** For an operation that the hosts of one cluster ask of each other. */
export const withinCluster =
  <Request, Response>(handler: (request: Request, signal: AbortSignal) => Promise<Response>) =>
  async (request: Request, { siteId, signal }: SiteCaller): Promise<Response> => {
    if (siteId !== null) throw new ApiError('forbidden', 'Only the hosts of a site can run its recovery plans.')
    return await handler(request, signal)
  }

/** Sending replicas does not entitle a site to run or to delete VMs. Returns the id of the site. */
export function requireAdministrator(context: PlanContext, siteId: string | null): string {
  if (siteId !== null && context.sites.find(siteId)?.config.accepts.role === 'administrator') return siteId
  throw new ApiError(
    'forbidden',
    'The other site has to grant this one the role Administrator. Change that on its Sites page.',
  )
}

/** A failback overwrites the VMs that have failed over to the caller, and nothing else. Returns the id of the site. */
export function requireFailback(context: PlanContext, siteId: string | null): string {
  const accepts = context.sites.find(siteId ?? '')?.config.accepts
  if (siteId !== null && accepts && allowsFailback(accepts)) return siteId
  throw new ApiError('forbidden', 'The other site does not allow this one a failback. Change that on its Sites page.')
}

const MAX_MESSAGE = 500

export function reasonOf({ core }: PlanContext, error: unknown): string {
  if (error instanceof ApiError) return error.message.slice(0, MAX_MESSAGE).replace(/\.?$/, '.')
  core.log.warn({ err: error }, 'a step of a failover has failed')
  return 'An unexpected error occurred. See the logs of the host.'
}

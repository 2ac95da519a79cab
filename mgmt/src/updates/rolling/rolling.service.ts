import { ApiError } from '../../core/api/errors.ts'
import type { Core, Requestor, Service } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import type { RollingChecks } from './rolling.check.ts'
import type { RollingPort } from './rolling.port.ts'
import { continuePlan, isActive, newTurn, stopPlan, titleOf, viewOf } from './rolling.rules.ts'
import type { Plan, RollingState } from './rolling.schema.ts'
import type { PlanStore, StoredPlan } from './rolling.store.ts'
import type { RollingWorker } from './rolling.worker.ts'

const FORCED = 'A rolling restart with force'

export interface RollingService extends Service, RollingChecks, RollingPort {
  get(): Promise<RollingState>
  /** Stops when the current host is done. Throws `illegal_state`. */
  stop(): Promise<RollingState>
  /** Continues after a failure or a stop, with a new task. Throws `illegal_state`. */
  resume(requestor: Requestor): Promise<string>
  /** Forgets a plan that does not run. Throws `illegal_state`. */
  discard(): Promise<void>
}

export function createRollingService(
  { hostId, level }: Pick<Core, 'hostId' | 'level'>,
  plans: PlanStore,
  checks: RollingChecks,
  worker: RollingWorker,
): RollingService {
  const refuse = (message: string) => new ApiError('illegal_state', message)
  const requireOk = (obstacles: readonly string[]) => {
    if (obstacles.length > 0) throw refuse(obstacles.join(' '))
  }
  /** Until all hosts are as they were before, another plan could not tell who has put them into maintenance mode. */
  const requireOver = (plan: Plan | undefined) => {
    if (plan === undefined) return
    if (isActive(plan)) throw refuse(`Already in progress: ${titleOf(plan)}.`)
    const busy = plan.hosts.find(({ hasBegun }) => hasBegun)
    if (busy !== undefined)
      throw refuse(
        `${busy.name} is still recovering from the previous rolling restart. Try again when it has finished.`,
      )
  }
  const requirePlan = async (): Promise<StoredPlan> => {
    const found = await plans.get()
    if (found === undefined) throw refuse('No rolling restart is in progress.')
    return found
  }
  const put = async (plan: Plan, revision: number): Promise<string> => {
    if (!(await plans.put(plan, revision))) {
      // The refused commit has brought this host's copy up to date.
      requireOver((await plans.get())?.plan)
      throw refuse('Another user has changed this at the same time. Try again.')
    }
    await worker.showTask(plan)
    return plan.taskId
  }

  return {
    ...checks,
    start: worker.start,
    close: worker.close,

    async get() {
      const found = await plans.get()
      return { current: found === undefined ? null : viewOf(found.plan) }
    },

    async requireReady(version, { moveVms, force }) {
      if (force) level.check(5, FORCED)
      requireOver((await plans.get())?.plan)
      requireOk((await checks.check(false)).obstacles)
      if (moveVms) await checks.announcedShutdowns(host => host.version !== version)
    },

    async begin({ update, moveVms, force }, { name: requestor }) {
      if (force) level.require(5, FORCED)
      const before = await plans.get()
      requireOver(before?.plan)
      const { version, hosts, obstacles } = await checks.check(update)
      requireOk(obstacles)
      const plan: Plan = {
        format: 1,
        version,
        moveVms,
        ...(force && { force }),
        requestor,
        startedAt: new Date().toISOString(),
        status: 'running',
        error: null,
        taskId: newId(),
        sourceId: hostId,
        taskHostId: hostId,
        hosts: hosts.map(newTurn),
        ...(moveVms && { shutdownVmIds: await checks.announcedShutdowns(host => host.version !== version) }),
      }
      return await put(plan, before?.revision ?? 0)
    },

    async stop() {
      const { plan } = await requirePlan()
      if (!isActive(plan)) throw refuse('It has stopped already.')
      const stopped = await plans.change(plan => (isActive(plan) ? stopPlan(plan) : undefined))
      return { current: stopped === undefined ? null : viewOf(stopped) }
    },

    async resume({ name: requestor }) {
      const { plan, revision } = await requirePlan()
      if (plan.status === 'succeeded') throw refuse('All hosts are done.')
      requireOver(plan)
      requireOk((await checks.check(false)).obstacles)
      const restarts = ({ id, version }: { id: string; version: string }) =>
        plan.hosts.some(turn => turn.id === id && turn.step !== 'done') && version !== plan.version
      const announced = plan.moveVms && { shutdownVmIds: await checks.announcedShutdowns(restarts, plan.shutdownVmIds) }
      return await put(
        { ...continuePlan(plan), ...announced, requestor, taskId: newId(), taskHostId: hostId },
        revision,
      )
    },

    async discard() {
      const { plan, revision } = await requirePlan()
      requireOver(plan)
      if (!(await plans.remove(revision))) throw refuse('Another user has changed this at the same time. Try again.')
    },
  }
}

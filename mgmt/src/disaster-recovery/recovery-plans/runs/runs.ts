import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../../core/api/errors.ts'
import type { Requestor } from '../../../core/api/ports.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import { newId } from '../../../core/lib/id.ts'
import { oneByOne } from '../../../core/lib/together.ts'
import type { Task } from '../../../core/tasks/task.schema.ts'
import { CANCELLED, type TaskContext } from '../../../core/tasks/task-engine.ts'
import type { PointChoice } from '../../standby/points.schema.ts'
import { HOST } from '../operations.ts'
import { type PlanContext, reasonOf, withinCluster } from '../plan.context.ts'
import { runRecord, type StoredPlan } from '../plan.kind.ts'
import { expiredRuns } from '../plan.rules.ts'
import type { RecoveryPlanVm, RecoveryRun } from '../plan.schema.ts'
import { createExecution, type Execution, isOpen, newRunVm } from './execution.ts'

const INTERRUPTED = 'The service that ran it has stopped.'
const CLEANUP_MS = 300_000

const TITLES: Record<RecoveryRun['type'], string> = {
  test: 'Test the recovery plan',
  planned: 'Run a planned failover of',
  unplanned: 'Run an unplanned failover of',
  reverse: 'Reverse the replication of',
  undo: 'Undo the failover of',
}

export interface RunSpec extends PointChoice {
  type: RecoveryRun['type']
  vms: RecoveryPlanVm[]
  /** How long test VMs are left to the user. */
  minutes?: number
  work(execution: Execution): Promise<void>
}

type ActiveRun = { planId: string; run: RecoveryRun; endOfTest: AbortController }

const keyOf = (planId: string, { number }: RecoveryRun) => `${planId}-${String(number).padStart(8, '0')}`

function ended(run: RecoveryRun, status: RecoveryRun['status'], error: string | null): RecoveryRun {
  const vms = run.vms.map(vm =>
    isOpen(vm)
      ? { ...vm, status: 'skipped' as const, message: vm.message && `The run ended at this step: ${vm.message}.` }
      : vm,
  )
  return { ...run, status, error, vms, endedAt: new Date().toISOString() }
}

export type Runs = ReturnType<typeof createRuns>

/** The runs of plans, and their reports. Taking the next number is what admits one run at a time in a cluster. */
export function createRuns(context: PlanContext) {
  const { core, sites } = context
  const records = openRecords(core.store, runRecord)
  const active = new Map<string, ActiveRun>()
  /** The newest first. */
  const list = async (planId: string) => (await records.listReadable(planId)).map(({ value }) => value).reverse()
  const save = async (planId: string, run: RecoveryRun) => {
    await records.put(keyOf(planId, run), run)
    core.events.resource('recovery-plans', planId, 'updated')
  }

  const saver = core.workers.addKeyed('recovery-reports', {
    title: 'Storing the reports of recovery plans',
    pauseMs: 250,
    async run(runId) {
      const entry = active.get(runId)
      if (entry === undefined) return
      const run = structuredClone(entry.run)
      await save(entry.planId, run)
      if (run.endedAt !== null) active.delete(runId)
    },
  })

  /** A host that is down has no test VMs when it returns. */
  const cleanUp = async ({ id: runId, type, vms }: RecoveryRun, operation: typeof HOST.endTests) => {
    const hostIds = type === 'test' ? [...new Set(vms.flatMap(vm => vm.hostId ?? []))] : []
    const onHost = (hostId: string) =>
      sites
        .call(null, operation, { runId }, { hostId, timeoutMs: CLEANUP_MS })
        .catch(err => core.log.info({ err, hostId, call: operation.name }, 'a host has not cleaned up after a test'))
    await Promise.all(hostIds.map(onHost))
  }
  const forget = async (planId: string, run: RecoveryRun) => {
    await cleanUp(run, HOST.forgetScreenshots)
    await records.delete(keyOf(planId, run))
  }
  const interrupt = async (planId: string, run: RecoveryRun) => {
    await cleanUp(run, HOST.endTests)
    await records.change(keyOf(planId, run), current =>
      current?.value.endedAt === null ? ended(current.value, 'interrupted', INTERRUPTED) : undefined,
    )
    core.events.resource('recovery-plans', planId, 'updated')
  }

  sites.handle(
    HOST.probeRun,
    withinCluster(async ({ runId, endsTest }) => {
      const { run, endOfTest } = active.get(runId) ?? {}
      if (!endsTest || run?.type !== 'test' || run.taskId === null) return { isActive: run?.endedAt === null }
      if (run.status === 'running') core.tasks.cancel(run.taskId)
      endOfTest?.abort()
      await core.tasks.wait(run.taskId)
      return { isActive: false }
    }),
  )

  /** Throws while the plan runs, and otherwise returns the number of its last run. */
  const requireIdle = async ({ id, name }: StoredPlan, { endsTest }: { endsTest: boolean }): Promise<number> => {
    const [last] = await list(id)
    if (last?.endedAt !== null) return last?.number ?? 0
    const options = { hostId: last.hostId, timeoutMs: CLEANUP_MS }
    const probe = await sites.call(null, HOST.probeRun, { runId: last.id, endsTest }, options).catch(() => undefined)
    if (probe?.isActive)
      throw new ApiError('locked', `"${name}" is running. Wait for it to finish, or cancel it.`, {
        details: { taskId: last.taskId },
      })
    await interrupt(id, last)
    return last.number
  }

  const execute = async (plan: StoredPlan, entry: ActiveRun, spec: RunSpec, task: TaskContext) => {
    const { work, minutes = 0, at, keepPoints } = spec
    const { run, endOfTest } = entry
    const execution = createExecution(context, run, { ...plan.config, at, keepPoints }, task, () => saver.wake(run.id))
    run.taskId = task.taskId
    try {
      try {
        await work(execution)
        if (minutes > 0 && !task.signal.aborted && run.vms.some(vm => vm.vmId !== null)) {
          run.status = 'testing'
          saver.wake(run.id)
          await delay(60_000 * minutes, undefined, { signal: AbortSignal.any([task.signal, endOfTest.signal]) }).catch(
            () => {},
          )
        }
      } finally {
        await cleanUp(run, HOST.endTests)
      }
      execution.requireSuccess()
      entry.run = ended(run, 'succeeded', null)
    } catch (error) {
      if (task.signal.reason === CANCELLED) entry.run = ended(run, 'cancelled', null)
      else if (task.signal.aborted) entry.run = ended(run, 'interrupted', INTERRUPTED)
      else entry.run = ended(run, 'failed', reasonOf(context, error))
      throw error
    } finally {
      await saver.run(run.id)
      await oneByOne(expiredRuns(await list(plan.id)), old => forget(plan.id, old))
    }
  }

  return {
    list,
    requireIdle,
    forgetAll: async (planId: string) => await oneByOne(await list(planId), run => forget(planId, run)),

    async closeInterrupted(planId: string): Promise<void> {
      const [last] = await list(planId)
      if (last?.endedAt === null && last.hostId === core.hostId && !active.has(last.id)) await interrupt(planId, last)
    },

    async start(plan: StoredPlan, spec: RunSpec, { name: requestor }: Requestor): Promise<Task> {
      const { type } = spec
      const isFailover = type === 'planned' || type === 'unplanned'
      const run: RecoveryRun = {
        id: newId(),
        number: (await requireIdle(plan, { endsTest: isFailover })) + 1,
        type,
        status: 'running',
        error: null,
        requestor,
        hostId: core.hostId,
        taskId: null,
        startedAt: new Date().toISOString(),
        endedAt: null,
        vms: spec.vms.map(vm => newRunVm(type, vm)),
      }
      const entry = { planId: plan.id, run, endOfTest: new AbortController() }
      const task = {
        kind: `recovery-plan.${isFailover ? 'fail-over' : type}`,
        title: `${TITLES[type]} ${plan.name}`,
        targets: [{ kind: 'recovery-plans', id: plan.id, name: plan.name }],
        requestor,
        cancellable: true,
      }
      active.set(run.id, entry)
      try {
        if ((await records.put(keyOf(plan.id, run), run, 0)) === undefined)
          throw new ApiError('locked', `"${plan.name}" has just been started by another request.`)
        const started = await core.tasks.whenFree(plan.id, core.workers.signal, () =>
          core.tasks.start(task, own => execute(plan, entry, spec, own)),
        )
        run.taskId = started.id
        return started
      } catch (error) {
        active.delete(run.id)
        throw error
      }
    },
  }
}

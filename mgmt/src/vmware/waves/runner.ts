import { EventEmitter, once } from 'node:events'
import { ApiError } from '../../core/api/errors.ts'
import { createPace, type Pace } from '../../core/lib/pace.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { CANCELLED, type TaskContext, type TaskSpec } from '../../core/tasks/task-engine.ts'
import { type Activity, remainingDemand } from './activity.ts'
import { carryOut, messageOf } from './attempts.ts'
import { cleanUpSource } from './copy.ts'
import { type JobControl, openSubject, type WaveContext, WindowClosed } from './job.ts'
import { createMeter } from './meter.ts'
import { predecessorOf } from './order.ts'
import { type TestRequest, testCopy } from './test-start.ts'
import type { Member, Request, Wave } from './wave.kind.ts'
import { type Lane, waveRef, windowAt } from './wave.rules.ts'

/** Failed tasks of the service raise an alert, and these run long after the user has left. */
const REQUESTOR = 'system'

const TITLES: Record<Request['action'], (name: string) => string> = {
  copy: name => `Copy ${name} from VMware`,
  'cut-over': name => `Cut over ${name}`,
  return: name => `Return ${name} to VMware`,
}

export type Runner = ReturnType<typeof createRunner>

/** Runs the work on single VMs. `waves` are those of this host, as they are now. */
export function createRunner(context: WaveContext, waves: ReadonlyMap<string, Wave>) {
  const { core, states, vms } = context
  const closing = core.workers.signal
  /** By the id of the member. */
  const activities = new Map<string, Activity>()
  const paces = new Map<string, Pace>()
  const changes = new EventEmitter<{ change: [] }>().setMaxListeners(0)
  const current = (wave: Wave) => waves.get(wave.id) ?? wave

  const notify = (wave: Wave) => {
    core.events.resource('import-waves', wave.id, 'updated')
    changes.emit('change')
  }

  /** Resolves when `holds` does. It is checked again whenever an activity has changed. */
  const until = async (holds: () => boolean | Promise<boolean>, signal: AbortSignal = closing) => {
    for (;;) {
      signal.throwIfAborted()
      const next = once(changes, 'change', { signal }).catch(() => {})
      if (await holds()) return
      await next
    }
  }

  const occupy = async (
    wave: Wave,
    { id }: Member,
    what: Pick<Activity, 'action' | 'lane'>,
    run: (activity: Activity) => Promise<void>,
  ) => {
    const activity = { ...what, meter: createMeter(), stop: new AbortController() }
    activities.set(id, activity)
    try {
      await run(activity)
    } finally {
      activities.delete(id)
      notify(wave)
    }
  }

  /** Many run at a time, so they do not keep the lock of their wave. */
  const startTask = (
    wave: Wave,
    spec: Omit<TaskSpec, 'targets'>,
    run: (task: TaskContext) => Promise<void>,
  ): Promise<Task> =>
    core.tasks.whenFree(wave.id, closing, () =>
      core.tasks.start({ ...spec, targets: [waveRef(wave)], cancellable: true }, task => {
        task.unlock()
        return run(task)
      }),
    )

  const demands = (except?: Activity) =>
    [...activities.values()].filter(each => each !== except).flatMap(remainingDemand)

  const controlOf = (wave: Wave, member: Member, request: Request, activity: Activity, task: TaskContext) => {
    const limit =
      paces.get(wave.id) ?? createPace(() => (current(wave).config.bandwidthMiBps ?? 0) * 1024 ** 2, closing)
    paces.set(wave.id, limit)
    const progress: TaskContext['progress'] = (done, total, unit) => {
      if (unit === 'bytes') activity.meter.reached(done, total)
      task.progress(done, total, unit)
    }
    const steps = new Set<string>()
    const job: JobControl = {
      task: { ...task, progress },
      step(text) {
        task.log(text)
        // Each attempt repeats the steps before the one that fails.
        if (!steps.has(text)) activity.retrying = undefined
        steps.add(text)
        activity.step = text
        activity.meter.reset()
        notify(wave)
      },
      retrying(message) {
        if (message !== activity.retrying?.message) task.log(`Retrying: ${message}`)
        activity.retrying = { message, since: activity.retrying?.since ?? performance.now() }
        notify(wave)
      },
      received(bytes) {
        activity.meter.received(bytes)
        if (activity.retrying === undefined) return
        activity.retrying = undefined
        notify(wave)
      },
      async pace(bytes) {
        await limit(bytes)
        task.signal.throwIfAborted()
        job.received(bytes)
      },
      requireWindow() {
        if (activity.action === 'copy' && !windowAt(current(wave).config.window, Date.now()).isOpen)
          throw new WindowClosed()
      },
      async awaitTurn(step) {
        // Its disks are in their pools by now.
        if (step === 'start' && activity.demand && activity.meter.read()) activity.demand.disks = []
        await until(async () => {
          const earlier = await predecessorOf({ states, activities }, { wave: current(wave), member, request }, step)
          const text = `Waiting for ${earlier?.name}${step === 'start' ? ' to start' : ''}`
          if (earlier && activity.step !== text) job.step(text)
          return earlier === undefined
        }, task.signal)
      },
      otherDemands: () => demands(activity),
      announce(demand) {
        activity.demand = demand
        notify(wave)
      },
      leaveLane() {
        activity.demand &&= { ...activity.demand, startedVm: undefined }
        activity.lane = undefined
        notify(wave)
      },
    }
    return job
  }

  const logFailure = (err: unknown) =>
    closing.aborted || core.log.warn({ err }, 'the work on a VM of a wave has failed')

  return {
    activities: activities as ReadonlyMap<string, Activity>,
    changes,
    demands,
    notify,
    until,
    startTask,

    run(wave: Wave, member: Member, request: Request, lane: Lane): void {
      const { action, taskId } = request
      const spec = { kind: `import-wave.${action}-vm`, title: TITLES[action](member.name), requestor: REQUESTOR }
      occupy(wave, member, { action, lane }, async activity => {
        await startTask(wave, { ...spec, continues: taskId }, task =>
          carryOut(context, () => current(wave), member, controlOf(wave, member, request, activity, task)),
        )
        activity.taskId = taskId
        // The wait ends early when the activity is stopped.
        await core.tasks.wait(taskId, activity.stop.signal).catch(() => core.tasks.cancel(taskId))
        await core.tasks.wait(taskId)
      }).catch(logFailure)
    },

    test(wave: Wave, member: Member, request: TestRequest): void {
      occupy(wave, member, { action: 'test' }, async activity => {
        const show = (change: Partial<Activity>) => {
          Object.assign(activity, change)
          notify(wave)
        }
        const { signal } = activity.stop
        try {
          show({ step: 'Booting in an isolated network' })
          await vms.whenRecovered()
          await testCopy(await openSubject(context, wave, member, signal), request, {
            onCreated: testVmId => show({ testVmId }),
            onBooted: () => show({ hasBooted: true, step: 'Running in an isolated network' }),
          })
        } catch (error) {
          if (signal.aborted || closing.aborted || error === CANCELLED) return
          await states.change(wave, member, { error: messageOf(error) })
          if (!(error instanceof ApiError)) throw error
        }
      }).catch(logFailure)
    },

    /** For what a cancelled or failed request has left. Rejects when it has to be repeated. */
    cleanUp: (wave: Wave, member: Member): Promise<void> =>
      occupy(wave, member, { action: null }, async ({ stop }) => {
        await cleanUpSource(await openSubject(context, wave, member, AbortSignal.any([closing, stop.signal])))
      }),

    /** Ends what is being done with these VMs, and waits for that. */
    async stop(members: readonly Member[]): Promise<void> {
      const stopped = members.flatMap(({ id }) => activities.get(id) ?? [])
      for (const { stop } of stopped) stop.abort()
      await until(() => !activities.values().some(activity => stopped.includes(activity)))
    },
  }
}

import { EventEmitter, once } from 'node:events'
import { ApiError } from '../../core/api/errors.ts'
import { createPace, type Pace } from '../../core/lib/pace.ts'
import { retry } from '../../core/lib/retry.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { CANCELLED, type TaskContext, type TaskSpec } from '../../core/tasks/task-engine.ts'
import { isTemporary } from '../sources/source.errors.ts'
import { cleanUpSource, copyAhead } from './copy.ts'
import { cutOver, returnToSource } from './cutover.ts'
import { type Job, openSubject, type WaveContext, WindowClosed } from './job.ts'
import { createMeter, type Meter } from './meter.ts'
import { type TestRequest, testCopy } from './test-start.ts'
import type { Member, Request, Wave } from './wave.kind.ts'
import { type Lane, statusOf, waveRef, windowAt } from './wave.rules.ts'
import type { WaveAction } from './wave.schema.ts'

const RETRIES = { everyMs: 500, maxEveryMs: 60_000 }
const MAX_MESSAGE = 1_000
/** Failed tasks of the service raise an alert, and these run long after the user has left. */
const REQUESTOR = 'system'

const WORK: Record<Request['action'], { title(name: string): string; run(job: Job, request: Request): Promise<void> }> =
  {
    copy: { title: name => `Copy ${name} from VMware`, run: (job, { at }) => copyAhead(job, at) },
    'cut-over': { title: name => `Cut over ${name}`, run: cutOver },
    return: { title: name => `Return ${name} to VMware`, run: returnToSource },
  }

/** What this host is doing with a VM. There is one at a time. */
export interface Activity {
  /** Null while it only cleans up. */
  readonly action: WaveAction | null
  readonly meter: Meter
  readonly stop: AbortController
  lane?: Lane | undefined
  step?: string
  problem?: string | null
  taskId?: string
  testVmId?: string
  hasBooted?: true
}

const messageOf = (error: unknown) =>
  error instanceof ApiError
    ? error.message.slice(0, MAX_MESSAGE)
    : 'An unexpected error occurred. See the logs of the host.'
/** Also of a pool, the hypervisor or the store. */
const canRetry = (error: unknown) => isTemporary(error) || (error instanceof ApiError && error.code === 'unavailable')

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

  const openJob = async (wave: Wave, member: Member, activity: Activity, task: TaskContext): Promise<Job> => {
    const limit =
      paces.get(wave.id) ?? createPace(() => (current(wave).config.bandwidthMiBps ?? 0) * 1024 ** 2, closing)
    paces.set(wave.id, limit)
    const progress: TaskContext['progress'] = (done, total, unit) => {
      if (unit === 'bytes') activity.meter.reached(done, total)
      task.progress(done, total, unit)
    }
    const job: Job = {
      ...(await openSubject(context, current(wave), member, task.signal)),
      task: { ...task, progress },
      step(text) {
        task.log(text)
        Object.assign(activity, { step: text, problem: null })
        activity.meter.reset()
        notify(wave)
      },
      retrying: message => noteRetry(wave, activity, task, message),
      received(bytes) {
        activity.problem = null
        activity.meter.received(bytes)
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
      async awaitTurn() {
        const earlier = () => {
          const { vms: all } = current(wave).config
          const before = all.slice(
            0,
            all.findIndex(({ id }) => id === member.id),
          )
          return before.findLast(({ id }) => activities.get(id)?.lane?.action === 'cut-over')
        }
        if (earlier()) job.step(`Waiting for ${earlier()?.name} to start`)
        await until(() => earlier() === undefined, task.signal)
      },
      leaveLane() {
        activity.lane = undefined
        notify(wave)
      },
    }
    return job
  }

  const noteRetry = (wave: Wave, activity: Activity, task: TaskContext, message: string) => {
    if (message === activity.problem) return
    task.log(`Retrying: ${message}`)
    activity.problem = message
    notify(wave)
  }

  const perform = async (wave: Wave, member: Member, request: Request, activity: Activity, task: TaskContext) => {
    const attempt = async () => {
      await vms.whenRecovered()
      const job = await openJob(wave, member, activity, task)
      await cleanUpSource(job)
      await WORK[request.action].run(job, request)
    }
    const when = (error: unknown) => {
      if (task.signal.aborted || closing.aborted || !canRetry(error)) return false
      noteRetry(wave, activity, task, messageOf(error))
      return true
    }
    const end = (error: string | null) =>
      retry(() => states.change(wave, member, { request: null, error }), { ...RETRIES, signal: closing })
    try {
      await retry(attempt, { ...RETRIES, signal: task.signal, when })
    } catch (error) {
      if (error instanceof WindowClosed) return task.log('The window has closed. The copy continues in the next one.')
      if (!task.signal.aborted && !closing.aborted) await end(messageOf(error))
      // A running guest depends on its stream, so the request stays, and the scheduler continues it.
      else if (task.signal.reason === CANCELLED && statusOf(await states.get(wave, member)) !== 'streaming')
        await end(null)
      throw error
    }
    await end(null)
  }

  const logFailure = (err: unknown) =>
    closing.aborted || core.log.warn({ err }, 'the work on a VM of a wave has failed')

  return {
    activities: activities as ReadonlyMap<string, Activity>,
    changes,
    notify,
    until,
    startTask,

    run(wave: Wave, member: Member, request: Request, lane: Lane): void {
      const { action, taskId } = request
      const spec = { kind: `import-wave.${action}-vm`, title: WORK[action].title(member.name), requestor: REQUESTOR }
      occupy(wave, member, { action, lane }, async activity => {
        await startTask(wave, { ...spec, continues: taskId }, task => perform(wave, member, request, activity, task))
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

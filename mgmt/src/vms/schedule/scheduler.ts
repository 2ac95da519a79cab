import { oneByOne } from '../../core/lib/together.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'

/** What one schedule does to one VM. Times are milliseconds since 1970. */
export interface ScheduledWork {
  vmId: string
  /** The last time at which it was due. */
  dueAt: number
  /** All runs that were due until then are done. */
  doneAt: number
  /** Stores `doneAt`; false when a user or another host has changed the record. */
  record(doneAt: number): Promise<boolean>
  /** Resolves when its task has started. */
  begin(vm: StoredVm): Promise<unknown>
  /** For work that must not happen late. Otherwise one run makes up for all that were missed. */
  deadline?: { at: number; missed(vm: StoredVm): Promise<unknown> }
}

/** The `record` of work whose stored progress has `revision`. `put` resolves with the next one, unless that has changed. */
export function recording(
  revision: number,
  put: (doneAt: number, revision: number) => Promise<number | undefined>,
): ScheduledWork['record'] {
  let current = revision
  return async doneAt => {
    const next = await put(doneAt, current)
    current = next ?? current
    return next !== undefined
  }
}

/** Lists the work for the VMs of this host, whether it is due or not. */
export type WorkSource = (now: number) => Promise<ScheduledWork[]>

const TICK_MS = 30_000
/** The previous host of a VM may be this far ahead without a run being repeated here. */
export const CLOCK_SKEW_MS = 5 * 60_000

/** Begins scheduled work when it is due and its VM is free, and never twice. */
export function createScheduler(context: Pick<VmContext, 'core' | 'own' | 'whyNoVms' | 'powerOf'>) {
  const { core } = context
  const sources: WorkSource[] = []

  /** A task would keep the VM on a host that is being emptied for maintenance. */
  const isFree = (vm: StoredVm | undefined): vm is StoredVm =>
    vm !== undefined &&
    !core.tasks.isLocked(vm.id) &&
    context.powerOf(vm) !== 'unknown' &&
    context.whyNoVms(vm.hostId) === undefined

  const attend = async ({ vmId, dueAt, doneAt, record, begin, deadline }: ScheduledWork, now: number) => {
    const vm = context.own(vmId)
    if (vm?.phase !== 'ready' || vm.config.template === true) return
    // The clock was ahead: without this, nothing would run until that time is reached again.
    if (doneAt > now + CLOCK_SKEW_MS) return void (await record(now))
    if (dueAt <= doneAt) return
    if (deadline !== undefined && Date.now() > deadline.at) {
      if (await record(now)) await deadline.missed(vm)
      return
    }
    // Recorded first: a run that fails, or ends the service, is not repeated until the next one is due.
    if (!isFree(vm) || !(await record(now))) return
    // Another task may have taken the VM during that commit.
    const current = context.own(vmId)
    await (isFree(current) ? begin(current) : record(doneAt))
  }

  const worker = core.workers.add('scheduled-snapshots', {
    title: 'Running schedules',
    on: ['schedules'],
    async run({ again }) {
      again(TICK_MS)
      const now = Date.now()
      await oneByOne(sources, async source => await oneByOne(await source(now), work => attend(work, now)))
    },
  })

  return {
    include: (source: WorkSource): void => void sources.push(source),
    /** Begins what is due; resolves when the tasks have started. */
    tick: worker.run,
    start: worker.wake,
  }
}
export type Scheduler = ReturnType<typeof createScheduler>

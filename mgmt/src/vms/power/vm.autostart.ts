import { ApiError } from '../../core/api/errors.ts'
import { unlessLocked } from '../../core/tasks/when-unlocked.ts'
import type { RunContext } from '../../core/workers/workers.ts'
import { StorageNotReady } from '../../storage/not-ready.rules.ts'
import { BY_THE_SERVICE } from '../context/vm.tasks.ts'
import type { PowerContext, VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { startVm } from './start.ts'
import { isOff, SHUTDOWN_MS } from './vm.power.ts'
import { waitingVms } from './vm.waiting.ts'

/** A storage server boots within this time. One that is lost must not keep the VMs of other pools off. */
const POOL_TIMEOUT_MS = 15 * 60_000

/** Quorum returns without an event. */
const RETRY_MS = 10_000

const positionOf = ({ config }: StoredVm) => config.startOrder?.position ?? Number.POSITIVE_INFINITY

/** VMs in the order in which they start with their host. */
export function inStartOrder(vms: Iterable<StoredVm>): StoredVm[] {
  // VMs without a position are at Infinity, and Infinity minus Infinity is NaN.
  return [...vms].sort((a, b) => (positionOf(a) === positionOf(b) ? 0 : positionOf(a) - positionOf(b)))
}

const isUnavailable = (error: unknown) => error instanceof ApiError && error.code === 'unavailable'

/** False while a pool with a disk of the VM is offline. Other problems are reported by its start. */
export async function disksAvailable({ tools }: Pick<VmContext, 'tools'>, { config }: StoredVm): Promise<boolean> {
  try {
    for (const { volumeId } of config.disks) await tools.storage.volumeForVm(volumeId)
    return true
  } catch (error) {
    return !(error instanceof StorageNotReady || isUnavailable(error))
  }
}

/** Whether a VM has a position after that of a waiting one. VMs without a position depend on no other. */
const comesAfter = (vm: StoredVm, waiting: readonly StoredVm[]): boolean =>
  Number.isFinite(positionOf(vm)) && waiting.some(other => positionOf(other) < positionOf(vm))

const idsOf = (vms: readonly StoredVm[]): string[] => vms.map(({ id }) => id)

/** Starts VMs in their order. Those that cannot start yet wait, also across a restart of the service. */
export interface Autostart {
  /** Starts the VMs with autostart, once per boot. Their failures are logged, and visible as tasks. */
  atBoot(run: Pick<RunContext, 'signal'>): Promise<void>
  /**
   * Starts VMs again that were shut down temporarily, if they still exist. A guest completes a requested shutdown even
   * when it is no longer needed, so this waits for it. Throws `unavailable` when the hypervisor does not respond.
   */
  startAgain(ids: readonly string[], signal: AbortSignal): Promise<void>
}

export function createAutostart(context: PowerContext & Pick<VmContext, 'own' | 'whyNoVms'>): Autostart {
  const { core, records, observer, driver } = context
  const stored = waitingVms(core)
  /** The waiting VMs, each with the time until which those after it wait too. */
  const deadlines = new Map<string, number>()
  /** VMs that start because of their autostart, and not because they were running before. */
  const limited = new Set<string>()
  /** The end of the start delay of the last VM. */
  let notBefore = 0
  const ownOf = (ids: Iterable<string>) => inStartOrder([...new Set(ids)].flatMap(id => context.own(id) ?? []))
  const isAwaited = ({ id }: StoredVm) => performance.now() < (deadlines.get(id) ?? Number.POSITIVE_INFINITY)

  /** False when the VM is locked, or its storage is not ready yet. */
  const start = async (vm: StoredVm, signal: AbortSignal): Promise<boolean> => {
    let isTooEarly = false
    const run = async () => {
      try {
        await startVm(context, vm.id, { reason: 'automatic', isLimited: limited.has(vm.id) })
      } catch (error) {
        isTooEarly = error instanceof StorageNotReady
        throw error
      } finally {
        await observer.refresh(vm.id).catch(() => {})
      }
    }
    try {
      await core.tasks.preempt(vm.id, 'vm.backup')
      const task = await unlessLocked(
        context.task('vm.start', `Start ${vm.name}`, vm, BY_THE_SERVICE, run, { verbs: ['start'] }),
      )
      if (task === undefined) return false
      const { status, error } = await core.tasks.wait(task.id, signal)
      if (error?.code === 'interrupted') throw new ApiError('unavailable', 'The service is stopping.')
      if (status === 'succeeded') notBefore = performance.now() + 1000 * (vm.config.startOrder?.delaySeconds ?? 0)
    } catch (error) {
      if (signal.aborted || isUnavailable(error)) throw error
      // High availability may have been faster.
      if (isOff(observer.get(vm.id)))
        core.log.error({ err: error, vm: vm.name }, 'a VM could not be started with the host')
    }
    return !(isTooEarly && isAwaited(vm))
  }

  /** Starts one VM after another, because a host is busy after its boot. Returns the ids of those that have to wait. */
  const startAll = async (vms: readonly StoredVm[], signal: AbortSignal): Promise<string[]> => {
    const waiting: StoredVm[] = []
    let isDelayed = false
    for (const vm of vms) {
      const isKnown = observer.known && observer.get(vm.id)?.power !== 'unknown'
      if (vm.phase !== 'ready' || (isKnown && !isOff(observer.get(vm.id)))) continue
      isDelayed ||= performance.now() < notBefore
      const isBlocked =
        !isKnown || context.whyNoVms(vm.hostId) !== undefined || (await context.whyNotHere(vm.id)) !== undefined
      const when = isBlocked || isDelayed ? 'later' : await context.tools.gate.mayAutostart(vm.id)
      if (when === 'never') continue
      const isDue = when === 'now' && !comesAfter(vm, waiting.filter(isAwaited))
      if (!(isDue && (await disksAvailable(context, vm)) && (await start(vm, signal)))) waiting.push(vm)
    }
    return idsOf(waiting)
  }

  const waiter = core.workers.add('waiting-vms', {
    title: 'Starting VMs that wait for their pools, or for VMs before them',
    // A server with the disks may boot more slowly than the host, and the maintenance of the host may be over.
    on: ['pools', 'hosts'],
    when: () => deadlines.size > 0,
    mayHang: true,
    async run({ signal, again }) {
      const ids = [...deadlines.keys()]
      const left = await startAll(ownOf(ids), signal)
      const done = ids.filter(id => !left.includes(id))
      await stored.remove(done)
      for (const id of done) deadlines.delete(id)
      const delayMs = notBefore - performance.now()
      if (left.length > 0) again(delayMs > 0 ? delayMs : RETRY_MS)
    },
  })

  const postpone = async (ids: readonly string[]) => {
    if (ids.length === 0) return
    core.log.warn({ vms: ownOf(ids).map(({ name }) => name) }, 'VMs wait for their pools, or for VMs before them')
    await stored.add(ids)
    for (const id of ids) deadlines.set(id, performance.now() + POOL_TIMEOUT_MS)
    waiter.wake()
  }

  return {
    async atBoot({ signal }) {
      if (await driver.isAutostartDue()) {
        const due = [...records.all()].filter(
          vm => core.owns(vm) && vm.config.autostart && context.whyNoVms(vm.hostId) === undefined,
        )
        const interrupted = await stored.ids()
        for (const { id } of due) if (!interrupted.includes(id)) limited.add(id)
        const ids = [...idsOf(due), ...interrupted]
        const waiting = await startAll(ownOf(ids), signal)
        await stored.add(waiting)
        await stored.remove(ids.filter(id => !waiting.includes(id)))
        await driver.autostartDone()
      }
      await postpone(await stored.ids())
    },

    async startAgain(ids, signal) {
      for (const id of ids) limited.delete(id)
      const { on = [], off = [] } = Object.groupBy(ownOf(ids), ({ id }) => (isOff(observer.get(id)) ? 'off' : 'on'))
      const waiting = await startAll(off, signal)
      await Promise.all(on.map(({ id }) => observer.until(id, isOff, SHUTDOWN_MS, signal)))
      waiting.push(...(await startAll(on, signal)))
      if (!observer.known) throw new ApiError('unavailable', 'The virtualisation service of the host does not respond.')
      await postpone(waiting)
    },
  }
}

import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { actOnVm, isOff, SHUTDOWN_MS } from './vm.power.ts'
import { waitingVms } from './vm.waiting.ts'

const BY_THE_SERVICE = { name: 'system' }
/** A storage server boots within this time. One that is lost must not keep the VMs of other pools off. */
const POOL_TIMEOUT_MS = 15 * 60_000

/** Quorum returns without an event. */
const RETRY_MS = 10_000

const positionOf = ({ config }: StoredVm) => config.startOrder?.position ?? Number.POSITIVE_INFINITY

/** VMs in the order in which they start with their host. */
export function inStartOrder(vms: Iterable<StoredVm>): StoredVm[] {
  // Those without a position are at Infinity, and Infinity minus Infinity is NaN.
  return [...vms].sort((a, b) => (positionOf(a) === positionOf(b) ? 0 : positionOf(a) - positionOf(b)))
}

const isUnavailable = (error: unknown) => error instanceof ApiError && error.code === 'unavailable'

/** False while a pool with a disk of the VM is offline. Other problems are reported by its start. */
export async function disksAvailable({ tools }: VmContext, { config }: StoredVm): Promise<boolean> {
  try {
    for (const { volumeId } of config.disks) await tools.storage.volumeForVm(volumeId)
    return true
  } catch (error) {
    return !isUnavailable(error)
  }
}

/** Whether a VM has a position after that of a waiting one. Those without a position depend on no other. */
const comesAfter = (vm: StoredVm, waiting: readonly StoredVm[]): boolean =>
  Number.isFinite(positionOf(vm)) && waiting.some(other => positionOf(other) < positionOf(vm))

/**
 * Starts these VMs one after another, because a host is busy after its boot. Returns those whose disks are not
 * available yet, and those after them, unless they have waited too long. While the host is in maintenance, it returns
 * the rest.
 */
async function startAll(context: VmContext, vms: readonly StoredVm[], waitsForPools = true): Promise<StoredVm[]> {
  const { core, observer } = context
  const waiting: StoredVm[] = []
  for (const record of vms) {
    if (record.phase !== 'ready' || (observer.known && !isOff(observer.get(record.id)))) continue
    const isBlocked =
      !observer.known ||
      context.whyNoVms(record.hostId) !== undefined ||
      (await context.whyNotHere(record.id)) !== undefined
    const when = isBlocked ? 'later' : await context.tools.gate.mayAutostart(record.id)
    if (when === 'never') continue
    if (
      when === 'later' ||
      (waitsForPools && comesAfter(record, waiting)) ||
      !(await disksAvailable(context, record))
    ) {
      waiting.push(record)
      continue
    }
    try {
      await core.tasks.preempt(record.id, 'vm.backup')
      const task = await actOnVm(context, record, 'start', BY_THE_SERVICE)
      const { error } = await core.tasks.wait(task.id)
      if (error?.code === 'interrupted') throw new ApiError('unavailable', 'The service is stopping.')
      const { delaySeconds = 0 } = record.config.startOrder ?? {}
      if (delaySeconds > 0 && error === undefined) await delay(delaySeconds * 1000, undefined, { ref: false })
    } catch (error) {
      // The service is stopping and accepts no more tasks.
      if (isUnavailable(error)) throw error
      // High availability may have been faster.
      if (core.tasks.holder(record.id)?.kind === 'vm.restart' || !isOff(observer.get(record.id))) continue
      core.log.error({ err: error, vm: record.name }, 'a VM could not be started with the host')
    }
  }
  return waiting
}

const idsOf = (vms: readonly StoredVm[]): string[] => vms.map(({ id }) => id)

async function storedWaiting({ core, records }: VmContext): Promise<StoredVm[]> {
  const ids = await waitingVms(core).ids()
  return ids.flatMap(id => records.find(id) ?? []).filter(core.owns)
}

/** A server with the disks of VMs may boot more slowly than the host: they start when their pools are online. */
function startWhenAvailable(context: VmContext, vms: readonly StoredVm[]): void {
  if (vms.length === 0) return
  const { core, records, observer } = context
  core.log.warn({ vms: vms.map(({ name }) => name) }, 'VMs wait for the pools with their disks, or for VMs before them')
  let waiting = vms
  let waitsForPools = true
  let last: Promise<void> = Promise.resolve()
  let retry: NodeJS.Timeout | undefined
  const look = async () => {
    // Another host may have taken over a VM.
    const current = waiting.flatMap(({ id }) => records.find(id) ?? []).filter(core.owns)
    const left = await startAll(context, current, waitsForPools)
    await waitingVms(core).remove(idsOf(waiting).filter(id => !idsOf(left).includes(id)))
    waiting = left
    if (waiting.length > 0 && !observer.known) void observer.whenKnown().then(lookAgain)
    clearTimeout(retry)
    if (waiting.length === 0) stop()
    else retry = setTimeout(lookAgain, RETRY_MS).unref()
  }
  const lookAgain = () => {
    last = last.then(look).catch(stop)
  }
  const timeout = setTimeout(() => {
    waitsForPools = false
    lookAgain()
  }, POOL_TIMEOUT_MS).unref()
  const unsubscribe = core.events.subscribe(
    undefined,
    event => {
      // The maintenance of the host may be over.
      if (event.type === 'resource' && ['pools', 'hosts'].includes(event.kind)) lookAgain()
    },
    () => {},
  )
  const stop = () => {
    clearTimeout(timeout)
    unsubscribe()
  }
  lookAgain()
}

/**
 * Starts this host's VMs with autostart, once per boot. If the service stops in the meantime, the next one starts the rest.
 * Failures are logged and visible as tasks.
 */
export async function autostart(context: VmContext): Promise<void> {
  const { records, core, driver } = context
  try {
    if (await driver.isAutostartDue()) {
      const due = [...records.all()].filter(
        vm => core.owns(vm) && vm.config.autostart && context.whyNoVms(vm.hostId) === undefined,
      )
      const noted = await storedWaiting(context)
      const vms = inStartOrder(new Set([...due, ...noted]))
      const waiting = idsOf(await startAll(context, vms))
      await waitingVms(core).add(waiting)
      await waitingVms(core).remove(idsOf(vms).filter(id => !waiting.includes(id)))
      await driver.autostartDone()
    }
    startWhenAvailable(context, await storedWaiting(context))
  } catch (error) {
    if (!isUnavailable(error)) throw error
  }
}

/**
 * Starts VMs again that were shut down temporarily, if they still exist. A guest completes a requested shutdown even
 * when it is no longer needed, so this waits for it. Throws `unavailable` when the hypervisor does not respond.
 */
export async function startAgain(context: VmContext, ids: readonly string[], signal: AbortSignal): Promise<void> {
  const { core, observer, records } = context
  const vms = inStartOrder(ids.flatMap(id => records.find(id) ?? []).filter(core.owns))
  const { on = [], off = [] } = Object.groupBy(vms, ({ id }) => (isOff(observer.get(id)) ? 'off' : 'on'))
  const waiting = await startAll(context, off)
  await Promise.all(on.map(({ id }) => observer.until(id, isOff, SHUTDOWN_MS, signal)))
  waiting.push(...(await startAll(context, on)))
  if (!observer.known) throw new ApiError('unavailable', 'The virtualisation service of the host does not respond.')
  await waitingVms(core).add(idsOf(waiting))
  startWhenAvailable(context, waiting)
}

import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { CANCELLED, type TaskContext, type TaskControl } from '../../core/tasks/task-engine.ts'
import { shutdownMsOf } from '../../host/guest-shutdown/shutdown.rules.ts'
import type { VmAction } from '../../model/vms/vm.schema.ts'
import type { VmVerbs } from '../context/vm.locks.ts'
import { BY_THE_SERVICE } from '../context/vm.tasks.ts'
import type { PowerContext } from '../vm.context.ts'
import type { ObservedVm } from '../vm.driver.ts'
import type { StoredVm } from '../vm.store.ts'
import type { StartOverrides, VmStartPreview } from './start.schema.ts'
import { startVm } from './start.ts'
import { checkStart, refuseElsewhere } from './start-check.ts'
import { notingReboot } from './vm.reboot.ts'

/** How long a guest may take to shut down before the task reports that it does not. */
export const SHUTDOWN_MS = 120_000

const TITLES: Record<VmAction, string> = {
  start: 'Start',
  shutdown: 'Shut down',
  stop: 'Stop',
  reboot: 'Reboot',
  reset: 'Reset',
  pause: 'Pause',
  resume: 'Resume',
}

const hasPendingChanges = ({ observer, edits, require }: PowerContext, id: string) =>
  observer.get(id)?.restartRequired || edits.isPending(require(id))

/** Starts the task for a power action. Throws `illegal_state` when the current state does not allow it. */
export async function actOnVm(
  context: PowerContext,
  record: StoredVm,
  action: VmAction,
  by: Requestor & StartOverrides,
  shutdownMs = SHUTDOWN_MS,
): Promise<Task> {
  const isPowerCycle = action === 'reboot' && hasPendingChanges(context, record.id)
  const verbs: VmVerbs = isPowerCycle ? ['reboot', 'shutdown', 'start'] : [action]
  const run = async (task: TaskControl) => {
    if (by.because !== undefined) task.log(by.because)
    const { vouch } = by
    if (vouch !== undefined)
      task.log(`${by.name} has confirmed that ${vouch.takeFrom ?? 'any other host'} does not use the disks`)
    try {
      // `startForUser` applies admission control before the task begins, so that the response has its refusal.
      if (action === 'start')
        await startVm(context, record.id, { reason: 'automatic', vouch, isManual: by.name !== BY_THE_SERVICE.name })
      else if (action === 'shutdown') {
        if (await shutDown(context, record.id, task, shutdownMs)) return
        task.log('It was stopped before its guest had shut down')
        throw CANCELLED
      } else if (action === 'reboot') await reboot(context, record.id, task, shutdownMs)
      else {
        // A reboot that waits for the guest does not start a VM again that is stopped here.
        context.shuttingDown.delete(record.id)
        if (action === 'resume') await refuseElsewhere(context, record.id)
        await context.driver.act(record.id, action)
      }
    } finally {
      // The next GET returns the current state, even before an event has arrived.
      await context.observer.refresh(record.id).catch(() => {})
    }
  }
  return await context.task(`vm.${action}`, `${TITLES[action]} ${record.name}`, record, by, run, { verbs })
}

/** Starts a VM for a user, subject to admission control. `elsewhere` returns a task if it starts on another host. */
export async function startForUser(
  context: PowerContext,
  record: StoredVm,
  by: Requestor & StartOverrides,
  elsewhere: (vm: StoredVm, by: Requestor) => Promise<Task | undefined>,
): Promise<Task> {
  context.assertCan('start', record)
  const { memory, tools } = context
  await tools.gate.checkOwner(record.id, { vouch: by.vouch, isQuick: true })
  const claims = [await tools.gate.admit(record)]
  const release = () => {
    for (const each of claims) each()
  }
  const here = async () => {
    claims.push(await memory.claim(record, { check: by.overridesLimit ? undefined : () => memory.check(record) }))
    const because = by.overridesLimit ? 'An administrator has overridden the memory limit' : by.because
    return await actOnVm(context, record, 'start', { ...by, because })
  }
  try {
    const task = (by.vouch ? undefined : await elsewhere(record, by)) ?? (await here())
    context.core.tasks.wait(task.id).then(release, release)
    return task
  } catch (error) {
    release()
    throw error
  }
}

/** The dry run of `startForUser`. `otherHost` returns the host that an affinity rule would migrate the VM to. */
export async function previewStart(
  context: PowerContext,
  vm: StoredVm,
  { overridesLimit = false, vouch }: StartOverrides,
  otherHost: (vm: StoredVm) => Promise<string | undefined>,
): Promise<VmStartPreview> {
  context.assertCan('start', vm)
  await context.tools.gate.checkOwner(vm.id, { vouch })
  const hostId = (vouch ? undefined : await otherHost(vm)) ?? vm.hostId
  // The choice of another host includes that it can run the VM.
  const isElsewhere = hostId !== vm.hostId
  await checkStart(context, vm, { reason: 'user' }, { host: isElsewhere, budget: isElsewhere || overridesLimit })
  const verdict = isElsewhere ? undefined : await context.memory.judge(vm)
  return { hostId, ...(verdict && { memoryWarning: verdict.message }) }
}

export const isOff = (vm: ObservedVm | undefined): boolean =>
  vm === undefined || vm.power === 'off' || vm.power === 'crashed'

/** A guest that installs updates while it shuts down must not stay off because the wait timed out. */
const REBOOT_TIMEOUT_FACTOR = 5

/**
 * A guest that reboots keeps its hardware: when changes are pending, it is shut down and started again. It may take its
 * time, and the VM can be stopped meanwhile.
 */
async function reboot(context: PowerContext, id: string, task: TaskControl, ms: number): Promise<void> {
  if (hasPendingChanges(context, id)) return await powerCycle(context, id, task, ms * REBOOT_TIMEOUT_FACTOR)
  task.unlock()
  await context.driver.act(id, 'reboot')
}

/** Shuts a VM down and starts it again. It is unlocked while its guest shuts down, and stays off if a user stops it. */
export async function powerCycle(context: PowerContext, id: string, task: TaskControl, ms: number): Promise<void> {
  await notingReboot(context, id, task, async () => {
    if (!(await shutDown(context, id, task, ms))) return
    await task.relock()
    task.log('Starting it with the changed hardware')
    if (isOff(context.observer.get(id))) await startVm(context, id, { reason: 'reboot' })
  })
}

/** True when the guest shut down, false when the VM was stopped in the meantime. A large VM gets more than `baseMs`. */
export function shutDown(context: PowerContext, id: string, task: TaskContext, baseMs: number): Promise<boolean> {
  return shutDownWithin(context, id, task, shutdownMsOf(baseMs, context.records.find(id)?.config.memoryMiB))
}

/** The same with a time that a user has chosen. */
export async function shutDownWithin(context: PowerContext, id: string, task: TaskContext, ms: number) {
  const { driver, observer, shuttingDown, core } = context
  shuttingDown.add(id)
  task.unlock()
  core.events.resource('vms', id, 'updated')
  try {
    task.log('Asking the guest to shut down')
    const refused = driver.act(id, 'shutdown').then(
      () => new Promise<never>(() => {}),
      async error => {
        // The VM may have been stopped in the meantime.
        if (isOff(await observer.refresh(id))) return true
        throw error
      },
    )
    if (await Promise.race([observer.until(id, isOff, ms, task.signal), refused])) return shuttingDown.has(id)
    throw new ApiError(
      'illegal_state',
      `The guest did not shut down within ${Math.round(ms / 1000)} seconds. It may have no system that reacts to the power button. Use Stop to force it off.`,
    )
  } finally {
    shuttingDown.delete(id)
  }
}

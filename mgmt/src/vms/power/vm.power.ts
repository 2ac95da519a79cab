import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { assertOwn } from '../../core/store/own.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext, TaskControl } from '../../core/tasks/task-engine.ts'
import { NOT_IMPORTED, NOT_RESTORED, RESTORING, STREAMING } from '../context/vm.locks.ts'
import { remainingDisks } from '../context/vm.spec.ts'
import type { PowerContext, VmContext } from '../vm.context.ts'
import type { ObservedVm } from '../vm.driver.ts'
import { vmKind } from '../vm.kind.ts'
import type { VmAction } from '../vm.schema.ts'
import type { StoredVm } from '../vm.store.ts'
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

/** Starts the task for a power action. Throws `illegal_state` when the current state does not allow it. */
export async function actOnVm(
  context: PowerContext,
  record: StoredVm,
  action: VmAction,
  by: Requestor,
  shutdownMs = SHUTDOWN_MS,
): Promise<Task> {
  context.assertCan(action, record)
  return await context.task(`vm.${action}`, `${TITLES[action]} ${record.name}`, record, by, async task => {
    try {
      if (action === 'start') await startVm(context, record.id)
      else if (action === 'shutdown') await shutDown(context, record.id, task, shutdownMs)
      else if (action === 'reboot') await reboot(context, record.id, task, shutdownMs)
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
  })
}

/** Starts a VM for a user, subject to admission control. `elsewhere` returns a task if it starts on another host. */
export async function startForUser(
  context: PowerContext,
  record: StoredVm,
  by: Requestor,
  elsewhere: (vm: StoredVm, by: Requestor) => Promise<Task | undefined>,
): Promise<Task> {
  context.assertCan('start', record)
  const release = await context.tools.gate.admit(record)
  try {
    const task = (await elsewhere(record, by)) ?? (await actOnVm(context, record, 'start', by))
    context.core.tasks.wait(task.id).then(release, release)
    return task
  } catch (error) {
    release()
    throw error
  }
}

/** Throws when another host may be running the VM by now. */
export async function refuseElsewhere(context: Pick<VmContext, 'whyNotHere'>, id: string): Promise<void> {
  const elsewhere = await context.whyNotHere(id)
  if (elsewhere !== undefined) throw new ApiError('illegal_state', `Not possible: ${elsewhere}`)
}

/** Starts a VM; first defines it when its definition is missing or does not match the config. */
export async function startVm(context: PowerContext, id: string): Promise<void> {
  const { driver, observer, tools } = context
  if (context.core.tasks.hasHold(id, RESTORING)) throw new ApiError('illegal_state', NOT_RESTORED)
  if (context.core.tasks.hasHold(id, STREAMING)) throw new ApiError('illegal_state', NOT_IMPORTED)
  await refuseElsewhere(context, id)
  await context.finishArrival(id)
  await tools.finishRemovals(id)
  for (const { volumeId } of remainingDisks(context.require(id).config)) {
    if (await tools.storage.layers.ensurePermanentName(volumeId)) tools.invalidateDefinition(id)
  }
  const record = context.require(id)
  // Before the check for missing files: another tool may have merged and removed the newest one.
  await tools.noteFiles(record)
  const observed = observer.get(id)
  for (const { id: diskId, volumeId } of remainingDisks(record.config)) {
    const named = observed?.hardware.disks.find(disk => disk.id === diskId)
    await tools.storage.refuseIncomplete(volumeId, named)
    tools.refuseFrozen(volumeId, (await tools.storage.volumeForVm(volumeId)).path)
  }
  const isOther = context.needsDefinition(id)
  // Resolved again: a disk may be in another pool by now, and its old file is deleted with everything written to it.
  const spec = await tools.specOf(record)
  // The seed belongs to the definition and is not compared: it is generated again at each start.
  const hasSeed = record.config.cloudInit !== undefined || spec.setupFiles !== undefined
  if (hasSeed || isOther || context.needsDefinition(id)) await driver.define(spec)
  await tools.prepareCpu(record)
  // The host may have been put into maintenance since the request.
  context.checks.host(record.hostId)
  // The lease of this host may have expired while the steps above waited for storage.
  await refuseElsewhere(context, id)
  await tools.gate.starting(id, () => driver.act(id, 'start'))
  // A start that waited for its storage can outlast a failover. The guest is still in its firmware then.
  if ((await readKind(context.core.store, vmKind).header(id))?.hostId !== record.hostId) {
    await driver.act(id, 'stop')
    throw new ApiError('illegal_state', 'Not possible: It has failed over to another host.')
  }
  await context.awaitNetworks(id)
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
  if (context.observer.get(id)?.restartRequired) return await powerCycle(context, id, task, ms * REBOOT_TIMEOUT_FACTOR)
  task.unlock()
  await context.driver.act(id, 'reboot')
}

/** Shuts a VM down and starts it again. It is unlocked while its guest shuts down, and stays off if a user stops it. */
export async function powerCycle(context: PowerContext, id: string, task: TaskControl, ms: number): Promise<void> {
  await notingReboot(context, id, task, async () => {
    if (!(await shutDown(context, id, task, ms))) return
    await task.relock()
    assertOwn(context.core, context.require(id))
    task.log('Starting it with the changed hardware')
    if (isOff(context.observer.get(id))) await startVm(context, id)
  })
}

/** True when the guest shut down, false when the VM was stopped in the meantime. */
export async function shutDown(context: PowerContext, id: string, task: TaskContext, ms: number): Promise<boolean> {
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

import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import type { TaskContext, TaskControl } from '../../core/tasks/task-engine.ts'
import type { Ask } from '../guest/agent.ts'
import { runInGuest } from '../guest/guest.run.ts'
import { isOff, powerCycle, SHUTDOWN_MS } from '../power/vm.power.ts'
import type { VmContext } from '../vm.context.ts'
import type { VmConfig } from '../vm.schema.ts'
import { customisationScript } from './script.rules.ts'

const BY_THE_SERVICE = { name: 'system' }
/** A guest boots within this time, even if it waits for its disconnected network or runs on an emulated CPU. */
const AGENT_MS = 15 * 60_000
const POLL_MS = 3_000
/** New SSH host keys take a while on a slow processor. */
const SCRIPT_SECONDS = 600
/** For a VM that is locked by a change of its settings. */
const RETRY_MS = 1_000

/**
 * Customises clones of Linux VMs without cloud-init, through the guest agent at their first start. Until then
 * `specResolver` keeps their network adapters disconnected, because the guest would appear on the network with the
 * identity of the source VM.
 */
export interface Customiser {
  /** Before this, `look` does nothing. */
  start(): void
  /** To be called when a VM has changed. */
  look(vmId: string): void
  /** Connects a customised VM, which is about to start. */
  finish(vmId: string): Promise<void>
  /** Why the last attempt failed. */
  problemOf(vmId: string): string | undefined
}

const withoutCustomisation = ({ customisation: _, ...config }: VmConfig): VmConfig => config

export function createCustomiser(
  context: VmContext,
  agentOf: (vmId: string) => Ask,
  { agentMs = AGENT_MS, shutdownMs = 5 * SHUTDOWN_MS } = {},
): Customiser {
  const { core, records, observer } = context
  /** One attempt per run of a VM: the next start tries again. */
  const attempts = new Map<string, { problem?: string }>()
  let isStarted = false

  const untilAgentResponds = async (id: string, isCurrent: () => boolean, { signal }: TaskContext) => {
    const deadline = Date.now() + agentMs
    for (;;) {
      const problem = await agentOf(id)('guest-ping', z.unknown()).then(
        () => undefined,
        error => error,
      )
      if (problem === undefined || !isCurrent()) return
      if (Date.now() > deadline)
        throw new ApiError(
          'illegal_state',
          `The guest agent did not respond within ${Math.ceil(agentMs / 60_000)} minutes. Install and start qemu-guest-agent in the guest, then restart it.`,
          { cause: problem },
        )
      await delay(Math.min(POLL_MS, agentMs), undefined, { signal })
    }
  }

  const customise = async (id: string, attempt: object, task: TaskControl) => {
    // The VM can be switched off while this waits for its guest.
    task.unlock()
    const pending = () => {
      const vm = records.find(id)
      return vm !== undefined && core.owns(vm) ? vm.config.customisation : undefined
    }
    const isCurrent = () => attempts.get(id) === attempt && pending() !== undefined
    const assertOn = () => {
      if (pending() !== undefined && (!isCurrent() || isOff(observer.get(id))))
        throw new ApiError('illegal_state', 'The VM was powered off. Customisation resumes when it is started again.')
    }
    if (!pending()?.applied) {
      task.log('Waiting for the guest agent')
      await untilAgentResponds(id, isCurrent, task)
      assertOn()
      const wanted = pending()
      if (wanted === undefined) return task.log('No longer needed')
      task.log(`Setting the host name ${wanted.hostName}, a machine ID and SSH host keys`)
      const given = { command: ['/bin/sh'], input: customisationScript(wanted), timeoutSeconds: SCRIPT_SECONDS }
      const { exitCode, stderr } = await runInGuest(agentOf(id), given)
      if (exitCode !== 0) {
        const reason = stderr.trim().split('\n').at(-1)?.slice(0, 300) || `exit code ${exitCode}`
        throw new ApiError('illegal_state', `The guest reported an error: ${reason}`)
      }
      // The password is not needed any more.
      const { access: _, ...applied } = wanted
      await records.update(id, ({ config }) => ({
        config: config.customisation ? { ...config, customisation: { ...applied, applied: true } } : config,
      }))
    }
    task.log('Restarting the guest')
    await powerCycle(context, id, task, shutdownMs)
    await observer.refresh(id).catch(() => {})
  }

  const begin = async (id: string, attempt: { problem?: string }) => {
    // The task that creates and starts clones.
    for (let holder = core.tasks.holder(id); holder !== undefined; holder = core.tasks.holder(id))
      await core.tasks.wait(holder.id)
    const vm = records.find(id)
    if (vm === undefined || attempts.get(id) !== attempt) return
    const title = `Customise the guest OS of ${vm.name}`
    const run = (task: TaskControl) => customise(id, attempt, task)
    const { error } = await core.tasks.wait((await context.task('vm.customise', title, vm, BY_THE_SERVICE, run)).id)
    if (error === null) return
    attempt.problem = error.message
    core.events.resource('vms', id, 'updated')
  }

  const look = (id: string) => {
    const vm = records.find(id)
    const observed = observer.get(id)
    if (vm?.config.customisation === undefined || isOff(observed)) return void attempts.delete(id)
    if (!isStarted || vm.phase !== 'ready' || observed?.power !== 'running' || attempts.has(id)) return
    const attempt = {}
    attempts.set(id, attempt)
    begin(id, attempt).catch(error => {
      const isLocked = error instanceof ApiError && error.code === 'locked'
      if (!isLocked) return core.log.error({ err: error, vm: vm.name }, 'a clone could not be customised')
      setTimeout(() => {
        if (attempts.get(id) === attempt) attempts.delete(id)
        look(id)
      }, RETRY_MS).unref()
    })
  }

  return {
    start() {
      isStarted = true
      for (const { id } of [...records.all()].filter(core.owns)) look(id)
    },
    look,
    async finish(id) {
      if (records.find(id)?.config.customisation?.applied)
        await records.update(id, ({ config }) => ({ config: withoutCustomisation(config) }))
    },
    problemOf: id => (records.find(id)?.config.customisation ? attempts.get(id)?.problem : undefined),
  }
}

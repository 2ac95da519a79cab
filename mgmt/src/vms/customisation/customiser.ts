import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import { retry } from '../../core/lib/retry.ts'
import type { TaskContext, TaskControl } from '../../core/tasks/task-engine.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { BY_THE_SERVICE } from '../context/vm.tasks.ts'
import type { Ask } from '../guest/agent.ts'
import { runInGuest } from '../guest/guest.run.ts'
import { isOff, powerCycle, SHUTDOWN_MS } from '../power/vm.power.ts'
import type { PowerContext, VmContext } from '../vm.context.ts'
import { customisationScript } from './script.rules.ts'

type Context = PowerContext & Pick<VmContext, 'own' | 'follow' | 'hooks' | 'customisationProblems'>

/** A guest boots within this time, even if it waits for its disconnected network or runs on an emulated CPU. */
const AGENT_MS = 15 * 60_000
const POLL_MS = 3_000
/** New SSH host keys take a while on a slow processor. */
const SCRIPT_SECONDS = 600

/**
 * Customises clones of Linux VMs without cloud-init, through the guest agent at their first start. Until then
 * `specResolver` keeps their network adapters disconnected, because the guest would appear on the network with the
 * identity of the source VM.
 */
export interface Customiser {
  start(): void
}

const withoutCustomisation = ({ customisation: _, ...config }: VmConfig): VmConfig => config

export function createCustomiser(
  context: Context,
  agentOf: (vmId: string) => Ask,
  { agentMs = AGENT_MS, shutdownMs = 5 * SHUTDOWN_MS } = {},
): Customiser {
  const { core, records, observer, customisationProblems: problems } = context
  /** One attempt per run of a VM: the next start tries again. */
  const attempts = new Map<string, object>()

  const untilAgentResponds = async (id: string, isCurrent: () => boolean, { signal }: TaskContext) => {
    const ping = async () => isCurrent() && (await agentOf(id)('guest-ping', z.unknown()))
    await retry(ping, { everyMs: POLL_MS, forMs: agentMs, signal }).catch(cause => {
      signal.throwIfAborted()
      if (!isCurrent()) return
      const message = `The guest agent did not respond within ${Math.ceil(agentMs / 60_000)} minutes. Install and start qemu-guest-agent in the guest, then restart it.`
      throw new ApiError('illegal_state', message, { cause })
    })
  }

  const customise = async (id: string, attempt: object, task: TaskControl) => {
    // The VM can be switched off while this waits for its guest.
    task.unlock()
    const pending = () => context.own(id)?.config.customisation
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

  const isDue = (id: string) => {
    const vm = context.own(id)
    const isRunning = vm?.phase === 'ready' && observer.get(id)?.power === 'running'
    return isRunning && vm.config.customisation !== undefined && !attempts.has(id)
  }

  const begin = async (id: string) => {
    if (!isDue(id)) return
    const vm = context.require(id)
    const run = async (task: TaskControl) => {
      const attempt = {}
      attempts.set(id, attempt)
      try {
        await customise(id, attempt, task)
      } catch (error) {
        const isCurrent = attempts.get(id) === attempt && !task.signal.aborted
        if (isCurrent && error instanceof Error) problems.set(id, error.message)
        throw error
      }
    }
    await context.task('vm.customise', `Customise the guest OS of ${vm.name}`, vm, BY_THE_SERVICE, run, {
      verbs: ['background'],
    })
  }

  // A customised VM is connected when it is about to start.
  context.hooks.arrival.push(async id => {
    if (records.find(id)?.config.customisation?.applied)
      await records.update(id, ({ config }) => ({ config: withoutCustomisation(config) }))
  })

  return {
    start() {
      const worker = core.workers.addKeyed('clone-customisation', {
        title: 'Starting the customisation of clones',
        // The task that creates and starts a clone has locked it.
        run: (id, { signal }) => core.tasks.whenFree(id, signal, () => begin(id)),
      })
      context.follow(id => {
        if (context.own(id)?.config.customisation === undefined || isOff(observer.get(id))) {
          attempts.delete(id)
          problems.delete(id)
        } else if (isDue(id)) worker.wake(id)
      })
    },
  }
}

import { planId } from '../../../../installer/execute/plan-id.ts'
import { type Facts, planText, revealed, stepText } from '../../../../installer/planning.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Core, Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { HostPort } from '../overview/host.port.ts'
import type { InstallationDriver } from './installation.driver.ts'
import { decide, diskView, whole } from './installation.rules.ts'
import type {
  Installation,
  InstallationAnswers,
  InstallationPlan,
  InstallationRequest,
  InstallationStatus,
} from './installation.schema.ts'

export interface InstallationService {
  /** Throws `unavailable`. */
  get(): Promise<Installation>
  /** Throws `illegal_state` on an installed system. */
  plan(answers: InstallationAnswers): Promise<InstallationPlan>
  /** Throws `illegal_state`, `verification_failed`, `in_use`, `locked`. */
  install(request: InstallationRequest, requestor: Requestor): Promise<Task>
  /** Throws `not_found` when there is none or it was already fetched. */
  takeRecoveryKey(): Promise<{ recoveryKey: string }>
}

interface Running {
  disk: string
  taskId: string | null
}

const inUse = () => new ApiError('in_use', 'An installation is running. Wait until it has finished.')

/** Installs the running live system from the browser. */
export function createInstallationService(
  core: Pick<Core, 'tasks' | 'events' | 'hostId'>,
  driver: InstallationDriver,
  hosts: HostPort,
): InstallationService {
  /** Set from the first check until the installer has locked the machine, and until it has ended. */
  let running: Running | undefined

  /** The last known state: the disks are not read during an installation. */
  let seen: Facts | null | undefined

  const liveFacts = async (): Promise<Facts> => {
    const facts = await read()
    if (facts !== null) return facts
    throw new ApiError('illegal_state', 'This system is installed. To reinstall it, boot the machine from the ISO.')
  }
  const read = async (): Promise<Facts | null> => {
    try {
      seen = await driver.facts()
      return seen
    } catch (error) {
      throw new ApiError(
        'unavailable',
        'The disks or the medium of this machine cannot be read. See the logs of limiquantix-installer-web@look.',
        { cause: error },
      )
    }
  }

  const status = async (): Promise<InstallationStatus> => {
    const reported = await driver.status()
    if (reported?.phase === 'running') return { ...reported, taskId: running?.taskId ?? null }
    if (running !== undefined) {
      return { phase: 'running', ...running, step: 0, steps: 0, words: 'get ready', doneBytes: 0, totalBytes: 0 }
    }
    if (await driver.isBusy()) return { phase: 'elsewhere' }
    if (reported === undefined) return { phase: 'idle' }
    return reported.phase === 'failed' ? reported : { ...reported, recoveryKey: await driver.hasRecoveryKey() }
  }

  const begin = async (
    { answers, planId: wanted, confirm }: InstallationRequest,
    requestor: Requestor,
    over: () => void,
  ): Promise<Task> => {
    const result = decide(await liveFacts(), answers)
    if (!result.ok) {
      const words = result.refusals.map(({ message, remedy }) => `${message} ${remedy}`)
      throw new ApiError('verification_failed', words.join('\n'), { details: { refusals: result.refusals } })
    }
    const { plan } = result
    if (planId(plan) !== wanted) {
      throw new ApiError('illegal_state', 'The plan has changed. Review it and confirm again.')
    }
    if (confirm !== plan.system.path) {
      throw new ApiError('verification_failed', 'Confirm with the name of the target disk.')
    }
    const spec = {
      kind: 'host.install',
      title: `Install version ${plan.version} on ${plan.system.path}`,
      targets: [{ kind: 'hosts' as const, id: core.hostId, name: hosts.hostName(core.hostId) }],
      requestor: requestor.name,
      cancellable: true,
    }
    // Contains passwords, so it must not get into the task.
    const text = JSON.stringify(revealed(whole(answers)))
    let words = ''
    return await core.tasks.start(spec, async context => {
      try {
        context.progress(0, plan.bytes, 'bytes')
        const ended = await driver.run(
          { answers: text, planId: wanted },
          {
            signal: context.signal,
            progress(now) {
              if (now.words !== words) context.log(`Step ${now.step} of ${now.steps}: ${now.words}`)
              words = now.words
              context.progress(Math.min(now.doneBytes, now.totalBytes), now.totalBytes, 'bytes')
            },
          },
        )
        if (ended.phase === 'failed') throw new ApiError('illegal_state', ended.message)
        if (ended.phase === 'succeeded') for (const warning of ended.warnings) context.log(`Warning: ${warning}`)
        context.progress(plan.bytes, plan.bytes, 'bytes')
      } finally {
        over()
      }
    })
  }

  return {
    async get() {
      const now = await status()
      const facts = now.phase === 'running' && seen !== undefined ? seen : await read()
      return {
        live: facts !== null,
        hostId: core.hostId,
        version: facts?.image.version ?? null,
        uefi: facts?.machine.uefi ?? false,
        tpm2: facts?.machine.tpm2 ?? false,
        warnings: facts?.machine.warnings,
        disks: facts?.disks.map(disk => diskView(disk, facts)) ?? [],
        status: now,
      }
    },

    async plan(answers) {
      const result = decide(await liveFacts(), answers)
      if (!result.ok) return { plan: null, refusals: result.refusals }
      const { plan } = result
      const { mode, system, bytes, steps } = plan
      return {
        plan: {
          id: planId(plan),
          mode,
          disk: system.path,
          bytes,
          steps: steps.map(stepText),
          // The final action is chosen in the browser.
          text: planText(plan).replace(/\n\nAfterwards [^\n]*\n$/, '\n'),
        },
        refusals: [],
      }
    },

    async install(request, requestor) {
      // Checked before the first await, so that only one of two concurrent requests succeeds.
      if (running !== undefined) throw inUse()
      const mine: Running = { disk: request.confirm, taskId: null }
      running = mine
      const over = () => {
        running = undefined
      }
      try {
        if (await driver.isBusy()) throw inUse()
        const task = await begin(request, requestor, over)
        mine.taskId = task.id
        return task
      } catch (error) {
        over()
        throw error
      }
    },

    async takeRecoveryKey() {
      const recoveryKey = await driver.takeRecoveryKey()
      if (recoveryKey !== undefined) return { recoveryKey }
      throw new ApiError('not_found', 'There is no recovery key to show: none was created, or it was already shown.')
    },
  }
}

import { isDeepStrictEqual } from 'node:util'
import type { Disk } from '../disks.ts'
import { bytesOf, type Step } from '../plan.steps.ts'
import { stepText, unreadDiskText } from '../plan.text.ts'
import type { Plan } from '../plan.ts'
import type { Progress } from '../progress.ts'
import { nameOf } from '../refusals.ts'
import type { StepContext, Tools } from './tools.ts'

export interface ExecuteOptions {
  onProgress?: (progress: Progress) => void
  /** Cancels the installation before the next step, or within a step that copies data. */
  signal?: AbortSignal
  /** Shows the recovery key of new volumes; resolves when it may continue. */
  showRecoveryKey?: (key: string) => Promise<void>
}

/** An installation that ended early. `written` is true if the disk was changed. */
export class InstallError extends Error {
  readonly written: boolean

  constructor(message: string, written: boolean, cause?: unknown) {
    super(message, { cause })
    this.name = 'InstallError'
    this.written = written
  }
}

/** The machine boots without it too, because firmware looks for the boot loader under its default name. */
const isOptional = (step: Step): boolean => step.kind === 'registerBootEntry'

function whyChanged(planned: Disk, now: readonly Disk[]): string | undefined {
  const current = now.find(({ path }) => path === planned.path)
  if (current !== undefined && isDeepStrictEqual(current, planned)) return undefined
  return `${nameOf(planned)} has changed since the plan was made. Start again and review the plan.`
}

/** Stopping devices that are built on a disk, and testing a key, do not change the disk. */
const isWriting = ({ kind }: Step): boolean => kind !== 'release' && kind !== 'unlock'

async function failWithoutDisplay(): Promise<void> {
  throw new Error('there is no terminal to show the recovery key on')
}

const reasonOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

/** TypeScript does not recognise that the function for a type of step accepts that step. */
function take(tools: Tools, step: Step, context: StepContext): Promise<void> {
  const tool = tools[step.kind] as (step: Step, context: StepContext) => Promise<void>
  return tool(step, context)
}

/**
 * Carries out a plan, step by step. Resolves with warnings. Rejects with `InstallError`: before anything is written if
 * the plan cannot be carried out or a disk has changed, otherwise with the step and what to do.
 */
export async function execute(plan: Plan, tools: Tools, options: ExecuteOptions = {}): Promise<string[]> {
  const { onProgress = () => {}, signal = new AbortController().signal } = options
  const { encryption } = plan.answers
  const passphrase = encryption.mode === 'passphrase' ? encryption.passphrase : undefined
  const showRecoveryKey = options.showRecoveryKey ?? failWithoutDisplay
  const now = await tools.disks()
  const changed = [plan.system, ...(plan.mirror === null ? [] : [plan.mirror])]
    .map(disk => whyChanged(disk, now))
    .find(reason => reason !== undefined)
  if (changed !== undefined) throw new InstallError(changed, false)

  const warnings = plan.unread.map(unreadDiskText)
  let doneBytes = 0
  let written = false
  for (const [index, step] of plan.steps.entries()) {
    if (signal.aborted) throw new InstallError(cancelled(written), written)
    written ||= isWriting(step)
    const words = stepText(step)
    const tell = () =>
      onProgress({ step: index + 1, steps: plan.steps.length, words, doneBytes, totalBytes: plan.bytes })
    const before = doneBytes
    const report = (bytes: number) => {
      doneBytes += bytes
      tell()
    }
    tell()
    try {
      await take(tools, step, { report, signal, passphrase, showRecoveryKey })
      doneBytes = before + bytesOf(step)
    } catch (error) {
      if (signal.aborted) throw new InstallError(cancelled(written), written, error)
      if (!isOptional(step)) {
        const message = `Step ${index + 1} of ${plan.steps.length}, "${words}", failed: ${reasonOf(error)}`
        throw new InstallError(`${message}\n${consequence(written)} Fix the cause and install again.`, written, error)
      }
      warnings.push(`"${words}" failed; the installation is not affected: ${reasonOf(error)}`)
    }
  }
  return warnings
}

const consequence = (written: boolean): string => (written ? 'The disk is not bootable.' : 'Nothing was written.')

const cancelled = (written: boolean): string =>
  written ? 'Cancelled. The disk is not bootable; install again.' : 'Cancelled. Nothing was written.'

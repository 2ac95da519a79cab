import { parseAnswers } from '../answers.ts'
import type { BrowserRequest, BrowserStatus } from '../browser.schema.ts'
import { execute, InstallError } from '../execute/execute.ts'
import { planId } from '../execute/plan-id.ts'
import type { Tools } from '../execute/tools.ts'
import type { Facts } from '../facts.ts'
import { refusalText } from '../plan.text.ts'
import { planInstallation } from '../plan.ts'
import type { Progress } from '../progress.ts'

export interface BrowserPorts {
  facts(): Promise<Facts>
  tools: Tools
  /** Locks the machine; undefined when an installation is running on a console. */
  claim(): Promise<AsyncDisposable | undefined>
  /** Runs with a signal that is aborted when this process is asked to end. */
  interruptible<T>(use: (signal: AbortSignal) => Promise<T>): Promise<T>
  /** Reports to the service. */
  put(status: BrowserStatus): Promise<void>
  /** Stores the recovery key for the user, to be fetched once. */
  putRecoveryKey(key: string): Promise<void>
}

const failed = (message: string, written = false): BrowserStatus => ({ phase: 'failed', message, written })

/** Writes only the newest value, because copying reports far more often than the file is read. */
function newestOnly<T>(write: (value: T) => Promise<void>) {
  let next: { value: T } | undefined
  let busy: Promise<void> | undefined
  const run = async () => {
    for (let item = next; item !== undefined; item = next) {
      next = undefined
      await write(item.value)
    }
    busy = undefined
  }
  return {
    put(value: T) {
      next = { value }
      busy ??= run()
    },
    async settled() {
      await busy
    },
  }
}

/** Installs after confirmation in the browser, and reports the progress; resolves with the result. */
export async function installFromBrowser({ answers, planId: wanted }: BrowserRequest, ports: BrowserPorts) {
  const outcome = await attempt(answers, wanted, ports)
  await ports.put(outcome)
  return outcome
}

async function attempt(text: string, wanted: string, ports: BrowserPorts): Promise<BrowserStatus> {
  await using claimed = await ports.claim()
  if (claimed === undefined) return failed('An installation is running on the console of this machine.')
  const parsed = parseAnswers(text)
  if (!parsed.ok) return failed(`Nothing was written. ${parsed.problems.map(({ message }) => message).join('; ')}`)
  const result = planInstallation(await ports.facts(), parsed.answers)
  if (!result.ok) return failed(refusalText(result.refusals))
  const { plan } = result
  if (planId(plan) !== wanted) {
    return failed('Nothing was written. This machine has changed since the plan was made. Review the plan.')
  }
  const disk = plan.system.path
  const progress = newestOnly((now: Progress) => ports.put({ phase: 'running', disk, ...now }))
  try {
    const warnings = await ports.interruptible(signal =>
      execute(plan, ports.tools, { onProgress: progress.put, signal, showRecoveryKey: ports.putRecoveryKey }),
    )
    return { phase: 'succeeded', disk, version: plan.version, warnings }
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error)
    return failed(message, error instanceof InstallError && error.written)
  } finally {
    await progress.settled()
  }
}

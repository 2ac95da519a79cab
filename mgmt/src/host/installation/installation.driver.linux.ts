import type { BrowserFacts, BrowserStatus } from '../../../../installer/browser.schema.ts'
import { BrowserFiles, inspectDisks, isClaimed } from '../../../../installer/execute/serving.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { readLive } from '../../system/machine/proc.ts'
import { isUnderWay, runUnit, stopUnit } from '../../system/systemd/systemctl.ts'
import type { InstallationDriver, RunContext } from './installation.driver.ts'

const unit = (verb: 'look' | 'run') => `limiquantix-installer-web@${verb}.service`
const INSPECT_MS = 120_000
/** Four hours: a slower disk is broken. */
const RUN_MS = 4 * 3_600_000
const EVERY_MS = 500

/** Units that run with more privileges than this service; replaced in tests. */
export interface InstallationUnits {
  readFacts(): Promise<void>
  /** Resolves when it has ended, successful or not. */
  run(signal: AbortSignal): Promise<void>
  isRunning(): Promise<boolean>
}

const systemd: InstallationUnits = {
  readFacts: () => runUnit(unit('look'), INSPECT_MS),
  async run(signal) {
    const over = runUnit(unit('run'), RUN_MS).catch(() => {})
    const stop = () => void stopUnit(unit('run')).catch(() => {})
    signal.addEventListener('abort', stop)
    if (signal.aborted) stop()
    await over
    signal.removeEventListener('abort', stop)
  },
  isRunning: () => isUnderWay(unit('run')),
}

const ended = (written: boolean): BrowserStatus => ({
  phase: 'failed',
  message: 'The installer ended unexpectedly. The journal of limiquantix-installer-web@run has the details.',
  written,
})

export interface LinuxInstallationOptions {
  directory: string
  units?: InstallationUnits
  isLive?: () => Promise<boolean>
  disks?: typeof inspectDisks
  isBusy?: () => Promise<boolean>
  everyMs?: number
}

/** This machine. A separate unit writes to the disk, because the service has no access to it. */
export function createLinuxInstallationDriver(options: LinuxInstallationOptions): InstallationDriver {
  const { units = systemd, isLive = readLive, disks = inspectDisks, isBusy = isClaimed } = options
  const { everyMs = EVERY_MS } = options
  const files = new BrowserFiles(options.directory)
  /** The content of the installation medium does not change until the next boot. */
  let known: Promise<BrowserFacts> | undefined
  const readFacts = async (): Promise<BrowserFacts> => {
    await files.prepare()
    await units.readFacts()
    const facts = await files.facts()
    if (facts === undefined) throw new Error('limiquantix-installer-web@look produced no output')
    return facts
  }

  const status = async (): Promise<BrowserStatus | undefined> => {
    const reported = await files.status()
    if (reported?.phase !== 'running' || (await units.isRunning())) return reported
    // It may have ended between the two reads.
    const last = await files.status()
    return last?.phase === 'running' ? ended(true) : last
  }

  const follow = async ({ progress }: RunContext, over: AbortSignal) => {
    const report = async () => {
      const reported = await files.status()
      if (reported?.phase === 'running') progress(reported)
      return false
    }
    await pollUntil(report, { everyMs, signal: over }).catch(error => {
      if (!over.aborted) throw error
    })
  }

  return {
    async facts() {
      if (!(await isLive())) return null
      known ??= readFacts()
      try {
        const [medium, found] = await Promise.all([known, disks()])
        return { ...medium, ...found }
      } catch (error) {
        known = undefined
        throw error
      }
    },
    status,
    isBusy,
    async run(request, context) {
      await files.prepare()
      await files.forget()
      const over = new AbortController()
      const following = follow(context, over.signal)
      try {
        await files.putRequest(request)
        await units.run(context.signal)
      } finally {
        over.abort()
        await following
        await files.takeRequest()
      }
      const reported = await files.status()
      // The installer reports its state before the first step, so without one it has written nothing.
      if (reported === undefined) return ended(false)
      return reported.phase === 'running' ? ended(true) : reported
    },
    hasRecoveryKey: files.hasRecoveryKey,
    takeRecoveryKey: () => files.takeRecoveryKey(),
  }
}

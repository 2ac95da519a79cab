import { z } from 'zod'
import type { BackupContext } from '../backup/backup.context.ts'
import type { BootTestResult } from '../backup/backup.port.ts'
import type { ObservedVm } from '../vm.driver.ts'

/** How long a guest gets until its agent has to respond. */
export const AGENT_SECONDS = 600
const ASK_MS = 1_000

export const hasHalted = (vm: ObservedVm | undefined) => vm?.power !== 'running'

/** Finds out whether a guest boots within `limit` seconds. `end` cuts that short without an error. */
export async function watchBoot(
  { agentOf, observer }: Pick<BackupContext, 'agentOf' | 'observer'>,
  vmId: string,
  { hasAgent, limit, end }: { hasAgent: boolean; limit: number; end?: AbortSignal | undefined },
  signal: AbortSignal,
): Promise<Omit<BootTestResult, 'screenshot'>> {
  const began = performance.now()
  const seconds = () => Math.round((performance.now() - began) / 1000)
  const ended = (status: BootTestResult['status'], message: string) => ({ status, message, seconds: seconds() })
  const responds = () =>
    agentOf(vmId)('guest-ping', z.unknown()).then(
      () => true,
      () => false,
    )
  await observer.refresh(vmId)
  while (seconds() < limit) {
    signal.throwIfAborted()
    if (end?.aborted) return ended('unconfirmed', `The VM ran for ${seconds()} s.`)
    if (await responds()) return ended('passed', `The guest agent responded after ${seconds()} s.`)
    if (await observer.until(vmId, hasHalted, ASK_MS, signal))
      return ended('failed', observer.get(vmId)?.problem ?? 'The VM stopped while it was booting.')
  }
  return hasAgent
    ? ended('failed', `The guest agent did not respond within ${limit} s.`)
    : ended('unconfirmed', `The VM ran for ${limit} s.`)
}

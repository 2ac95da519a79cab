import { setTimeout as delay } from 'node:timers/promises'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { startVm } from '../power/vm.power.ts'
import type { VmContext } from '../vm.context.ts'

/** A storage server releases the locks of a failed host within this time. */
const PATIENCE_MS = 5 * 60_000
const RETRY_MS = 10_000

/** Starts a VM whose host has failed: its disks may still be locked by that host. */
export async function startAfterFailure(
  context: VmContext,
  vmId: string,
  { signal, log }: Pick<TaskContext, 'signal' | 'log'>,
  { patienceMs, retryMs } = { patienceMs: PATIENCE_MS, retryMs: RETRY_MS },
): Promise<void> {
  const end = performance.now() + patienceMs
  let reason = ''
  for (;;) {
    try {
      return await startVm(context, vmId)
    } catch (error) {
      if (performance.now() > end) throw error
      const message = error instanceof Error ? error.message : String(error)
      if (message !== reason) log(`It cannot start yet: ${message}`)
      reason = message
      await delay(retryMs, undefined, { signal })
    }
  }
}

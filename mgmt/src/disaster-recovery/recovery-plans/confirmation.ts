import { ApiError } from '../../core/api/errors.ts'
import { HOST } from './operations.ts'
import type { PlanContext } from './plan.context.ts'

const AGENT_SECONDS = 5

/**
 * Precedes a reversal, which overwrites the former copy of a VM. A running QEMU proves nothing: either the guest agent
 * responds now, or a user has checked the VM (adr/0202).
 */
export async function requireConfirmed({ sites }: PlanContext, vmId: string, confirmed: boolean): Promise<void> {
  if (confirmed) return
  const refuse = (reason: string, advice: string) =>
    new ApiError('illegal_state', `${reason}, so the superseded VM may be the only good copy. ${advice}`)
  if (!(await sites.call(null, HOST.readPower, { vmId })).isRunning)
    throw refuse('It is not running here', 'Start it first, or confirm that it works.')
  const { status } = await sites.call(null, HOST.watchBoot, { vmId, hasAgent: false, bootSeconds: AGENT_SECONDS })
  if (status !== 'succeeded') throw refuse('No guest agent responds', 'Check the VM, and confirm that it works.')
}

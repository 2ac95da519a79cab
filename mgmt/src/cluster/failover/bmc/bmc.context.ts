import type { Core } from '../../../core/api/ports.ts'
import type { Revised } from '../../../core/kinds/record-store.ts'
import type { Observer, Times, Watch } from '../failover.rules.ts'
import type { StoredLease } from '../failover.store.ts'
import type { BmcDriver, BmcSession } from './bmc.driver.ts'
import type { StoredBmc } from './bmc.schema.ts'
import { describeSystem, isUnchanged } from './identity.rules.ts'
import { BMC_TIMES } from './power-fencing.rules.ts'

/** What fencing, powering on and the regular check know of the cluster. Everything is current when it is called. */
export interface BmcContext {
  readonly core: Pick<Core, 'hostId' | 'log' | 'store' | 'tasks' | 'workers'>
  readonly driver: BmcDriver
  readonly times: Times
  readonly signal: AbortSignal
  observer(): Observer
  /** Empty while high availability is disabled. */
  watch(): Watch
  leaseOf(hostId: string): StoredLease | undefined
  bmcOf(hostId: string): Revised<StoredBmc> | undefined
  members(): readonly { id: string; name: string; voter: boolean }[]
  /** Whether a host still has VMs that would fail over once it is fenced. */
  hasVmsToTakeOver(hostId: string): boolean
  isPlannedDown(hostId: string): Promise<boolean>
  /** Whether the service of a host responds before `signal` is aborted. */
  responds(hostId: string, signal: AbortSignal): Promise<boolean>
}

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

/** Rejects unless the BMC still controls the server that it did when it was saved. */
export async function openSaved(driver: BmcDriver, bmc: StoredBmc): Promise<BmcSession> {
  const session = await driver.open(bmc, bmc.system, AbortSignal.timeout(BMC_TIMES.readMs))
  if (isUnchanged(bmc.system, session.identity)) return session
  throw new Error(
    `The BMC at ${bmc.address} now controls another server (${describeSystem(session.identity)}). Check its address, and save it again.`,
  )
}

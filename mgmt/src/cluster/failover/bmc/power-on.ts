import { takeOverDelayOf } from '../failover.rules.ts'
import { type BmcContext, openSaved } from './bmc.context.ts'
import { bmcStore } from './bmc.store.ts'
import { BMC_TIMES, isInChargeOf, isRenewing } from './power-fencing.rules.ts'

interface Pending {
  readonly revision: number
  readonly since: number
  dueAt: number
  wasSent: boolean
}

/**
 * Powers on the hosts that fencing has powered off, whichever host did that. A command may take effect late, so a host
 * that renews its lease stays on the list. It expires, because a technician may be working on the server by then.
 */
export function createPowerOn(context: BmcContext, isPoweringOff: (hostId: string) => boolean) {
  const { core, driver, times, signal } = context
  const { powerOns } = bmcStore(core.store)
  const pending = new Map<string, Pending>()

  /** A host that is back before its VMs were taken over would restart them itself, only later. */
  const awaitsTakeOver = (hostId: string, now: number) => {
    const seen = context.watch().get(hostId)
    const isRecent = seen !== undefined && now - seen.since < takeOverDelayOf(seen.lease, times) + times.marginMs
    return isRecent && context.hasVmsToTakeOver(hostId)
  }

  /** True when nothing is left to do. */
  const advance = async (hostId: string, entry: Pending): Promise<boolean> => {
    const [bmc, { now }] = [context.bmcOf(hostId)?.value, context.observer()]
    if (!bmc?.powerOn || now - entry.since >= BMC_TIMES.powerOnMs || context.leaseOf(hostId)?.lease.shuttingDown)
      return true
    if (isRenewing(context.watch(), hostId, now)) return entry.wasSent
    const session = await openSaved(driver, bmc)
    if (session.power !== 'off') return entry.wasSent && session.power === 'on'
    core.log.info({ hostId }, 'powering on a fenced host')
    entry.wasSent = true
    await session.setPower('on', AbortSignal.timeout(BMC_TIMES.readMs))
    return false
  }

  return {
    start: () =>
      powerOns.follow(
        (hostId, found) => {
          if (found === undefined) pending.delete(hostId)
          else
            pending.set(hostId, { revision: found.revision, since: context.observer().now, dueAt: 0, wasSent: false })
        },
        { signal, log: core.log },
      ),
    check(): void {
      const observer = context.observer()
      for (const [hostId, entry] of pending) {
        if (observer.now < entry.dueAt || !isInChargeOf(hostId, context.watch(), observer)) continue
        const isSilent = !isRenewing(context.watch(), hostId, observer.now)
        if (isPoweringOff(hostId) || (isSilent && awaitsTakeOver(hostId, observer.now))) continue
        entry.dueAt = Number.POSITIVE_INFINITY
        advance(hostId, entry)
          .then(isDone => isDone && powerOns.delete(hostId, entry.revision))
          .catch(error => signal.aborted || core.log.warn({ err: error, hostId }, 'it could not be powered on yet'))
          .finally(() => {
            entry.dueAt = context.observer().now + BMC_TIMES.retryMs
          })
      }
    },
  }
}

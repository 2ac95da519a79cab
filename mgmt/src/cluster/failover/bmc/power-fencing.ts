import type { Revised } from '../../../core/kinds/record-store.ts'
import { type SeenLease, type Watch, watchLeases } from '../failover.rules.ts'
import type { BmcContext } from './bmc.context.ts'
import type { StoredBmc, SystemIdentity } from './bmc.schema.ts'
import { bmcStore } from './bmc.store.ts'
import { checkBmcs } from './checks.ts'
import { isUnchanged } from './identity.rules.ts'
import { BMC_TIMES } from './power-fencing.rules.ts'
import { createPowerOff } from './power-off.ts'
import { createPowerOn } from './power-on.ts'

/** This host's part in fencing through BMCs. It ends in a lease that is `fenced`, from which failover continues. */
export interface PowerFencing {
  /** `changed` is called when the BMC of this host was changed. */
  start(changed: () => void): Promise<void>
  /** To be called at each tick, without leases while high availability is disabled. */
  check(leases: readonly SeenLease[]): void
  /** The leases as of the last check. It starts anew after shorter outages than the watch of failover. */
  watch(): Watch
  bmcOf(hostId: string): StoredBmc | undefined
  /** For the lease of this host: the id of its BMC, unless that was saved for another server. */
  ownBmcId(): Promise<string | undefined>
}

export function createPowerFencing(parts: Omit<BmcContext, 'watch' | 'bmcOf'>): PowerFencing {
  const { core, driver, times, signal } = parts
  const bmcs = new Map<string, Revised<StoredBmc>>()
  let watch: Watch = new Map()
  let ownIdentity: SystemIdentity | undefined
  const context: BmcContext = { ...parts, watch: () => watch, bmcOf: hostId => bmcs.get(hostId) }
  const powerOff = createPowerOff(context)
  const powerOn = createPowerOn(context, powerOff.isBusyWith)

  return {
    watch: context.watch,
    bmcOf: hostId => bmcs.get(hostId)?.value,
    async ownBmcId() {
      const bmc = bmcs.get(core.hostId)?.value
      if (bmc === undefined) return undefined
      ownIdentity ??= await driver.ownIdentity()
      return isUnchanged(bmc.host, ownIdentity) ? bmc.id : undefined
    },
    async start(changed) {
      const note = (hostId: string, found: Revised<StoredBmc> | undefined) => {
        if (found === undefined) bmcs.delete(hostId)
        else bmcs.set(hostId, found)
        if (hostId === core.hostId) changed()
      }
      await bmcStore(core.store).bmcs.follow(note, { signal, log: core.log })
      await powerOn.start()
      core.workers.add('bmcs', {
        title: 'Checking the BMCs of hosts',
        everyMs: BMC_TIMES.checkMs,
        // More attempts could lock the user of a BMC out.
        retryMs: BMC_TIMES.checkMs,
        mayHang: true,
        when: () => bmcs.size > 0,
        run: () => checkBmcs(context),
      })
    },
    check(leases) {
      watch = watchLeases(watch, parts.observer(), leases, { ...times, pauseMs: BMC_TIMES.outageMs })
      if (bmcs.size > 0) powerOff.check()
      powerOn.check()
    },
  }
}

import { setTimeout as delay } from 'node:timers/promises'
import type { Revised } from '../../../core/kinds/record-store.ts'
import { together } from '../../../core/lib/together.ts'
import { memberStore } from '../../membership/member.store.ts'
import { type BmcContext, messageOf, openSaved } from './bmc.context.ts'
import type { StoredBmc } from './bmc.schema.ts'
import { bmcStore } from './bmc.store.ts'
import { BMC_DELAY_MS, isInChargeOf, isRenewing } from './power-fencing.rules.ts'

export const NOT_ON = 'The BMC does not report the power as on, although the host is running. Check its address.'
export const OTHER_HARDWARE = 'The host now runs on another server. Check the address of its BMC, and save it again.'

/** Checks each BMC from the host that would use it, and records changes of the result. */
export async function checkBmcs(context: BmcContext): Promise<void> {
  const { core, driver, signal } = context
  const { bmcs } = bmcStore(core.store)

  const isDue = (hostId: string) => {
    const [watch, observer] = [context.watch(), context.observer()]
    return isRenewing(watch, hostId, observer.now) && isInChargeOf(hostId, watch, observer)
  }
  const check = async ({ id: hostId, value: bmc, revision }: Revised<StoredBmc>) => {
    if (!(await memberStore(core.store).get(hostId))) return void (await bmcs.delete(hostId, revision))
    if (!isDue(hostId)) return
    const found = await openSaved(driver, bmc).then(({ power }) => (power === 'on' ? null : NOT_ON), messageOf)
    const isConfirmed = () => context.leaseOf(hostId)?.lease.bmcId === bmc.id
    // The host may have failed just now, which must not disable its BMC, or have yet to confirm new settings.
    if (found !== null || !isConfirmed()) await delay(2 * BMC_DELAY_MS, undefined, { signal, ref: false })
    const problem = isConfirmed() ? found : OTHER_HARDWARE
    if (problem !== bmc.problem && isDue(hostId)) await bmcs.put(hostId, { ...bmc, problem }, revision)
  }

  await together((await bmcs.listReadable()).map(check))
}

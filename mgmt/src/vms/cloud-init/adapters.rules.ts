import { networksOf } from '../../model/guest/networks.rules.ts'
import type { PendingChange } from '../../model/vms/pending.schema.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'

/** When a guest has to read its seed again. Pure. */

const adaptersOf = ({ nics, cloudInit }: VmConfig) =>
  JSON.stringify(nics.map(({ mac }, index) => [mac, cloudInit && networksOf(cloudInit)[index]]))

/**
 * `next`, with a new instance of cloud-init if its adapters differ: the guest finds them by their MAC addresses, and only
 * reads those for a new instance. Cloudbase-Init in Windows would repeat its first boot for one.
 */
export function notingAdapters(before: VmConfig, next: VmConfig, now: string): VmConfig {
  const { cloudInit, guestType } = next
  if (cloudInit === undefined || guestType === 'windows' || cloudInit.changedAt !== before.cloudInit?.changedAt)
    return next
  if (adaptersOf(before) === adaptersOf(next)) return next
  return { ...next, cloudInit: { ...cloudInit, readdressedAt: now } }
}

/** In Unix milliseconds; 0 without cloud-init. */
export const lastEditOf = ({ cloudInit }: Pick<VmConfig, 'cloudInit'>): number =>
  cloudInit ? Math.max(Date.parse(cloudInit.changedAt), Date.parse(cloudInit.readdressedAt ?? cloudInit.changedAt)) : 0

export const PENDING_EDIT: PendingChange = { name: 'cloud-init', now: 'old settings', next: 'new settings' }

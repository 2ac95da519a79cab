import { amountsOf } from '../../core/quotas/quota.rules.ts'
import type { Amounts } from '../../core/quotas/quota.schema.ts'
import type { NewDisk } from '../../model/vms/device-config.schema.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'

/** An existing volume is counted already. */
export const newStorageGiB = ({ volumeId, sizeGiB = 0 }: NewDisk): number => (volumeId === undefined ? sizeGiB : 0)

/** What a VM with new disks of these sizes counts against a quota. */
export const amountsOfVm = (config: VmConfig, disksGiB: readonly number[] = []): Amounts => ({
  ...amountsOf(vmKind.usage, config),
  storageGiB: disksGiB.reduce((sum, size) => sum + size, 0),
})

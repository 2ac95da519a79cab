import { idBefore } from '../../core/lib/id.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { BackupContext } from '../backup/backup.context.ts'
import { storedBus } from '../devices/devices.rules.ts'
import { configFor } from '../import/vm.import.ts'
import type { CopiedVm, IncomingVm } from './incoming.port.ts'

/** The config without disks. Throws when this host cannot create such a VM. */
export async function settingsOf(context: BackupContext, vm: IncomingVm): Promise<VmConfig> {
  const { plan, folderId, resourcePoolId, template } = vm
  return {
    ...(await configFor(context, plan)),
    ...(folderId && { folderId }),
    ...(resourcePoolId && { resourcePoolId }),
    ...(template && { template }),
  }
}

/** The volumes were created for this VM, which the order of the ids has to say. */
export const disksOn = ({ plan, volumeIds }: Pick<CopiedVm, 'plan' | 'volumeIds'>): VmConfig['disks'] =>
  plan.disks.map(({ bus, serial }, index) => {
    const volumeId = volumeIds[index]
    if (volumeId === undefined) throw new Error(`disk ${index + 1} of ${plan.name} has no volume`)
    return { id: idBefore(volumeId), volumeId, ...storedBus(bus), ...(serial && { serial }) }
  })

import { withoutCeiling } from '../../model/hardware/lowest-limits.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { NetworkPort } from '../../network/network.port.ts'
import { candidateOf } from '../../network/security/membership.rules.ts'
import type { StoragePort } from '../../storage/storage.port.ts'
import { busOf, modelOf } from '../devices/devices.rules.ts'
import type { VmSpec } from '../vm.driver.ts'
import type { StoredVm } from '../vm.store.ts'

export type SpecOf = (
  record: Pick<StoredVm, 'id' | 'name' | 'projectId' | 'config'> & Partial<Pick<StoredVm, 'phase'>>,
) => Promise<VmSpec>

/** The disks of a VM without those that are being removed. */
export const remainingDisks = (config: VmConfig): VmConfig['disks'] =>
  config.disks.filter(disk => disk.removal === undefined)

/**
 * Resolves a record for the hypervisor. Throws `not_found` when a referenced resource does not exist, and
 * `illegal_state` when a volume is not ready.
 */
export function specResolver(storage: StoragePort, networks: NetworkPort): SpecOf {
  return async ({ id, name, projectId, config }) => ({
    id,
    name,
    config,
    cdromPath: config.cdromImageId === null ? null : (await storage.imageForVm(config.cdromImageId)).path,
    driversPath: config.driversImageId ? (await storage.imageForVm(config.driversImageId)).path : null,
    disks: await Promise.all(
      remainingDisks(config).map(async disk => {
        const { path, format, isThick } = await storage.volumeForVm(disk.volumeId)
        const limits = disk.limits && withoutCeiling(disk.limits)
        return { id: disk.id, path, format, bus: busOf(disk), ...(limits && { limits }), ...(isThick && { isThick }) }
      }),
    ),
    // A clone that does not have its own identity yet would appear on the network as its original.
    nics: await Promise.all(
      config.nics.map(async nic => {
        const { name: _, ...attachment } = await networks.attachment(
          nic.networkId,
          candidateOf({ id, projectId, config }),
        )
        const connected = (nic.connected ?? true) && config.customisation === undefined
        return { id: nic.id, ...attachment, mac: nic.mac, model: modelOf(nic), connected }
      }),
    ),
  })
}

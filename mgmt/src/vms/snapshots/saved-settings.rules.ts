import type { VmConfig } from '../../model/vms/vm.schema.ts'

/**
 * What happens when something that the settings in a snapshot refer to is deleted, or stays behind on another host. A
 * test fails for a reference in `VmConfig` that is not listed.
 */
export const SAVED_REFERENCES = {
  'disks.volumeId': 'blocks deletion',
  'nics.networkId': 'dropped on use',
  cdromImageId: 'dropped on use',
  driversImageId: 'dropped on use',
  folderId: 'not restored',
  resourcePoolId: 'not restored',
} as const

export interface UsableSettings {
  config: VmConfig
  /** How they differ from the saved settings, in sentences. */
  changes: string[]
}

type Devices = Pick<VmConfig, 'pciDevices' | 'usbDevices'>
export const devicesOf = ({ pciDevices = [], usbDevices = [] }: Devices) => pciDevices.length + usbDevices.length

/** The `saved` settings without the images and networks in `missingIds`, and without the devices of another host. */
export function usableSettings(
  saved: VmConfig,
  current: VmConfig,
  { missingIds, isOtherHost }: { missingIds: ReadonlySet<unknown>; isOtherHost: boolean },
): UsableSettings {
  const config = { ...saved }
  const changes: string[] = []
  if (missingIds.has(saved.cdromImageId)) {
    config.cdromImageId = null
    changes.push('The CD drive is left empty, because its image was deleted or is on another host.')
  }
  if (missingIds.has(saved.driversImageId)) {
    delete config.driversImageId
    changes.push('The second CD drive is left empty, because its image was deleted or is on another host.')
  }
  config.nics = saved.nics.flatMap((nic, index) => {
    if (!missingIds.has(nic.networkId)) return nic
    const standIn = current.nics.find(({ id }) => id === nic.id) ?? current.nics[0]
    const outcome = standIn ? 'disconnected' : 'removed'
    changes.push(`Network adapter ${index + 1} is ${outcome}, because its network was deleted or is on another host.`)
    // A guest from an isolated network must not appear on another one unasked.
    const { addresses: _, fixedAddress: _fixed, ...adapter } = nic
    return standIn ? { ...adapter, networkId: standIn.networkId, connected: false } : []
  })
  // The same addresses belong to other devices here.
  if (isOtherHost && devicesOf(saved) > 0) {
    config.pciDevices = current.pciDevices ?? []
    config.usbDevices = current.usbDevices ?? []
    changes.push('The PCI and USB devices of the snapshot are left out, because they are in another host.')
  }
  return { config, changes }
}

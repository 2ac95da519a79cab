import type { DiskBus, NicModel } from '../../model/vms/devices.schema.ts'
import { BUSES } from './devices.rules.ts'

/** Switching a VM to VirtIO devices. Pure, and shared with the UI. */

/** A config as the API shows it. */
interface Devices {
  guestType: string
  disks: readonly { bus: DiskBus }[]
  nics: readonly { model: NicModel }[]
}

export const isVirtio = (bus: DiskBus): boolean => bus === 'virtio' || bus === 'scsi'

export const hasEmulatedDevices = ({ disks, nics }: Devices): boolean =>
  disks.some(({ bus }) => !isVirtio(bus)) || nics.some(({ model }) => model !== 'virtio')

/** Windows loads a storage driver at boot only after it has seen a disk that needs it. */
export const needsPreparation = ({ guestType, disks }: Devices): boolean =>
  guestType === 'windows' && disks.some(({ bus }) => !isVirtio(bus)) && disks.every(({ bus }) => bus !== 'virtio')

export function whyNotToVirtio(config: Devices): string | undefined {
  if (!hasEmulatedDevices(config)) return 'All its disks and network adapters are VirtIO devices already.'
  if (!needsPreparation(config)) return undefined
  return `Windows cannot boot from ${BUSES.virtio.label} before it has used such a disk. Prepare the VM first, and install the drivers in the guest.`
}

import type { VmDisk } from '../../model/vms/device-config.schema.ts'
import type { DiskBus } from '../../model/vms/devices.schema.ts'
import { busOf } from './devices.rules.ts'

/** Only SCSI has room for a longer serial number. */
const SHORT_LENGTH = 20

export const defaultSerial = (diskId: string): string => diskId.replaceAll('-', '').slice(-SHORT_LENGTH)

export const serialOnBus = (serial: string, bus: DiskBus): string =>
  bus === 'virtio' || bus === 'sata' || bus === 'nvme' ? serial.slice(0, SHORT_LENGTH) : serial

/** The serial number that the guest sees, as in `/dev/disk/by-id/virtio-<serial>`. */
export const serialOf = (disk: Pick<VmDisk, 'id' | 'serial' | 'bus' | 'controller'>): string =>
  serialOnBus(disk.serial ?? defaultSerial(disk.id), busOf(disk))

/** What the volume of a removed disk keeps. A guest may mount it by its serial number. */
export const settingsToKeep = ({ id, limits, serial = defaultSerial(id) }: VmDisk) => ({ limits, serial })

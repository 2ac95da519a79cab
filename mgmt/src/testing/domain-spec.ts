import type { StoredCloudInit } from '../model/guest/cloud-init.schema.ts'
import type { DiskBus } from '../model/vms/devices.schema.ts'
import type { VmConfig } from '../model/vms/vm.schema.ts'
import type { VmSpec } from '../vms/vm.driver.ts'

/** The stored cloud-init settings of a cloud image's guest. */
export const CLOUD_INIT: StoredCloudInit = {
  user: 'ada',
  passwordHash: '$6$salt$hash',
  sshKeys: [],
  hostName: 'web-1.example.org',
  network: null,
  packages: [],
  guestAgent: true,
  userData: '',
  changedAt: '2026-01-01T00:00:00.000Z',
  keepHostKeys: false,
}

/** A VM with one device of each kind, for tests. */
export function testSpec(change: Partial<VmConfig> = {}, more: Partial<VmSpec> = {}): VmSpec {
  const [disk, data, nic] = [
    '01890000-0000-7000-8000-0000000000d1',
    '01890000-0000-7000-8000-0000000000d2',
    '01890000-0000-7000-8000-0000000000e1',
  ]
  return {
    id: '01890000-0000-7000-8000-000000000001',
    name: 'web-1',
    config: {
      description: '',
      guestType: 'other',
      cpus: 2,
      memoryMiB: 256,
      firmware: 'uefi',
      hardwareVirtualisation: true,
      autostart: false,
      bootOrder: ['cdrom', 'disk', 'network'],
      cdromImageId: null,
      disks: [],
      nics: [],
      tags: [],
      ...change,
    },
    disks: [
      { id: disk, path: '/srv/local/volumes/one.qcow2', format: 'qcow2', bus: 'virtio' },
      { id: data, path: '/srv/local/volumes/two.qcow2', format: 'qcow2', bus: 'scsi' },
    ],
    cdromPath: '/srv/local/images/boot & <go>.iso',
    nics: [{ id: nic, bridge: 'br-uplink', vlan: 42, mac: '52:54:00:12:34:56', model: 'virtio', connected: true }],
    ...more,
  }
}

/** A disk on each of these buses. */
export const disksOn = (buses: readonly DiskBus[]): VmSpec['disks'] =>
  buses.map((bus, index) => ({
    id: `01890000-0000-7000-8000-0000000001${String(index).padStart(2, '0')}`,
    path: `/srv/local/volumes/${index}.qcow2`,
    format: 'qcow2',
    bus,
  }))

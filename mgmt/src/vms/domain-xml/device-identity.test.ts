import { expect, it } from 'vitest'
import { testSpec } from '../../testing/domain-spec.ts'
import type { VmSpec } from '../vm.driver.ts'
import { buildDomain } from './build.ts'
import { patchDomain } from './patch.ts'

const SERIAL = '6000c29a1b2c3d4e5f60718293a4b5c6'
const plain = testSpec({ biosUuid: '421f245c-7fa8-60fa-6af6-a46351ced061' })

const imported = (bus: 'scsi' | 'sata'): VmSpec => ({
  ...plain,
  disks: plain.disks.map(disk => ({ ...disk, bus })),
  config: {
    ...plain.config,
    disks: plain.disks.map(({ id }) => ({ id, volumeId: id, bus, serial: SERIAL })),
    nics: plain.nics.map(({ id, mac }) => ({ id, networkId: id, mac, model: 'virtio', pciSlot: 192 })),
  },
})

it('gives a disk as much of its serial number as its bus allows', () => {
  const onSata = buildDomain(imported('sata'))
  expect(onSata).toContain(`<serial>${SERIAL.slice(0, 20)}</serial>`)
  expect(patchDomain(onSata, imported('scsi'))).toContain(`<serial>${SERIAL}</serial>`)
})

it('numbers the slot of an adapter once, and returns to ACPI hot-plug when the adapter is removed', () => {
  const xml = patchDomain(buildDomain(imported('scsi')), imported('scsi'))
  const ours = /"-global"|bridge-support=off|alias="pci\.1"|value="192"|"-smbios"/g
  expect(xml.match(ours)).toEqual(['"-global"', 'bridge-support=off', '"-smbios"', 'alias="pci.1"', 'value="192"'])
  expect(patchDomain(xml, { ...plain, nics: [] }).match(ours)).toEqual(['"-smbios"'])
})

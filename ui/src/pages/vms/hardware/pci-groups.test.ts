import { expect, it } from 'vitest'
import { pciGroups } from './pci-groups.ts'

const device = (address: string, kind: string, iommuGroup: number | null, usedBy: string | null = null) => ({
  address,
  kind,
  iommuGroup,
  usedBy,
  ids: '10de:2684',
  vendor: 'NVIDIA',
  device: 'Card',
  driver: null,
  virtualFunctions: null,
})

it('groups the devices that share an IOMMU group, without bridges', () => {
  const groups = pciGroups([
    device('0000:01:00.0', 'VGA compatible controller', 12),
    device('0000:01:00.1', 'Audio device', 12),
    device('0000:00:01.0', 'PCI bridge', 12),
    device('0000:02:00.0', 'Ethernet controller', 3, 'enp2s0'),
    device('0000:03:00.0', 'Ethernet controller', null),
  ])
  expect(groups.map(({ id, devices, usedBy }) => [id, devices.length, usedBy])).toEqual([
    [3, 1, 'enp2s0'],
    [12, 2, null],
  ])
})

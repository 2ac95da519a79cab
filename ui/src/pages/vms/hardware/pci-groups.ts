import type { Inventory } from '../../../../../mgmt/api-types.ts'

type PciDevice = Inventory['pci'][number]

/** An IOMMU group: devices that must be passed through together. */
export type PciGroup = { id: number; devices: readonly PciDevice[]; usedBy: string | null }

/** Bridges stay with the host, whatever group they are in. */
const isBridge = ({ kind }: PciDevice) => /bridge/i.test(kind)

/** The devices that VMs can use, by IOMMU group. */
export function pciGroups(devices: readonly PciDevice[]): PciGroup[] {
  const groups = Map.groupBy(
    devices.filter(device => !isBridge(device)),
    device => device.iommuGroup ?? -1,
  )
  return [...groups]
    .filter(([id]) => id >= 0)
    .map(([id, members]) => ({
      id,
      devices: members,
      usedBy: members.map(({ usedBy }) => usedBy).find(use => use !== null) ?? null,
    }))
    .toSorted((a, b) => a.id - b.id)
}

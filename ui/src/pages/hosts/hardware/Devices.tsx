import { formatDuration } from '../../../../../automation/commands/text.ts'
import type { Inventory } from '../../../../../mgmt/api-types.ts'
import { judgeDisk } from '../../../../../mgmt/src/host/hardware/inventory.rules.ts'
import { Card } from '../../../ui/Card.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { formatBytes } from '../../../util/units.ts'

const mono = (key: string, text: string) => (
  <span key={key} className="font-mono text-xs">
    {text || '–'}
  </span>
)

type Disk = Inventory['disks'][number]

/** Further SMART values of a disk, or why there are none. */
function remarks({ health }: Disk): string {
  if (health.problem !== null) return health.problem
  const parts = [
    health.wearPercent !== null && `${health.wearPercent} % wear`,
    health.badSectors !== null && `${health.badSectors} bad sectors`,
    health.powerOnHours !== null && `powered on for ${formatDuration(health.powerOnHours * 3600)}`,
  ]
  return parts.filter(Boolean).join(', ') || '–'
}

/** Disks with their SMART health. */
export function Disks({ disks, title = 'Disks' }: { disks: readonly Disk[]; title?: string }) {
  return (
    <Card title={title} padded={false}>
      <SimpleTable
        label={title}
        head={['Name', 'Health', 'Temperature', 'Details', 'Model', 'Size', 'Type', 'Firmware', 'Serial number']}
        rows={disks.map(disk => ({
          key: disk.name,
          cells: [
            mono('n', disk.name),
            <StateBadge key="h" {...judgeDisk(disk)} />,
            disk.health.temperatureCelsius === null ? '–' : `${disk.health.temperatureCelsius} °C`,
            remarks(disk),
            disk.model || '–',
            formatBytes(disk.sizeBytes),
            [disk.rotational ? 'HDD' : 'SSD', disk.transport].filter(Boolean).join(', '),
            mono('f', disk.firmware),
            mono('s', disk.serial),
          ],
        }))}
        empty="No disks found."
      />
    </Card>
  )
}

function speed(mbps: number | null): string {
  if (mbps === null) return '–'
  return mbps >= 1000 ? `${mbps / 1000} Gbit/s` : `${mbps} Mbit/s`
}

export function Nics({ nics }: { nics: Inventory['nics'] }) {
  return (
    <Card title="Network interfaces" padded={false}>
      <SimpleTable
        label="Network interfaces"
        head={['Name', 'Link', 'Speed', 'MAC', 'Driver', 'Firmware', 'Bus']}
        rows={nics.map(nic => ({
          key: nic.name,
          cells: [
            mono('n', nic.name),
            <StateBadge key="l" tone={nic.up ? 'ok' : 'neutral'} label={nic.up ? 'Up' : 'Down'} />,
            speed(nic.speedMbps),
            mono('m', nic.mac),
            [nic.driver, nic.driverVersion].filter(Boolean).join(' ') || '–',
            mono('f', nic.firmware),
            mono('b', nic.bus),
          ],
        }))}
        empty="No network interfaces found."
      />
    </Card>
  )
}

export function PciDevices({ devices }: { devices: Inventory['pci'] }) {
  return (
    <Card title="PCI devices" padded={false}>
      <SimpleTable
        label="PCI devices"
        head={['Address', 'Type', 'Device', 'Vendor', 'Driver', 'ID', 'IOMMU group']}
        rows={devices.map(device => ({
          key: device.address,
          cells: [
            mono('a', device.address),
            device.kind || '–',
            device.device || '–',
            device.vendor || '–',
            mono('d', device.driver ?? ''),
            mono('i', device.ids),
            device.iommuGroup ?? '–',
          ],
        }))}
        empty="No PCI devices found."
      />
    </Card>
  )
}

export function UsbDevices({ devices }: { devices: Inventory['usb'] }) {
  return (
    <Card title="USB devices" padded={false}>
      <SimpleTable
        label="USB devices"
        head={['Name', 'ID', 'Port']}
        rows={devices.map(({ port, vendorId, productId, name }) => ({
          key: port,
          cells: [name || '–', mono('i', `${vendorId}:${productId}`), mono('p', port)],
        }))}
        empty="No USB devices found."
      />
    </Card>
  )
}

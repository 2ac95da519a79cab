import type { Host } from '../../../../mgmt/api-types.ts'
import { Card } from '../../ui/Card.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { formatBytes } from '../../util/units.ts'

/** Formats 10000 Mbit/s as 10 Gbit/s. */
function formatSpeed(mbps: number | null): string {
  if (mbps === null) return '–'
  return mbps >= 1000 ? `${mbps / 1000} Gbit/s` : `${mbps} Mbit/s`
}

/** One per line, because two addresses are too wide for the card. */
function Addresses({ of }: { of: readonly string[] }) {
  if (of.length === 0) return '–'
  return (
    <ul className="py-1 font-mono text-xs">
      {of.map(address => (
        <li key={address}>{address}</li>
      ))}
    </ul>
  )
}

/** Disks and network interfaces of the host. */
export function HostHardware({ host }: { host: Host }) {
  const { disks, nics } = host.state
  return (
    <div className="grid gap-4 xl:grid-cols-[2fr_3fr]">
      <Card title="Disks" padded={false}>
        <SimpleTable
          label="Disks"
          head={['Name', 'Model', 'Size', 'Type']}
          rows={disks.map(disk => ({
            key: disk.name,
            cells: [
              <span key="n" className="font-mono text-xs">
                {disk.name}
              </span>,
              disk.model || '–',
              formatBytes(disk.sizeBytes),
              [disk.rotational ? 'HDD' : 'SSD', disk.transport].filter(Boolean).join(', '),
            ],
          }))}
          empty="No disks found."
        />
      </Card>
      <Card title="Network interfaces" padded={false}>
        <SimpleTable
          label="Network interfaces"
          head={['Name', 'Link', 'Speed', 'MAC', 'Addresses']}
          rows={nics.map(nic => ({
            key: nic.name,
            cells: [
              <span key="n" className="font-mono text-xs">
                {nic.name}
              </span>,
              <StateBadge key="l" tone={nic.up ? 'ok' : 'neutral'} label={nic.up ? 'Up' : 'Down'} />,
              formatSpeed(nic.speedMbps),
              <span key="m" className="font-mono text-xs">
                {nic.mac}
              </span>,
              <Addresses key="a" of={nic.addresses} />,
            ],
          }))}
          empty="No network interfaces found."
        />
      </Card>
    </div>
  )
}

import type { HostDisk } from '../../../../mgmt/api-types.ts'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { formatBytes } from '../../util/units.ts'

/** Chooses one of several disks, by its id. */
export function DiskCards(props: { disks: readonly HostDisk[]; value: string | null; onChange(id: string): void }) {
  const { disks, value, onChange } = props
  return (
    <RadioCards
      label="Disk"
      columns={1}
      value={value}
      onChange={onChange}
      cards={disks.map(disk => ({
        value: disk.id,
        label: `${disk.model || disk.path}, ${formatBytes(disk.sizeBytes)}`,
        description: [
          ...[disk.path, disk.serial, disk.health === 'failing' && 'SMART status: failing'],
          disk.formerPool && 'contains a pool: its volumes and images are kept',
          disk.formerMirroredPool && 'contains a mirrored pool: its volumes and images are kept',
          disk.formerEncryptedPool && 'contains an encrypted pool: its volumes and images are kept',
        ]
          .filter(Boolean)
          .join(', '),
      }))}
    />
  )
}

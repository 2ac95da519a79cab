import type { HostDisk } from '../../../../mgmt/api-types.ts'
import { formatBytes } from '../../util/units.ts'

/** How every form describes a disk that it offers. */
export function describeChoice(disk: HostDisk): { label: string; details: string } {
  const details = [
    disk.path,
    disk.serial,
    disk.rotational && 'hard disk',
    disk.health === 'failing' && 'SMART status: failing',
    disk.formerPool && 'contains a pool: its volumes and images are kept',
    disk.formerMirroredPool && 'contains a mirrored pool: its volumes and images are kept',
    disk.formerEncryptedPool && 'contains an encrypted pool: its volumes and images are kept',
  ]
  return {
    label: `${disk.model || disk.path}, ${formatBytes(disk.sizeBytes)}`,
    details: details.filter(Boolean).join(', '),
  }
}

import type { Identity } from '../../model/vms/devices.schema.ts'
import type { Guest } from './source.rules.ts'

const bytesOf = (uuid: string): string[] => uuid.replaceAll('-', '').match(/../g) ?? []

/** The same UUID with its first three groups in the other byte order. */
const swapped = (uuid: string): string =>
  uuid
    .split('-')
    .map((group, index) => (index < 3 ? bytesOf(group).reverse().join('') : group))
    .join('-')

/**
 * VMware puts the bytes of its UUID into SMBIOS in the order in which it prints them. From hardware version 13 on it
 * declares SMBIOS 2.7, where the first three groups are little-endian, so guests read them reversed. Windows always does.
 */
export function vmwareIdentity(uuid: string, version: number | undefined, guest: Guest): Identity {
  const bytes = bytesOf(uuid)
  return {
    biosUuid: (version ?? 13) >= 13 || guest.type === 'windows' ? swapped(uuid) : uuid,
    serialNumber: `VMware-${bytes.slice(0, 8).join(' ')}-${bytes.slice(8).join(' ')}`,
  }
}

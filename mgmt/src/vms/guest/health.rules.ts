import type { GuestHealth } from '../../model/guest/health.schema.ts'
import type { Guest } from './guest.schema.ts'

/** Images and optical media are always full. */
const READ_ONLY = /^(squashfs|erofs|cramfs|iso9660|udf|cdfs)$/i

export function fullestOf(fileSystems: Guest['fileSystems']): GuestHealth['fullestFileSystem'] {
  const measured = fileSystems.flatMap(({ mountPoint, type, totalBytes, usedBytes }) =>
    READ_ONLY.test(type) || !totalBytes || usedBytes === null
      ? []
      : { mountPoint, usedPercent: Math.min(100, Math.floor((100 * usedBytes) / totalBytes)) },
  )
  return measured.sort((a, b) => b.usedPercent - a.usedPercent)[0] ?? null
}

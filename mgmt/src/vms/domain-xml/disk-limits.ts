import { type El, el, find, text } from '../../core/lib/xml.ts'
import type { DiskLimits } from '../../model/hardware/hardware.schema.ts'

const MIB = 2 ** 20

/** Disk limits under libvirt's names, in its units. */
const NAMES: Record<keyof DiskLimits, { name: string; unit: number }> = {
  iops: { name: 'total_iops_sec', unit: 1 },
  mibPerSecond: { name: 'total_bytes_sec', unit: MIB },
  burstIops: { name: 'total_iops_sec_max', unit: 1 },
  burstMibPerSecond: { name: 'total_bytes_sec_max', unit: MIB },
}
const KEYS = Object.keys(NAMES) as (keyof DiskLimits)[]

/** Null without any limit. */
export function limitsElement(limits: DiskLimits = {}): El | null {
  const parts = KEYS.flatMap(key => {
    const value = limits[key]
    return value === undefined ? [] : [el(NAMES[key].name, {}, String(value * NAMES[key].unit))]
  })
  return parts.length === 0 ? null : el('iotune', {}, ...parts)
}

/** Undefined without any limit. */
export function limitsIn(disk: El): DiskLimits | undefined {
  const found = KEYS.flatMap(key => {
    const value = Number(text(find(disk, 'iotune', NAMES[key].name)) ?? 0) / NAMES[key].unit
    return value > 0 ? [[key, value] as const] : []
  })
  return found.length === 0 ? undefined : Object.fromEntries(found)
}

/** Options of `blkdeviotune`; 0 lifts a limit. */
export const limitOptions = (limits: DiskLimits = {}): string[] =>
  KEYS.flatMap(key => [`--${NAMES[key].name.replaceAll('_', '-')}`, String((limits[key] ?? 0) * NAMES[key].unit)])

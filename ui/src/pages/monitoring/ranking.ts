import type { VmLoad } from '../../../../mgmt/api-types.ts'

/** The VMs with the highest values above 0, highest first. */
export const highest = (loads: readonly VmLoad[], of: (load: VmLoad) => number | null, count: number) =>
  loads
    .map(load => ({ load, value: of(load) ?? 0 }))
    .filter(({ value }) => value > 0)
    .sort((a, b) => b.value - a.value || a.load.name.localeCompare(b.load.name))
    .slice(0, count)

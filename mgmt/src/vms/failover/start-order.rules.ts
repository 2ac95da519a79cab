import type { VmConfig } from '../../model/vms/vm.schema.ts'

interface Ordered {
  readonly id: string
  readonly config: Pick<VmConfig, 'startOrder'>
}

const positionOf = ({ config }: Ordered) => config.startOrder?.position ?? Number.POSITIVE_INFINITY
const before = (vm: Ordered, others: readonly Ordered[]) => others.filter(each => positionOf(each) < positionOf(vm))
const delayOf = ({ config }: Ordered) => config.startOrder?.delaySeconds ?? 0

/** Those of `others` at the nearest position before a VM. They have waited for the earlier ones themselves. */
export function predecessorsOf(vm: Ordered, others: readonly Ordered[]): string[] {
  const earlier = before(vm, others)
  const nearest = Math.max(...earlier.map(positionOf))
  return earlier.filter(each => positionOf(each) === nearest).map(({ id }) => id)
}

/** In seconds, once these VMs have started. */
export const delayAfter = (vms: readonly Ordered[]): number => Math.max(0, ...vms.map(delayOf))

/** The longest time, in seconds, that the delays of earlier positions can add up to. */
export function delaysBefore(vm: Ordered, all: readonly Ordered[]): number {
  const positions = Map.groupBy(before(vm, all), positionOf)
  return [...positions.values()].reduce((sum, vms) => sum + delayAfter(vms), 0)
}

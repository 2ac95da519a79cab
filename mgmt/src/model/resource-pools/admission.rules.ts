import { formatSize } from '../../core/lib/size.ts'
import { type Demand, type PoolNode, totals } from './tree.rules.ts'

/** Whether limits and reservations allow a change. One that makes nothing worse is always allowed. */

export interface Running extends Demand {
  readonly hostId: string
}

export interface Change<T> {
  readonly before: readonly T[]
  readonly after: readonly T[]
}

const size = (mib: number) => formatSize(mib * 1024 ** 2)
/** Sums of fractions are not exact. */
const rounded = (cpus: number) => Math.round(cpus * 100) / 100

export const hasReservations = (pools: readonly PoolNode[]): boolean =>
  pools.some(({ config }) => config.cpuReservation > 0 || config.memoryReservationMiB > 0)

/** Memory that is used or reserved. */
const committedMemory = (pools: readonly PoolNode[], demands: readonly Demand[]) =>
  totals(
    pools,
    demands,
    vm => vm.memoryMiB,
    ({ config }, used) => Math.max(used, config.memoryReservationMiB),
  )

export function whyOverLimit(pools: readonly PoolNode[], vms: Change<Demand>): string | undefined {
  const [before, after] = [committedMemory(pools, vms.before), committedMemory(pools, vms.after)]
  for (const {
    id,
    config: { memoryLimitMiB: limit },
  } of pools) {
    // Without its name: members of a project read this too.
    if (limit !== null && after(id) > Math.max(limit, before(id)))
      return `This exceeds the memory limit of the VM's resource pool by ${size(after(id) - limit)}. Reduce the memory of its VMs, or ask an administrator to raise the limit.`
  }
  return undefined
}

/** Whether running VMs would take memory that is reserved for others. */
export function takesReservedMemory(pools: readonly PoolNode[], vms: Change<Demand>, capacityMiB: number): boolean {
  const [before, after] = [committedMemory(pools, vms.before)(null), committedMemory(pools, vms.after)(null)]
  const used = totals(pools, vms.after, vm => vm.memoryMiB)(null)
  return after > Math.max(capacityMiB, before, used)
}

/** The running virtual CPUs of each resource pool: on one host, and on all. */
export const runningCpus = (pools: readonly PoolNode[], vms: readonly Running[], hostId: string) => ({
  here: totals(pools, vms, vm => (vm.hostId === hostId ? vm.cpus : 0)),
  all: totals(pools, vms, vm => vm.cpus),
})

/** A host's part of each CPU reservation. A virtual CPU cannot use more than one host CPU. */
export function reservedCpusOn(pools: readonly PoolNode[], vms: readonly Running[], hostId: string) {
  const { here, all } = runningCpus(pools, vms, hostId)
  return totals(
    pools,
    [],
    () => 0,
    ({ id, config }, ofChildren) =>
      Math.max(ofChildren, here(id) * Math.min(1, config.cpuReservation / Math.max(1, all(id)))),
  )
}

export function exceedsCpus(
  pools: readonly PoolNode[],
  vms: Change<Running>,
  host: { id: string; threads: number },
): boolean {
  const reserved = (running: readonly Running[]) => rounded(reservedCpusOn(pools, running, host.id)(null))
  return reserved(vms.after) > Math.max(host.threads, reserved(vms.before))
}

const RESOURCES = [
  { total: 'cpus', field: 'cpuReservation', limit: 'cpuLimit', show: (cpus: number) => `${cpus} CPUs` },
  { total: 'memoryMiB', field: 'memoryReservationMiB', limit: 'memoryLimitMiB', show: size },
] as const

/** Why the reservations of changed resource pools do not fit into a limit, or into the hosts. */
export function whyNotReservable(
  pools: Change<PoolNode>,
  capacity: Omit<Demand, 'poolId'>,
): { field: string; message: string } | undefined {
  for (const { total, field, limit, show } of RESOURCES) {
    const reserved = (all: readonly PoolNode[]) =>
      totals(
        all,
        [],
        () => 0,
        ({ config }, ofChildren) => Math.max(ofChildren, config[field]),
      )
    const after = reserved(pools.after)
    for (const { id, name, config } of pools.after) {
      const [most, sum] = [config[limit], rounded(after(id))]
      if (most !== null && sum > most)
        return {
          field,
          message: `${show(sum)} would be reserved in "${name}", whose limit is ${show(most)}. Reserve less, or raise the limit.`,
        }
    }
    const sum = rounded(after(null))
    if (sum > Math.max(capacity[total], rounded(reserved(pools.before)(null))))
      return {
        field,
        message: `${show(sum)} would be reserved in total, and the available hosts have ${show(capacity[total])}. Reserve less.`,
      }
  }
  return undefined
}

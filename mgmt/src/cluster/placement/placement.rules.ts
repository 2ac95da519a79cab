import { type Charge, charged, fits, freeMiB, type MemoryAccount, spareMiB } from '../../host/memory/budget.rules.ts'
import { type CpuLayout, whyCannotPin } from '../../model/hardware/cpu-layout.rules.ts'
import { whyCpuUnsuitable } from '../../model/hardware/cpu-level.rules.ts'

/** The requirements of a new VM. */
export interface Needs extends Charge {
  readonly cpus: number
  /** The x86-64 level of its CPU; 0 for any. */
  readonly cpuLevel: number
  readonly cpuLayout?: CpuLayout
  readonly diskGiB: number
  /** A requirement that only one host meets, for example an image, as text. */
  readonly only: readonly { readonly hostId: string; readonly what: string }[]
}

/** A host with its free capacity. A VM's resources count as used while it is on. */
export interface HostCapacity extends MemoryAccount {
  readonly id: string
  readonly name: string
  /** Why it accepts no VMs now, if so. */
  readonly problem: string | null
  readonly threads: number
  /** The x86-64 level of its CPU, if known. */
  readonly cpuLevel?: number | undefined
  /** The CPUs of each of its NUMA nodes, if known. */
  readonly cpuNodes?: readonly string[] | undefined
  readonly givenCpus: number
  readonly poolGiB: number
  readonly freePoolGiB: number
  /** All VMs, including those that are off. */
  readonly vms: number
  /** Images that it would have to copy from another host. */
  readonly copies?: number
  /** Score of the affinity rules that the VM would violate there. */
  readonly broken?: number
  /** An existing VM would leave its zone. */
  readonly isInOtherZone?: boolean
}

/** `spread` uses all hosts evenly, `pack` as few as possible. */
export type Strategy = 'spread' | 'pack'

export type Placement =
  | { readonly hostId: string; readonly because: string }
  | { readonly hostId: undefined; readonly refusals: readonly string[] }

/** Why a host accepts no VMs at all, as text that follows its name. */
export const HOST_PROBLEMS = {
  offline: 'is not responding',
  'shutting-down': 'is shutting down',
  maintenance: 'is in maintenance mode',
} as const

/** A host that has the images is preferred to one that is less full by up to this share. */
const COPYING = 0.1
/** Virtual CPUs per thread before guests become noticeably slower. */
export const CPUS_PER_THREAD = 4

const gib = (mib: number): string => `${Math.max(0, Math.floor(mib / 102.4) / 10)} GiB`
/** What a host has for guests, used or not. */
const forGuestsMiB = (host: MemoryAccount): number => host.givenMemoryMiB + freeMiB(host)

/** What the hosts that accept VMs have for them, used or not. */
export function totalCapacity(hosts: readonly HostCapacity[]): { cpus: number; memoryMiB: number } {
  const usable = hosts.filter(({ problem }) => problem === null)
  return {
    cpus: usable.reduce((sum, host) => sum + host.threads, 0),
    memoryMiB: usable.reduce((sum, host) => sum + forGuestsMiB(host), 0),
  }
}

/** Why this host is not suitable, as text that follows its name. */
export function whyNotOn(host: HostCapacity, needs: Needs): string | undefined {
  const { cpus, cpuLevel, cpuLayout = {}, diskGiB, only } = needs
  if (host.problem !== null) return host.problem
  const elsewhere = only.find(({ hostId }) => hostId !== host.id)
  if (elsewhere !== undefined) return `does not have ${elsewhere.what}`
  const unsuitable = whyCpuUnsuitable(cpuLevel, host.cpuLevel) ?? whyCannotPin(cpuLayout, host.cpuNodes)
  if (unsuitable !== undefined) return unsuitable
  if (cpus > host.threads * CPUS_PER_THREAD) return `has only ${host.threads} CPU threads, too few for ${cpus} vCPUs`
  if (!fits(host, needs)) {
    const neededMiB = Math.max(needs.memoryMiB, freeMiB(host) - freeMiB(charged(host, [needs])))
    return `has ${gib(freeMiB(host))} of memory free, but ${gib(neededMiB)} are needed`
  }
  if (diskGiB > host.freePoolGiB)
    return `has ${Math.floor(host.freePoolGiB)} GiB of storage free, but ${diskGiB} GiB are needed`
  return undefined
}

/** How full the host would be with the VM, between 0 and 1, according to its scarcest resource. */
function fullness(host: HostCapacity, { cpus, memoryMiB, diskGiB }: Needs): number {
  const memory = (host.givenMemoryMiB + memoryMiB) / Math.max(1, forGuestsMiB(host))
  const cpu = (host.givenCpus + cpus) / Math.max(1, host.threads * CPUS_PER_THREAD)
  const storage = diskGiB === 0 ? 0 : 1 - (host.freePoolGiB - diskGiB) / Math.max(1, host.poolGiB)
  return Math.max(memory, cpu, storage)
}

/** The host for a new VM and the reason, or why none is suitable. Deterministic. */
export function placeVm(needs: Needs, hosts: readonly HostCapacity[], strategy: Strategy): Placement {
  const judged = hosts.map(host => ({
    host,
    refusal: whyNotOn(host, needs),
    full: fullness(host, needs),
    isOverBudget: spareMiB(charged(host, [needs])) < 0,
  }))
  const fitting = judged.filter(({ refusal }) => refusal === undefined)
  const sign = strategy === 'spread' ? 1 : -1
  const bestOf = (costOf: (host: HostCapacity) => number) =>
    fitting.toSorted(
      (a, b) =>
        (a.host.broken ?? 0) - (b.host.broken ?? 0) ||
        Number(a.host.isInOtherZone ?? false) - Number(b.host.isInOtherZone ?? false) ||
        Number(a.isOverBudget) - Number(b.isOverBudget) ||
        sign * (a.full - b.full) + costOf(a.host) - costOf(b.host) ||
        sign * (a.host.vms - b.host.vms) ||
        (a.host.name < b.host.name ? -1 : 1),
    )[0]
  const best = bestOf(({ copies = 0 }) => (copies > 0 ? COPYING : 0))
  if (best === undefined)
    return { hostId: undefined, refusals: judged.map(({ host, refusal }) => `${host.name} ${refusal}`) }
  const { id, name } = best.host
  const [bound] = needs.only
  if (bound !== undefined) return { hostId: id, because: `Placed on ${name}, which has ${bound.what}.` }
  const left = `${gib(freeMiB(best.host))} of memory and ${Math.floor(best.host.freePoolGiB)} GiB of storage were free`
  const why = () => {
    if (fitting.length === 1) return 'the only suitable host'
    if (fitting.some(({ host }) => host.broken !== best.host.broken)) return 'which best satisfies the affinity rules'
    if (fitting.some(({ host }) => host.isInOtherZone !== best.host.isInOtherZone)) return 'which is in the same zone'
    if (fitting.some(each => each.isOverBudget !== best.isOverBudget)) return 'which stays within its memory budget'
    if (best !== bestOf(() => 0)) return 'which already has the images'
    return `the ${strategy === 'spread' ? 'least' : 'most'} loaded of ${fitting.length} suitable hosts`
  }
  return { hostId: id, because: `Placed on ${name}, ${why()}: ${left}.` }
}

import { CPUS_PER_THREAD } from '../../cluster/placement/placement.rules.ts'
import { freeMiB } from '../../host/memory/budget.rules.ts'
import { listed } from '../../vms/import/source.rules.ts'
import type { AssessedVm, VmwareCapacity, VmwareFit } from './assessment.schema.ts'
import { counted, sizeOf, sum } from './figures.rules.ts'

type Host = VmwareCapacity['hosts'][number]
type Pool = VmwareCapacity['pools'][number]
type Disk = AssessedVm['disks'][number]

const MIB = 2 ** 20
/** A pool raises an alert from here on. */
const NEARLY_FULL = 0.8

/** Places the largest VM first, each where most memory is free, and returns those that no host can take. */
function unplaced(vms: readonly AssessedVm[], hosts: readonly Host[]): AssessedVm[] {
  const left = hosts.map(host => ({ maxCpus: host.threads * CPUS_PER_THREAD, memoryMiB: freeMiB(host) }))
  const stranded: AssessedVm[] = []
  for (const vm of vms.toSorted((a, b) => b.memoryMiB - a.memoryMiB)) {
    let best: (typeof left)[number] | undefined
    for (const host of left) if (vm.cpus <= host.maxCpus && host.memoryMiB >= (best ?? vm).memoryMiB) best = host
    if (best === undefined) stranded.push(vm)
    else best.memoryMiB -= vm.memoryMiB
  }
  return stranded
}

/** `displacedMiB` is the memory of the VMs that ran on a failed host. */
function memoryFit(title: string, vms: readonly AssessedVm[], hosts: readonly Host[], displacedMiB = 0): VmwareFit {
  const needed = sum(vms, vm => vm.memoryMiB) * MIB
  const free = (sum(hosts, host => Math.max(0, freeMiB(host))) - displacedMiB) * MIB
  const fit = { title, unit: 'bytes', needed, available: Math.max(0, free) } as const
  if (needed > free) return { ...fit, status: 'failed', message: `${sizeOf(needed - free)} of memory is missing.` }
  const names = unplaced(vms, hosts).map(({ name }) => name)
  if (names.length === 0) return { ...fit, status: 'passed', message: `${sizeOf(free - needed)} stays free.` }
  return { ...fit, status: 'failed', message: `No single host has the memory or the CPUs left for ${listed(names)}.` }
}

/** Whether the running VMs fit on all hosts, and on all but the largest. Memory is never overcommitted. */
export function computeFit(running: readonly AssessedVm[], hosts: readonly Host[]): VmwareFit[] {
  const [largest, ...others] = hosts.toSorted((a, b) => b.memoryMiB - a.memoryMiB || freeMiB(b) - freeMiB(a))
  const threads = sum(hosts, host => host.threads) - (others.length && Math.max(...hosts.map(host => host.threads)))
  const needed = sum(running, vm => vm.cpus)
  const given = sum(hosts, host => host.givenCpus)
  const available = Math.max(0, threads * CPUS_PER_THREAD - given)
  const ratio = Number(((needed + given) / Math.max(1, threads)).toFixed(1))
  const cpus: VmwareFit = {
    title: others.length > 0 ? 'CPUs with one host failed' : 'CPUs',
    status: needed > available ? 'warning' : 'passed',
    unit: 'cpus',
    needed,
    available,
    message: `${counted(ratio, 'virtual CPU')} for each thread. Above ${CPUS_PER_THREAD}, busy guests slow each other down.`,
  }
  const failover = memoryFit('Memory with one host failed', running, others, largest?.givenMemoryMiB)
  return [memoryFit('Memory', running, hosts), ...(others.length > 0 ? [failover] : []), cpus]
}

function spaceFit(title: string, disks: readonly Disk[], pools: readonly Pool[]): VmwareFit {
  const used = sum(disks, disk => disk.usedBytes)
  const provisioned = sum(disks, disk => disk.sizeBytes)
  const isThick = pools.length > 0 && pools.every(pool => pool.isThick)
  const needed = isThick ? provisioned : used
  // Beside thin pools, a thick one holds only as much data as the disks are full.
  const available = Math.round(sum(pools, pool => pool.freeBytes * (pool.isThick ? needed / (provisioned || 1) : 1)))
  const fit = { title, unit: 'bytes', needed, available } as const
  const growth = isThick ? 'Its volumes are thick.' : `The disks can grow to ${sizeOf(provisioned)}.`
  if (needed > available)
    return { ...fit, status: 'failed', message: `${sizeOf(needed - available)} is missing. ${growth}` }
  const status = !isThick && needed > available * NEARLY_FULL ? 'warning' : 'passed'
  return { ...fit, status, message: `${sizeOf(available - needed)} stays free. ${growth}` }
}

/** Each pool with the disks that are mapped to it. The other disks share what is left. */
export function storageFit(disks: readonly Disk[], all: readonly Pool[]) {
  const pools = all.map(pool => ({ ...pool }))
  const fit: VmwareFit[] = []
  let rest = disks
  let isAllShared = true
  const place = (title: string, targets: readonly Pool[], isTheirs: (disk: Disk) => boolean) => {
    const theirs = rest.filter(isTheirs)
    if (theirs.length === 0) return
    rest = rest.filter(disk => !isTheirs(disk))
    const result = spaceFit(title, theirs, targets)
    fit.push(result)
    const shared = targets.filter(pool => pool.isShared)
    isAllShared &&= spaceFit(title, theirs, shared).status !== 'failed'
    for (const pool of targets) pool.freeBytes *= Math.max(0, 1 - result.needed / (result.available || 1))
  }
  for (const pool of pools) place(`Storage in "${pool.name}"`, [pool], disk => disk.poolId === pool.id)
  const local = pools.filter(pool => pool.isSystemDisk)
  if (local.length > 0) place('Storage in the local pools', local, disk => disk.poolId === null)
  place(fit.length > 0 ? 'Storage for unmapped disks' : 'Storage', pools, () => true)
  return { fit, isAllShared }
}

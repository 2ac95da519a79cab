import type { KernelCounters } from '../../system/libvirt/qemu-counters.ts'
import { type DomainStats, numberOf, sumOf } from '../../system/libvirt/virsh-output.ts'
import { alias } from '../domain-xml/spec.ts'
import type { DiskSample, VmSample } from '../vm.driver.ts'

const DISK_ALIAS = alias.disk('')

const milliseconds = (nanoseconds: number | null) => (nanoseconds === null ? null : nanoseconds / 1e6)

function disksOf(stats: DomainStats, aliases: ReadonlyMap<string, string>): DiskSample[] {
  return Array.from({ length: numberOf(stats, 'block.count') ?? 0 }).flatMap((_, index) => {
    const sum = (...fields: string[]) =>
      fields.reduce((total, field) => total + (numberOf(stats, `block.${index}.${field}`) ?? Number.NaN), 0)
    const name = aliases.get(stats.values.get(`block.${index}.name`) ?? '')
    const counters = {
      ops: sum('rd.reqs', 'wr.reqs'),
      flushes: sum('fl.reqs'),
      bytes: sum('rd.bytes', 'wr.bytes'),
      waitMs: sum('rd.times', 'wr.times', 'fl.times') / 1e6,
    }
    if (!name?.startsWith(DISK_ALIAS) || Object.values(counters).some(Number.isNaN)) return []
    return [{ id: name.slice(DISK_ALIAS.length), ...counters }]
  })
}

/** What only QEMU knows about a VM: the balloon and block groups of `domstats`. `aliases` are those of its disks. */
export function qemuReportOf(stats: DomainStats, aliases: ReadonlyMap<string, string>) {
  const swappedInKiB = numberOf(stats, 'balloon.swap_in')
  return {
    assignedKiB: numberOf(stats, 'balloon.current'),
    unusedKiB: numberOf(stats, 'balloon.usable') ?? numberOf(stats, 'balloon.unused'),
    counters: {
      swapInBytes: swappedInKiB === undefined ? null : swappedInKiB * 1024,
      diskReadBytes: sumOf(stats, 'block', 'rd.bytes'),
      diskWriteBytes: sumOf(stats, 'block', 'wr.bytes'),
      diskReadOps: sumOf(stats, 'block', 'rd.reqs'),
      diskWriteOps: sumOf(stats, 'block', 'wr.reqs'),
      diskReadWaitMs: milliseconds(sumOf(stats, 'block', 'rd.times')),
      diskWriteWaitMs: milliseconds(sumOf(stats, 'block', 'wr.times')),
      diskFlushWaitMs: milliseconds(sumOf(stats, 'block', 'fl.times')),
      disks: disksOf(stats, aliases),
    },
  }
}
export type QemuReport = ReturnType<typeof qemuReportOf>

export function sampleOf(id: string, kernel: KernelCounters, report: QemuReport): VmSample {
  const { assignedKiB, unusedKiB, counters } = report
  // A guest with a balloon driver reports its usage; for others, the memory allocated by the host is known.
  const usedKiB = unusedKiB !== undefined && assignedKiB !== undefined ? assignedKiB - unusedKiB : kernel.residentKiB
  return {
    id,
    cpuTimeNs: kernel.cpuTimeNs,
    cpuWaitNs: kernel.cpuWaitNs,
    memoryUsedMiB: assignedKiB === undefined ? null : Math.round(Math.min(usedKiB, assignedKiB) / 1024),
    residentMiB: Math.round(kernel.residentKiB / 1024),
    memoryWaitMs: kernel.memoryWaitMs,
    netRxBytes: kernel.netRxBytes,
    netTxBytes: kernel.netTxBytes,
    ...counters,
  }
}

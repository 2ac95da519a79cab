import type { DomainWaiting } from '../../system/libvirt/qemu-waiting.ts'
import { type DomainStats, numberOf, sumOf } from '../../system/libvirt/virsh-output.ts'
import { alias } from '../domain-xml/spec.ts'
import type { DiskSample, VmSample } from '../vm.driver.ts'

const NOT_REPORTED: DomainWaiting = { cpuWaitNs: null, memoryWaitMs: null, aliases: new Map() }
const DISK_ALIAS = alias.disk('')

const milliseconds = (nanoseconds: number | null) => (nanoseconds === null ? null : nanoseconds / 1e6)

function disksOf(stats: DomainStats, aliases: DomainWaiting['aliases']): DiskSample[] {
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

/** Counters in `domstats` with CPU, balloon, block and interface groups, and those of the kernel. */
export function sampleOf(id: string, stats: DomainStats, waiting = NOT_REPORTED): VmSample {
  const unused = numberOf(stats, 'balloon.usable') ?? numberOf(stats, 'balloon.unused')
  const current = numberOf(stats, 'balloon.current')
  const resident = numberOf(stats, 'balloon.rss')
  // KiB. A guest with a balloon driver reports its usage; for others, the memory allocated by the host is known.
  const used = unused !== undefined && current !== undefined ? current - unused : resident
  const swappedInKiB = numberOf(stats, 'balloon.swap_in')
  return {
    id,
    cpuTimeNs: numberOf(stats, 'cpu.time') ?? null,
    cpuWaitNs: waiting.cpuWaitNs,
    memoryUsedMiB: used === undefined ? null : Math.round(Math.min(used, current ?? used) / 1024),
    residentMiB: resident === undefined ? null : Math.round(resident / 1024),
    memoryWaitMs: waiting.memoryWaitMs,
    swapInBytes: swappedInKiB === undefined ? null : swappedInKiB * 1024,
    diskReadBytes: sumOf(stats, 'block', 'rd.bytes'),
    diskWriteBytes: sumOf(stats, 'block', 'wr.bytes'),
    diskReadOps: sumOf(stats, 'block', 'rd.reqs'),
    diskWriteOps: sumOf(stats, 'block', 'wr.reqs'),
    diskReadWaitMs: milliseconds(sumOf(stats, 'block', 'rd.times')),
    diskWriteWaitMs: milliseconds(sumOf(stats, 'block', 'wr.times')),
    diskFlushWaitMs: milliseconds(sumOf(stats, 'block', 'fl.times')),
    disks: disksOf(stats, waiting.aliases),
    netRxBytes: sumOf(stats, 'net', 'rx.bytes'),
    netTxBytes: sumOf(stats, 'net', 'tx.bytes'),
  }
}

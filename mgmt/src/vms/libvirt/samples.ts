import type { KernelCounters } from '../../system/libvirt/qemu-counters.ts'
import type { RunningDomain } from '../../system/libvirt/running-domains.ts'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import type { VmSample } from '../vm.driver.ts'
import { type QemuReport, qemuReportOf, sampleOf } from './qemu-report.ts'

/** A guest that has used less CPU time than this has hardly changed its memory. It is 1 % of a sample's five seconds. */
const CPU_BETWEEN_QUERIES_NS = 50e6
/** For requests that reach no storage, such as reads of unallocated blocks. */
const MAX_AGE_MS = 60_000

/** The last query of a VM's QEMU, with the kernel's counters from before it. */
interface Query {
  at: number
  kernel: KernelCounters
  report: QemuReport
  /** Its disks were in use, so requests may have been under way. */
  wasActive: boolean
}

function isDue(last: Query | undefined, { cpuTimeNs, storageBytes }: KernelCounters, now: number): boolean {
  if (last === undefined || last.wasActive || now - last.at >= MAX_AGE_MS) return true
  if (storageBytes === null || storageBytes !== last.kernel.storageBytes) return true
  // libvirt leaves out QEMU's values while another operation uses the domain.
  if (last.report.counters.diskReadOps === null) return true
  return (cpuTimeNs ?? Number.POSITIVE_INFINITY) - (last.kernel.cpuTimeNs ?? 0) >= CPU_BETWEEN_QUERIES_NS
}

function hasUsedDisks(last: Query, kernel: KernelCounters, { counters }: QemuReport): boolean {
  const before = last.report.counters
  return (
    kernel.storageBytes !== last.kernel.storageBytes ||
    counters.diskReadOps !== before.diskReadOps ||
    counters.diskWriteOps !== before.diskWriteOps
  )
}

/**
 * Returns a function that samples all running VMs. A query costs QEMU and libvirtd several milliseconds for each VM, so
 * QEMU is only asked when the kernel's counters show that its own may have changed (adr/0123).
 */
export function libvirtSamples(
  virsh: Pick<Virsh, 'stats'>,
  readKernel: () => ReadonlyMap<RunningDomain, KernelCounters>,
): () => Promise<VmSample[]> {
  /** A domain that was changed or restarted is another object, and so is queried at once. */
  const queries = new WeakMap<RunningDomain, Query>()
  return async () => {
    const at = performance.now()
    const all = [...readKernel()]
    const due = all.filter(([domain, kernel]) => isDue(queries.get(domain), kernel, at))
    if (due.length > 0) {
      const replies = await virsh.stats(due.length === all.length ? undefined : due.map(([{ id }]) => id))
      const byName = new Map(replies.map(stats => [stats.name, stats]))
      for (const [domain, kernel] of due) {
        const stats = byName.get(domain.name)
        const last = queries.get(domain)
        queries.delete(domain)
        if (stats === undefined) continue
        const report = qemuReportOf(stats, domain.aliases)
        queries.set(domain, { at, kernel, report, wasActive: last === undefined || hasUsedDisks(last, kernel, report) })
      }
    }
    return all.flatMap(([domain, kernel]) => {
      const query = queries.get(domain)
      return query === undefined ? [] : [sampleOf(domain.id, kernel, query.report)]
    })
  }
}

import { withDeadline } from '../../core/lib/deadline.ts'
import { succeeds } from '../../core/lib/succeeds.ts'
import type { KernelCounters } from '../../system/libvirt/qemu-counters.ts'
import type { RunningDomain } from '../../system/libvirt/running-domains.ts'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import type { VmDriver } from '../vm.driver.ts'
import { type QemuReport, qemuReportOf, sampleOf } from './qemu-report.ts'

/** A guest that has used less CPU time than this has hardly changed its memory. It is 1 % of a sample's five seconds. */
const CPU_BETWEEN_QUERIES_NS = 50e6
/** For requests that reach no storage, such as reads of unallocated blocks. */
const MAX_AGE_MS = 60_000
/** QEMUs are asked one after another, but the next one waits only this long for its turn. */
const TURN_MS = 500
/** How long a round then waits for the missing responses. */
const LATE_MS = 8_000

const NO_REPORT = qemuReportOf({ name: '', values: new Map() }, new Map())

const waitAtMost = (ms: number, work: Promise<unknown>) => succeeds(withDeadline(work, ms, 'QEMU is slow'))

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
 * QEMU is only asked when the kernel's counters show that its own may have changed (adr/0123). A VM whose QEMU cannot
 * respond has only the kernel's counters, and is not asked: the query would block every other operation on it.
 */
export function libvirtSamples(
  virsh: Pick<Virsh, 'stats'>,
  readKernel: () => ReadonlyMap<RunningDomain, KernelCounters>,
): VmDriver['samples'] {
  /** A domain that was changed or restarted is another object, and so is queried at once. */
  const queries = new WeakMap<RunningDomain, Query>()
  const pending = new Set<string>()

  return async (isCutOff = () => false) => {
    const at = performance.now()
    const all = new Map(readKernel())
    const ask = async (domain: RunningDomain, kernel: KernelCounters, last: Query | undefined) => {
      pending.add(domain.id)
      const stats = await virsh.stats(domain.id).finally(() => pending.delete(domain.id))
      if (stats === undefined) return void all.delete(domain)
      const report = qemuReportOf(stats, domain.aliases)
      queries.set(domain, { at, kernel, report, wasActive: last === undefined || hasUsedDisks(last, kernel, report) })
    }
    const asked: Promise<void>[] = []
    for (const [domain, kernel] of all) {
      const last = queries.get(domain)
      if (!isDue(last, kernel, at)) continue
      queries.delete(domain)
      if (kernel.isBlocked || pending.has(domain.id) || isCutOff(domain.id)) continue
      const query = ask(domain, kernel, last)
      asked.push(query)
      await waitAtMost(TURN_MS, query)
    }
    await waitAtMost(LATE_MS, Promise.allSettled(asked))
    return [...all].map(([domain, kernel]) => sampleOf(domain.id, kernel, queries.get(domain)?.report ?? NO_REPORT))
  }
}

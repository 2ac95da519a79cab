import type { AssessedVm, VmwareAssessment, VmwareCapacity, VmwareFit } from './assessment.schema.ts'
import { type Assumptions, assumedCapacity, DEFAULT_MIB_PER_SECOND } from './assumptions.rules.ts'
import { counted, sizeOf, sum } from './figures.rules.ts'
import { computeFit, storageFit } from './fit.rules.ts'

/** An inventory whose VMs have been assessed. */
export type Estate = Pick<VmwareAssessment, 'product' | 'readAt' | 'notChecked'> & { vms: readonly AssessedVm[] }

function issuesOf(vms: readonly AssessedVm[]): VmwareAssessment['issues'] {
  const issues = new Map<string, VmwareAssessment['issues'][number]>()
  for (const { code, title, isBlocker } of vms.flatMap(vm => vm.findings))
    issues.set(code, { code, title, isBlocker, vms: (issues.get(code)?.vms ?? 0) + 1 })
  return [...issues.values()].sort((a, b) => Number(b.isBlocker) - Number(a.isBlocker) || b.vms - a.vms)
}

function describeHardware(all: VmwareCapacity['hosts'], isPlanned: boolean): string {
  const hosts = all.filter(({ problem }) => problem === null)
  const memory = sizeOf(sum(hosts, host => host.memoryMiB) * 2 ** 20)
  const threads = sum(hosts, host => host.threads)
  const absent = all.flatMap(({ name, problem }) =>
    problem === null ? [] : ` ${name} ${problem}, and does not count.`,
  )
  return `${counted(hosts.length, isPlanned ? 'planned host' : 'host')} with ${memory} of memory and ${counted(threads, 'CPU thread')} in all.${absent.join('')}`
}

const fails = ({ status }: VmwareFit) => status === 'failed'

function verdictOn([memory, ...others]: VmwareFit[], storage: ReturnType<typeof storageFit>, hosts: number): string {
  const scarce = [memory && fails(memory) && 'the hosts are too small', storage.fit.some(fails) && 'storage is missing']
  if (scarce.some(Boolean)) return `The VMs do not all fit: ${scarce.filter(Boolean).join(', and ')}.`
  if (hosts < 2) return 'The VMs fit, but no other host can take over if this one fails.'
  if (others.some(fails)) return 'The VMs fit, but not with one host failed.'
  if (!storage.isAllShared) return 'The VMs fit, but those on local storage cannot restart when their host fails.'
  return `The VMs fit, even with one host failed${hosts === 2 ? ', provided that the cluster has a witness' : ''}.`
}

/** Blocked VMs count too, because most of them follow once they are changed. Throws `invalid_request`. */
export function summarise(estate: Estate, current: VmwareCapacity, assumptions: Assumptions): VmwareAssessment {
  const { product, readAt, notChecked, vms } = estate
  const { mibPerSecond = DEFAULT_MIB_PER_SECOND } = assumptions
  const capacity = assumedCapacity(current, assumptions)
  const hosts = capacity.hosts.filter(({ problem }) => problem === null)
  const counts = { ready: 0, review: 0, blocked: 0, skipped: 0, imported: 0 }
  for (const { status } of vms) counts[status]++

  const left = vms.filter(({ status }) => status !== 'skipped' && status !== 'imported')
  // A VM that has a copy here, but still runs in VMware, has yet to bring its load.
  const running = vms.filter(({ status, power }) => status !== 'skipped' && power === 'on')
  const compute = computeFit(running, hosts)
  const disks = left.flatMap(vm => vm.disks)
  const storage = storageFit(disks, capacity.pools)
  const bytes = sum(left, vm => vm.usedBytes)
  const secondsFor = (size: number) => Math.ceil(size / 2 ** 20 / mibPerSecond)
  const [largest] = left.toSorted((a, b) => b.usedBytes - a.usedBytes)
  return {
    product,
    readAt,
    verdict:
      left.length === 0
        ? 'There are no VMs left to import.'
        : `${left.length - counts.blocked} of ${counted(left.length, 'VM')} can be imported. ${verdictOn(compute, storage, hosts.length)}`,
    vms: counts,
    issues: issuesOf(vms),
    hardware: describeHardware(capacity.hosts, assumptions.hosts !== undefined),
    fit: [...compute, ...storage.fit],
    copy: {
      bytes,
      mibPerSecond,
      seconds: secondsFor(bytes),
      largest: largest ? { name: largest.name, seconds: secondsFor(largest.usedBytes) } : null,
    },
    notChecked,
  }
}

import { readFileSync } from 'node:fs'
import { parseInterfaceCounters, parsePressure } from '../machine/device-counters.parse.ts'
import type { RunningDomain } from './running-domains.ts'

/*
 * What the kernel counts for QEMU processes. `virsh domstats` reads most of this from the same files, but takes a
 * hundred times as long. All reads are of files in memory.
 */

const PATHS = { proc: '/proc', cgroups: '/sys/fs/cgroup' }

/** The control group that libvirt creates for a domain, with systemd-machined or without. */
const OWN_GROUP = /^0::(.*\/(?:machine-qemu[^/\n]*\.scope|[^/\n]+\.libvirt-qemu))(?:\/|$)/m
/** Both are fixed on x86-64. */
const TICK_NS = 1e7
const PAGE_KIB = 4

/** Null is a value that the kernel does not report. */
export interface KernelCounters {
  /** Its main thread, which serves the monitor, is stopped or is waiting for storage. */
  isBlocked: boolean
  cpuTimeNs: number | null
  /** Time that its virtual CPUs were runnable but did not run, added up. */
  cpuWaitNs: number | null
  /** Time in which one of its threads or more was stalled on the host's memory. */
  memoryWaitMs: number | null
  residentKiB: number
  /** What the process has read from storage and written to it, counted when a request is submitted. */
  storageBytes: number | null
  /** As the guest sees them. */
  netRxBytes: number | null
  netTxBytes: number | null
}

/** A domain may end at any time, and a kernel without the accounting lacks the file or refuses to read it. */
function read(path: string): string {
  try {
    // With any other encoding, Node allocates 64 KiB for each file whose size is not known.
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}

const known = (value: number) => (Number.isNaN(value) ? null : value)
const sum = (values: readonly number[]) => known(values.reduce((total, value) => total + value, 0))
const usageNsOf = (cpuStat: string) => Number(/^usage_usec (\d+)/.exec(cpuStat)?.[1]) * 1000

function runDelayOf(schedstat: string): number {
  // Time on a CPU, time in a run queue, and time slices. A kernel that does not count them shows three zeros.
  const [, delay] = /^\d+ (\d+) [1-9]/.exec(schedstat) ?? []
  return Number(delay)
}

function storageBytesOf(io: string): number | null {
  const [, readBytes, writeBytes] = /^read_bytes: (\d+)\nwrite_bytes: (\d+)/m.exec(io) ?? []
  return known(Number(readBytes) + Number(writeBytes))
}

/** Returns a function that reads the counters of domains. It leaves out those whose process has ended. */
export function qemuCounters({ proc, cgroups } = PATHS) {
  const groups = new WeakMap<RunningDomain, string | null>()
  const groupOf = (domain: RunningDomain): string | null => {
    if (!groups.has(domain)) {
      const [, group] = OWN_GROUP.exec(read(`${proc}/${domain.pid}/cgroup`)) ?? []
      const isReadable = group !== undefined && !Number.isNaN(usageNsOf(read(`${cgroups}${group}/cpu.stat`)))
      groups.set(domain, isReadable ? cgroups + group : null)
    }
    return groups.get(domain) ?? null
  }

  return (domains: readonly RunningDomain[]): Map<RunningDomain, KernelCounters> => {
    const devices = new Map(parseInterfaceCounters(read(`${proc}/net/dev`)).map(each => [each.device, each]))
    const traffic = ({ interfaces }: RunningDomain, isReceived: boolean) =>
      sum(
        interfaces.map(
          ({ name, isTap }) => devices.get(name)?.[isTap === isReceived ? 'txBytes' : 'rxBytes'] ?? Number.NaN,
        ),
      )
    const counters = new Map<RunningDomain, KernelCounters>()
    for (const domain of domains) {
      const directory = `${proc}/${domain.pid}`
      // While libvirtd is down, its files may name a process id that was reused.
      const fields = /^\d+ \((?:qemu|kvm).*\) (.*)/s.exec(read(`${directory}/stat`))?.[1]?.split(' ', 22)
      if (fields === undefined) continue
      const group = groupOf(domain)
      const pressure = group === null ? [] : parsePressure(read(`${group}/memory.pressure`))
      const stalled = pressure.find(({ tasks }) => tasks === 'some')
      const delays = domain.cpuThreads.map(thread => runDelayOf(read(`${directory}/task/${thread}/schedstat`)))
      const ticks = Number(fields[11]) + Number(fields[12])
      counters.set(domain, {
        isBlocked: /[DTt]/.test(fields[0] ?? ''),
        // The control group counts in microseconds, the process only in ticks.
        cpuTimeNs: known(group === null ? ticks * TICK_NS : usageNsOf(read(`${group}/cpu.stat`))),
        cpuWaitNs: delays.length === 0 ? null : sum(delays),
        memoryWaitMs: stalled === undefined ? null : stalled.seconds * 1000,
        residentKiB: Number(fields[21]) * PAGE_KIB,
        storageBytes: storageBytesOf(read(`${directory}/io`)),
        netRxBytes: traffic(domain, true),
        netTxBytes: traffic(domain, false),
      })
    }
    return counters
  }
}

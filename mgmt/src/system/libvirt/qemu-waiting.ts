import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { parsePressure } from '../machine/device-counters.parse.ts'

/*
 * How long QEMU processes have waited, from the kernel. `virsh domstats --vcpu` has the same run delay, but reports 0
 * where the kernel has none, and reads several more files for each CPU. All reads are of files in memory.
 */

const PATHS = { domains: '/run/libvirt/qemu', proc: '/proc', cgroups: '/sys/fs/cgroup' }

/** The control group that libvirt creates for a domain, with systemd-machined or without. */
const OWN_GROUP = /^0::(.*\/(?:machine-qemu[^/\n]*\.scope|[^/\n]+\.libvirt-qemu))(?:\/|$)/m

export interface DomainWaiting {
  /** Time that its virtual CPUs were runnable but did not run, added up. */
  cpuWaitNs: number | null
  /** Time in which one of its threads or more was stalled on the host's memory. */
  memoryWaitMs: number | null
  /** Aliases of its disks by target, such as `vda`. */
  aliases: ReadonlyMap<string, string>
}

interface Domain {
  modified: number
  schedstats: string[]
  pressure: string | undefined
  aliases: Map<string, string>
}

/** A domain may end at any time, and a kernel without the accounting lacks the file or refuses to read it. */
function read(path: string | undefined): string {
  try {
    return path === undefined ? '' : readFileSync(path, 'latin1')
  } catch {
    return ''
  }
}

function runDelayOf(schedstat: string): number {
  // Time on a CPU, time in a run queue, and time slices. A kernel that does not count them shows three zeros.
  const [, delay] = /^\d+ (\d+) [1-9]/.exec(schedstat) ?? []
  return Number(delay)
}

/** Returns a function that reads the counters of running domains, in the order of their names. */
export function qemuWaiting({ domains, proc, cgroups } = PATHS): (names: readonly string[]) => DomainWaiting[] {
  let known = new Map<string, Domain>()

  const describe = (name: string): Domain => {
    const path = join(domains, `${name}.xml`)
    const modified = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0
    const before = known.get(name)
    if (before?.modified === modified) return before
    const status = read(path)
    const [, pid = '0'] = /<domstatus [^>]*pid='(\d+)'/.exec(status) ?? []
    const threads = new Set([...status.matchAll(/<vcpu id='\d+' pid='(\d+)'/g)].map(([, thread = '']) => thread))
    const [, group] = OWN_GROUP.exec(read(join(proc, pid, 'cgroup'))) ?? []
    const disks = status.matchAll(/<target dev='(\w+)' bus=(?:(?!<\/disk>).)*?<alias name='([^']+)'/gs)
    return {
      modified,
      schedstats: [...threads].map(thread => join(proc, pid, 'task', thread, 'schedstat')),
      pressure: group && join(cgroups, group, 'memory.pressure'),
      aliases: new Map([...disks].map(([, target = '', alias = '']) => [target, alias])),
    }
  }

  return names => {
    known = new Map(names.map(name => [name, describe(name)]))
    return [...known.values()].map(({ schedstats, pressure, aliases }) => {
      const delay = schedstats.reduce((sum, path) => sum + runDelayOf(read(path)), 0)
      const stalled = parsePressure(read(pressure)).find(({ tasks }) => tasks === 'some')
      return {
        cpuWaitNs: schedstats.length === 0 || Number.isNaN(delay) ? null : delay,
        memoryWaitMs: stalled === undefined ? null : stalled.seconds * 1000,
        aliases,
      }
    })
  }
}

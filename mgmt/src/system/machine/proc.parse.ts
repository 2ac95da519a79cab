/** Parsers of files in /proc (proc(5)). Pure. Unknown lines are skipped. */

export interface CpuTimes {
  /** Clock ticks of all CPUs since boot, without idle time and I/O wait. */
  busy: number
  total: number
  /** Unix seconds of the boot. */
  bootTime: number | null
}

/** `/proc/stat`. Guest time is already part of user time. */
export function parseStat(text: string): CpuTimes {
  const cpu = /^cpu +(.+)$/m.exec(text)?.[1] ?? ''
  const [user = 0, nice = 0, system = 0, idle = 0, iowait = 0, irq = 0, softirq = 0, steal = 0] = cpu
    .split(' ')
    .map(Number)
  const busy = user + nice + system + irq + softirq + steal
  const bootTime = /^btime (\d+)$/m.exec(text)?.[1]
  return { busy, total: busy + idle + iowait, bootTime: bootTime === undefined ? null : Number(bootTime) }
}

/** `/proc/meminfo`, in bytes. Used memory is everything that is not available. */
export function parseMeminfo(text: string): { totalBytes: number; usedBytes: number } {
  const kib = (name: string) => Number(new RegExp(`^${name}: +(\\d+) kB$`, 'm').exec(text)?.[1] ?? 0)
  const total = kib('MemTotal')
  return { totalBytes: total * 1024, usedBytes: (total - kib('MemAvailable')) * 1024 }
}

/** Whole disks only, because partitions, device-mapper, loop and RAM devices would count the same bytes again. */
const WHOLE_DISK = /^(sd[a-z]+|vd[a-z]+|xvd[a-z]+|hd[a-z]+|nvme\d+n\d+|mmcblk\d+|pmem\d+)$/
/** `/proc/diskstats` always uses this unit. */
const SECTOR = 512

/**
 * `/proc/diskstats`: bytes that all disks have read and written since boot, with the number of operations and their
 * milliseconds.
 */
export function parseDiskstats(text: string) {
  const total = { readBytes: 0, writeBytes: 0, reads: 0, writes: 0, readMs: 0, writeMs: 0 }
  for (const line of text.split('\n')) {
    const [, , name = '', ...counters] = line.trim().split(/ +/)
    if (!WHOLE_DISK.test(name)) continue
    const [reads = 0, , sectorsRead = 0, readMs = 0, writes = 0, , sectorsWritten = 0, writeMs = 0] =
      counters.map(Number)
    total.readBytes += sectorsRead * SECTOR
    total.writeBytes += sectorsWritten * SECTOR
    total.reads += reads
    total.writes += writes
    total.readMs += readMs
    total.writeMs += writeMs
  }
  return total
}

/** The same for each disk, in bytes and seconds. */
export const parseDiskCounters = (text: string) =>
  text.split('\n').flatMap(line => {
    const [, , device = '', ...fields] = line.trim().split(/ +/)
    if (!WHOLE_DISK.test(device)) return []
    const at = (index: number) => Number(fields[index])
    const read = { reads: at(0), readBytes: at(2) * SECTOR, readSeconds: at(3) / 1000 }
    const written = { writes: at(4), writtenBytes: at(6) * SECTOR, writeSeconds: at(7) / 1000 }
    return [{ device, ...read, ...written, busySeconds: at(9) / 1000 }]
  })

/** `/proc/net/dev`: bytes received and sent since boot by the interfaces in `names`. */
export function parseNetDev(text: string, names: ReadonlySet<string>): { rxBytes: number; txBytes: number } {
  let rxBytes = 0
  let txBytes = 0
  for (const line of text.split('\n')) {
    const [, name = '', counters = ''] = /^ *([^ :]+): *(.+)$/.exec(line) ?? []
    if (!names.has(name)) continue
    const values = counters.split(/ +/).map(Number)
    rxBytes += values[0] ?? 0
    txBytes += values[8] ?? 0
  }
  return { rxBytes, txBytes }
}

/** `/proc/loadavg`: load of the last 1, 5 and 15 minutes. */
export function parseLoadavg(text: string): number[] {
  return text.trim().split(' ').slice(0, 3).map(Number)
}

export interface CpuInfo {
  model: string
  sockets: number
  cores: number
  threads: number
  family?: number
  addressBits?: number
}

/** `/proc/cpuinfo`. Without a topology, every thread counts as a core of one socket. */
export function parseCpuinfo(text: string): CpuInfo {
  const sockets = new Set<string>()
  const cores = new Set<string>()
  let model = 'unknown'
  let threads = 0
  for (const block of text.trim().split(/\n\n+/)) {
    const field = (name: string) => new RegExp(`^${name}\\s*: (.*)$`, 'm').exec(block)?.[1]
    if (field('processor') === undefined) continue
    threads += 1
    model = field('model name')?.replace(/\s+/g, ' ').trim() ?? model
    const socket = field('physical id') ?? '0'
    sockets.add(socket)
    cores.add(`${socket}/${field('core id') ?? `thread ${threads}`}`)
  }
  const [family, bits] = [/^cpu family\s*: (\d+)$/m.exec(text), /^address sizes\s*: (\d+) bits physical/m.exec(text)]
  return {
    model,
    sockets: Math.max(1, sockets.size),
    cores: Math.max(1, cores.size),
    threads: Math.max(1, threads),
    ...(family && bits && { family: Number(family[1]), addressBits: Number(bits[1]) }),
  }
}

/** `/proc/cmdline`: only the installation medium adds this parameter (rootfs-overlay, limiquantix-live). */
export function isLive(text: string): boolean {
  return text.trim().split(/\s+/).includes('limiquantix.live')
}

/**
 * `/proc/net/tcp` and `tcp6`: sent bytes of a connection that are not acknowledged; undefined when it does not exist.
 * Connections to other hosts with the same two ports are included.
 */
export function parseUnacknowledged(text: string, localPort: number, remotePort: number): number | undefined {
  const [local, remote] = [localPort, remotePort].map(port => port.toString(16).toUpperCase().padStart(4, '0'))
  const rows = text.matchAll(new RegExp(`^ *\\d+: \\w+:${local} \\w+:${remote} \\w\\w (\\w+):`, 'gm'))
  return [...rows].reduce<number | undefined>((sum = 0, [, queue = '']) => sum + Number.parseInt(queue, 16), undefined)
}

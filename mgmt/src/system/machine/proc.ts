import { readFileSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { cpuLevelOf } from './cpu-level.parse.ts'
import { parsePressure } from './device-counters.parse.ts'
import {
  type CpuInfo,
  isLive,
  parseCpuinfo,
  parseDiskstats,
  parseLoadavg,
  parseMeminfo,
  parseNetDev,
  parseStat,
  parseUnacknowledged,
} from './proc.parse.ts'

const proc = async (name: string) => await readFile(`/proc/${name}`, 'utf8')
/**
 * Synchronous: the kernel has it in memory, and passing each read to a thread and back costs far more than the read.
 */
const procNow = (name: string) => readFileSync(`/proc/${name}`, 'utf8')

export interface Counters {
  cpuBusy: number
  cpuTotal: number
  memoryUsedBytes: number
  diskReadBytes: number
  diskWriteBytes: number
  diskReadOps: number
  diskWriteOps: number
  diskReadWaitMs: number
  diskWriteWaitMs: number
  netRxBytes: number
  netTxBytes: number
  loadAverage: number[]
  stalled: Record<'cpu' | 'memory' | 'io', number> | undefined
}

/** A kernel with pressure accounting disabled lacks these files, or refuses to read them. */
function readStalled(): Counters['stalled'] {
  const some = (name: string) => parsePressure(procNow(`pressure/${name}`))[0]?.seconds ?? Number.NaN
  try {
    return { cpu: some('cpu'), memory: some('memory'), io: some('io') }
  } catch {
    return undefined
  }
}

/** Counters of the machine since boot, with the network traffic of `interfaces`. Eight small reads, no process. */
export function readCounters(interfaces: ReadonlySet<string>): Counters {
  const cpu = parseStat(procNow('stat'))
  const disk = parseDiskstats(procNow('diskstats'))
  const net = parseNetDev(procNow('net/dev'), interfaces)
  return {
    cpuBusy: cpu.busy,
    cpuTotal: cpu.total,
    memoryUsedBytes: parseMeminfo(procNow('meminfo')).usedBytes,
    diskReadBytes: disk.readBytes,
    diskWriteBytes: disk.writeBytes,
    diskReadOps: disk.reads,
    diskWriteOps: disk.writes,
    diskReadWaitMs: disk.readMs,
    diskWriteWaitMs: disk.writeMs,
    netRxBytes: net.rxBytes,
    netTxBytes: net.txBytes,
    loadAverage: parseLoadavg(procNow('loadavg')),
    stalled: readStalled(),
  }
}

/** Unix milliseconds of the boot; null when not reported. */
export async function readBootTime(): Promise<number | null> {
  const { bootTime } = parseStat(await proc('stat'))
  return bootTime === null ? null : bootTime * 1000
}

export async function readMemoryTotal(): Promise<number> {
  return parseMeminfo(await proc('meminfo')).totalBytes
}

/** With the highest x86-64 level that guests can have. */
export async function readCpuInfo(): Promise<CpuInfo & { level: number | undefined }> {
  const text = await proc('cpuinfo')
  return { ...parseCpuinfo(text), level: cpuLevelOf(text) }
}

/** True for a live system. */
export async function readLive(): Promise<boolean> {
  return isLive(await proc('cmdline'))
}

/**
 * The arguments of each running process of a program. Undefined for one that is exiting: the kernel drops its command
 * line first, and then waits for its outstanding I/O.
 */
export async function readArgumentsOf(program: string, root = '/proc'): Promise<(string[] | undefined)[]> {
  // A process may end in the meantime.
  const read = (id: string, name: string) => readFile(`${root}/${id}/${name}`, 'utf8').catch(() => undefined)
  const ids = (await readdir(root)).filter(name => /^\d+$/.test(name))
  const found = ids.map(async id => {
    const [, name, state] = /^\d+ \((.*)\) (\S)/s.exec((await read(id, 'stat')) ?? '') ?? []
    const line = name === program && state !== 'Z' && state !== 'X' ? await read(id, 'cmdline') : undefined
    if (line === undefined) return []
    return [line === '' ? undefined : line.replace(/\0$/, '').split('\0').slice(1)]
  })
  return (await Promise.all(found)).flat()
}

/** Unacknowledged bytes of a connection; undefined when it does not exist. */
export async function readUnacknowledged(
  family: 'tcp' | 'tcp6',
  localPort: number,
  remotePort: number,
): Promise<number | undefined> {
  return parseUnacknowledged(await proc(`net/${family}`), localPort, remotePort)
}

/** Release of the running kernel, for example `6.12.48+deb13-amd64`. */
export async function readKernelRelease(): Promise<string> {
  return (await proc('sys/kernel/osrelease')).trim()
}

/** Version of the processors' microcode; empty when not reported. */
export async function readMicrocode(): Promise<string> {
  return /^microcode\s*:\s*(\S+)$/m.exec(await proc('cpuinfo'))?.[1] ?? ''
}

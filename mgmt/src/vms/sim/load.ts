import type { Hardware } from '../domain-xml/spec.ts'
import { withPresets } from '../hardware/hardware.rules.ts'
import type { DiskSample, VmSample } from '../vm.driver.ts'

const MIB = 1024 ** 2
const BYTES_PER_OPERATION = 20_000
/** Of the operations; the others are writes. */
const READS = 0.6

/** A reproducible number between 0 and 1 for a text. */
export function hash01(text: string): number {
  let hash = 2166136261
  for (const character of text) hash = Math.imul(hash ^ (character.codePointAt(0) ?? 0), 16777619) >>> 0
  return hash / 2 ** 32
}

/** What a guest would use of its CPUs, from 0 to 1: a daily wave and a fast one, different for each VM. */
function demandAt(id: string, seconds: number): number {
  const phase = hash01(id) * 6.28
  const daily = 1 + 0.45 * Math.sin((seconds / 86_400) * 2 * Math.PI + phase / 3)
  return (0.1 + 0.4 * hash01(`${id} base`)) * daily + 0.04 * Math.sin(seconds / 97 + phase)
}

function diskRates({ id, limits = {} }: Hardware['disks'][number], wanted: number): DiskSample {
  const allowed = Math.min(limits.iops ?? Infinity, ((limits.mibPerSecond ?? Infinity) * MIB) / BYTES_PER_OPERATION)
  const ops = Math.min(wanted, allowed)
  const waitMs = ops * (0.3 + 0.5 * hash01(id)) + 900 * (1 - ops / wanted)
  return { id, ops, flushes: 0, bytes: ops * BYTES_PER_OPERATION, waitMs }
}

/**
 * The increase of the counters in one second, at a time in Unix seconds. A VM is slow when a limit is below its demand,
 * when its CPU priority is low, and with 256 MiB or less for each of four or more CPUs; so remedies work.
 */
export function simRates(id: string, hardware: Hardware, seconds: number) {
  const { cpus, memoryMiB } = hardware
  const { cpuLimitPercent, cpuPriority } = withPresets(hardware.options)
  const demand = demandAt(id, seconds)
  const busy = Math.min(demand, cpuLimitPercent / 100)
  const waiting = demand - busy + (cpuPriority === 'low' ? 0.2 + demand / 4 : demand * 0.04 * hash01(`${id} wait`))
  const isSwapping = cpus >= 4 && memoryMiB <= 256 * cpus
  const size = 0.2 + hash01(`${id} rate`)
  const disks = hardware.disks.map(disk => diskRates(disk, 100 + 400 * demand * size))
  const total = (of: 'ops' | 'bytes' | 'waitMs') => disks.reduce((sum, disk) => sum + disk[of], 0)
  return {
    memoryUsedMiB: Math.round(memoryMiB * (isSwapping ? 0.96 : 0.25 + 0.3 * hash01(`${id} memory`) + 0.3 * demand)),
    disks,
    counters: {
      cpuTimeNs: busy * cpus * 1e9,
      cpuWaitNs: waiting * cpus * 1e9,
      memoryWaitMs: 0,
      swapInBytes: isSwapping ? (4 + 10 * demand) * MIB : 0,
      diskReadBytes: total('bytes') * READS,
      diskWriteBytes: total('bytes') * (1 - READS),
      diskReadOps: total('ops') * READS,
      diskWriteOps: total('ops') * (1 - READS),
      diskReadWaitMs: total('waitMs') / 2,
      diskWriteWaitMs: total('waitMs') / 2,
      diskFlushWaitMs: 0,
      netRxBytes: demand * size * 5e5,
      netTxBytes: demand * size * 3e5,
    },
  }
}

/** The counters `seconds` after `before`, or after the start of the VM. They only increase, like real ones. */
export function simSample(
  id: string,
  rates: ReturnType<typeof simRates>,
  seconds: number,
  before: VmSample | undefined,
): VmSample {
  const counters = { ...rates.counters }
  for (const name of Object.keys(counters) as (keyof typeof counters)[])
    counters[name] = (before?.[name] ?? 0) + counters[name] * seconds
  const disks = rates.disks.map(disk => {
    const last = before?.disks.find(each => each.id === disk.id)
    const after = (name: 'ops' | 'bytes' | 'waitMs') => (last?.[name] ?? 0) + disk[name] * seconds
    return { ...disk, ops: after('ops'), bytes: after('bytes'), waitMs: after('waitMs') }
  })
  return { id, ...counters, memoryUsedMiB: rates.memoryUsedMiB, residentMiB: rates.memoryUsedMiB, disks }
}

/** Returns a function that samples a running VM. */
export function simSampler(): (vm: object, id: string, live: Hardware, startedAt: number) => VmSample {
  const known = new WeakMap<object, { startedAt: number; at: number; sample: VmSample }>()
  return (vm, id, live, startedAt) => {
    const at = Date.now()
    const last = known.get(vm)?.startedAt === startedAt ? known.get(vm) : undefined
    const seconds = Math.max(0, at - (last?.at ?? startedAt)) / 1000
    const sample = simSample(id, simRates(id, live, at / 1000), seconds, last?.sample)
    known.set(vm, { startedAt, at, sample })
    return sample
  }
}

import { formatSize } from '../../core/lib/size.ts'
import { parseCpuList } from '../../model/hardware/cpu-layout.rules.ts'
import type { VmShownConfig, VmState } from '../../model/vms/vm.schema.ts'
import type { VmLoad } from './load.schema.ts'

/* The VMs that compete with one for a resource, the heaviest user first. Pure. */

const MIB = 1024 ** 2
/** Less than this share of a host CPU delays no other VM. */
const BUSY_CPUS = 0.05
/** A disk takes about as long for one operation as for the transfer of this many bytes. */
const BYTES_LIKE_AN_OPERATION = 128 * 1024

export interface HostNeighbour {
  config: Pick<VmShownConfig, 'cpus' | 'pinnedCpus'>
  state: Pick<VmState, 'memoryConsumedMiB'>
  load: VmLoad
}

export interface Neighbour {
  id: string
  name: string
  /** Comparable with that of the others in its list. */
  weight: number
  usage: string
}

const heaviestFirst = (all: Neighbour[]) => all.filter(({ weight }) => weight > 0).sort((a, b) => b.weight - a.weight)

export const pinnedCpusOf = ({ pinnedCpus }: HostNeighbour['config']): number[] => parseCpuList(pinnedCpus ?? '') ?? []

export function cpuNeighbours(own: HostNeighbour['config'], others: readonly HostNeighbour[]): Neighbour[] {
  const ours = pinnedCpusOf(own)
  const competes = ({ config }: HostNeighbour) => {
    const theirs = pinnedCpusOf(config)
    return ours.length === 0 || theirs.length === 0 || theirs.some(cpu => ours.includes(cpu))
  }
  const all = others.filter(competes).map(({ config, load: { id, name, cpuPercent } }) => {
    const weight = ((cpuPercent ?? 0) * config.cpus) / 100
    return { id, name, weight, usage: `${weight.toFixed(1)} CPUs` }
  })
  return heaviestFirst(all.filter(({ weight }) => weight >= BUSY_CPUS))
}

export const memoryNeighbours = (others: readonly HostNeighbour[]): Neighbour[] =>
  heaviestFirst(
    others.map(({ state, load: { id, name, memoryUsedMiB } }) => {
      // Guests do not count their file cache as used, but it takes memory of the host.
      const weight = (state.memoryConsumedMiB ?? memoryUsedMiB ?? 0) * MIB
      return { id, name, weight, usage: formatSize(weight) }
    }),
  )

export const poolUsers = (loads: readonly VmLoad[]): Neighbour[] =>
  heaviestFirst(
    loads.map(({ id, name, diskOpsPerSecond, diskBytesPerSecond }) => {
      const [operations, bytes] = [diskOpsPerSecond ?? 0, diskBytesPerSecond ?? 0]
      const usage = `${Math.round(operations)} IOPS, ${formatSize(bytes)}/s`
      return { id, name, weight: operations + bytes / BYTES_LIKE_AN_OPERATION, usage }
    }),
  )

/** The one that uses more than all the others together. */
export function dominant([first, ...others]: readonly Neighbour[]): Neighbour | undefined {
  return first && first.weight > others.reduce((sum, { weight }) => sum + weight, 0) ? first : undefined
}

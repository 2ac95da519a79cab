import { formatSize } from '../../core/lib/size.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import type { RecentLoad } from '../monitoring.port.ts'
import type { SlowRemedy, VmDiagnosis } from './diagnosis.schema.ts'
import { vmLoadOf } from './load.rules.ts'
import type { VmLoad } from './load.schema.ts'
import {
  cpuNeighbours,
  dominant,
  type HostNeighbour,
  memoryNeighbours,
  type Neighbour,
  pinnedCpusOf,
  poolUsers,
} from './neighbours.rules.ts'
import { type Cause, diskLimitsOf, type Finding, findingsOf, memoryPercentOf } from './pressure.rules.ts'

/* Why a VM is slow, as a sentence with remedies. Pure. */

const SHOWN_NEIGHBOURS = 3

export interface Situation {
  vm: Vm
  load: RecentLoad | undefined
  /** The other running VMs of its host. */
  onHost: readonly HostNeighbour[]
  /** The pool of `slowPoolId`, with the load of all its VMs, including this one. */
  pool?: { name: string; loads: readonly VmLoad[] } | undefined
  hasOtherHosts: boolean
}
type Measured = Situation & { load: RecentLoad }

interface Explanation {
  sentence: string
  remedies: SlowRemedy[]
  neighbours?: Omit<VmDiagnosis['neighbours'], 'items'> & { items: Neighbour[] }
}

const percent = (value: number | null | undefined) => `${Math.round(value ?? 0)} %`
const diskOf = ({ config }: Vm, finding: Finding | undefined) => config.disks.find(({ id }) => id === finding?.disk?.id)
const diskName = ({ config }: Vm, id: string | undefined) => {
  const index = config.disks.findIndex(disk => disk.id === id)
  return config.disks[index]?.name ?? String(index + 1)
}
const remedy = ({ id }: { id: string }, action: SlowRemedy['action'], label: string): SlowRemedy => ({
  action,
  label,
  vmId: id,
})
const migration = ({ vm, hasOtherHosts }: Situation) =>
  hasOtherHosts ? [remedy(vm, 'migrate', 'Migrate to another host')] : []

/** The pool whose other VMs the diagnosis needs, which may run on other hosts. */
export function slowPoolId(vm: Vm, load: RecentLoad): string | undefined {
  const [main] = findingsOf(vm.config, load)
  return main?.cause === 'disk-latency' ? diskOf(vm, main)?.poolId : undefined
}

function cpuContention(situation: Measured): Explanation {
  const { vm, load, onHost } = situation
  const { config, state } = vm
  const others = cpuNeighbours(config, onHost)
  const [isPinned, isLow] = [pinnedCpusOf(config).length > 0, config.cpuPriority === 'low']
  const rival = dominant(others)?.name ?? (others.length > 0 ? `${others.length} other VMs` : "the host's own work")
  const contested = isPinned ? `its pinned CPUs (${config.pinnedCpus}) of` : 'the CPUs of'
  const priority = config.cpuPriority === 'high' ? [] : [remedy(vm, 'raise-cpu-priority', 'Raise CPU priority')]
  const remedies = isLow ? [...priority, ...migration(situation)] : [...migration(situation), ...priority]
  const repin = isPinned ? [remedy(vm, 'edit-cpus', 'Change CPU pinning')] : []
  const offered = [...repin, ...remedies]
  return {
    sentence: `${vm.name} waits for CPU ${percent(load.cpuWaitPercent)} of the time: it competes with ${rival} for ${contested} ${state.hostName}${isLow ? ', at low priority' : ''}.`,
    remedies: offered.length > 0 ? offered : others.slice(0, 1).map(other => limitOf(other)),
  }
}

const limitOf = (other: Neighbour) => remedy(other, 'limit-neighbour', `Limit ${other.name}`)

function diskLatency({ vm, pool }: Measured, { disk }: Finding): Explanation {
  const users = poolUsers(pool?.loads ?? [])
  const heaviest = dominant(users)
  const isOwn = heaviest?.id === vm.id
  const source = heaviest ? `, and most of its VMs' I/O comes from ${isOwn ? 'this one' : heaviest.name}` : ''
  const latency = `${Math.round(disk?.latencyMs ?? 0)} ms`
  return {
    sentence: `${vm.name} waits for disk ${diskName(vm, disk?.id)}: a request to ${pool ? `the pool ${pool.name}` : 'its pool'} takes ${latency}${source}.`,
    remedies: [...(heaviest && !isOwn ? [limitOf(heaviest)] : []), remedy(vm, 'move-disks', 'Move to another pool')],
    ...(pool && { neighbours: { kind: 'pools', name: pool.name, items: users.filter(({ id }) => id !== vm.id) } }),
  }
}

const EXPLAIN: Record<Cause, (situation: Measured, finding: Finding) => Explanation> = {
  'cpu-contention': cpuContention,
  'disk-latency': diskLatency,
  'cpu-limit': ({ vm }) => ({
    sentence: `${vm.name} is at its CPU limit of ${vm.config.cpuLimitPercent} %.`,
    remedies: [remedy(vm, 'remove-cpu-limit', 'Remove CPU limit')],
  }),
  'cpu-busy': ({ vm, load }) => ({
    sentence: `${vm.name} uses ${percent(load.cpuPercent)} of its ${vm.config.cpus === 1 ? 'only CPU' : `${vm.config.cpus} CPUs`}: the guest needs more, or a program in it is stuck.`,
    remedies: [remedy(vm, 'edit-cpus', 'Add CPUs')],
  }),
  'guest-memory': ({ vm, load }) => ({
    sentence: `${vm.name} is short of memory: the guest uses ${percent(memoryPercentOf(vm.config, load))} of ${formatSize(vm.config.memoryMiB * 1024 ** 2)}, and reads ${formatSize(load.swapInBytesPerSecond ?? 0)}/s back from swap.`,
    remedies: [remedy(vm, 'edit-memory', 'Add memory')],
  }),
  'host-memory': situation => {
    const { vm, load, onHost } = situation
    return {
      sentence: `${vm.name} waits for memory ${percent(load.memoryWaitPercent)} of the time: ${vm.state.hostName} is short of free memory.`,
      remedies: migration(situation),
      neighbours: { kind: 'hosts', name: vm.state.hostName, items: memoryNeighbours(onHost) },
    }
  },
  'disk-limit': ({ vm }, finding) => {
    const disk = diskOf(vm, finding)
    const [tightest] = disk ? diskLimitsOf(disk, finding.disk) : []
    return {
      sentence: `${vm.name} is at the limit of ${tightest?.limit} on disk ${diskName(vm, disk?.id)}, so a request takes ${Math.round(finding.disk?.latencyMs ?? 0)} ms.`,
      remedies: disk ? [{ ...remedy(vm, 'edit-disk-limits', 'Change disk limit'), diskId: disk.id }] : [],
    }
  },
}

/** Claims only what was measured. */
function healthy({ vm, load }: Measured): Explanation {
  const waits = { CPU: load.cpuWaitPercent, memory: load.memoryWaitPercent, disk: load.diskWaitPercent }
  const unknown = Object.entries(waits).flatMap(([name, value]) => (value === null ? [name] : []))
  const caveat =
    unknown.length === 0 ? '' : ` Waiting for ${new Intl.ListFormat('en-GB').format(unknown)} is not reported.`
  const sentence = vm.config.hardwareVirtualisation
    ? `No bottleneck found for ${vm.name}.`
    : `No bottleneck found for ${vm.name}, but it runs without hardware virtualisation, which is many times slower.`
  return { sentence: `${sentence}${caveat}`, remedies: [] }
}

function limitsOf({ vm, load }: Situation): VmDiagnosis['limits'] {
  const { cpuLimitPercent = 100, disks } = vm.config
  const cpuPercent = load?.cpuPercent ?? null
  const cpu = {
    name: 'CPU',
    limit: `${cpuLimitPercent} %`,
    usedPercent: cpuPercent && (100 * cpuPercent) / cpuLimitPercent,
  }
  const ofDisks = disks.flatMap(disk => {
    const rates = load?.disks.find(({ id }) => id === disk.id)
    return diskLimitsOf(disk, rates).map(each => ({ name: `Disk ${diskName(vm, disk.id)}`, ...each }))
  })
  return [...(cpuLimitPercent < 100 ? [cpu] : []), ...ofDisks].map(({ usedPercent, ...each }) => ({
    ...each,
    usedPercent: usedPercent && Math.min(100, Math.round(usedPercent)),
  }))
}

export function diagnose(situation: Situation): VmDiagnosis {
  const { vm, onHost } = situation
  const isRunning = vm.state.power === 'running'
  const load = isRunning ? situation.load : undefined
  const [main, ...others] = load ? findingsOf(vm.config, load) : []
  const explain = (): Explanation => {
    if (load) return main ? EXPLAIN[main.cause]({ ...situation, load }, main) : healthy({ ...situation, load })
    return { sentence: isRunning ? `Measuring ${vm.name}…` : `${vm.name} is not running.`, remedies: [] }
  }
  const {
    sentence,
    remedies,
    neighbours = { kind: 'hosts', name: vm.state.hostName, items: cpuNeighbours(vm.config, onHost) },
  } = explain()
  const unmeasured = isRunning ? 'measuring' : 'off'
  return {
    status: load === undefined ? unmeasured : main === undefined ? 'healthy' : 'slow',
    sentence,
    cause: main?.cause ?? null,
    remedies,
    otherCauses: [...new Set(others.map(({ cause }) => cause))].filter(cause => cause !== main?.cause),
    load: load ? vmLoadOf(vm, load) : null,
    swapInBytesPerSecond: load?.swapInBytesPerSecond ?? null,
    limits: limitsOf({ ...situation, load }),
    neighbours: {
      ...neighbours,
      items: neighbours.items.slice(0, SHOWN_NEIGHBOURS).map(({ id, name, usage }) => ({ id, name, usage })),
    },
  }
}

import { chargeOfVm } from '../../host/memory/charge.rules.ts'
import type { Host } from '../../host/overview/host.schema.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { capacitiesOf } from '../placement/placement.ts'
import type { LoadedHost, LoadedVm } from './balance.plan.ts'

const MIB = 1024 ** 2

interface Sample {
  readonly cpu: number
  readonly memory: number
}
const mean = (samples: readonly Sample[], of: (sample: Sample) => number): number =>
  samples.reduce((sum, sample) => sum + of(sample), 0) / Math.max(1, samples.length)

const isOn = ({ state }: Vm) => state.phase === 'creating' || !['off', 'crashed', 'unknown'].includes(state.power)

/**
 * Averages the load of hosts and VMs over the last `most` samples, so that a peak triggers no migration. After a
 * migration, the averages of all hosts are reset.
 */
export function createLoadAverages({ most, restMs }: { most: number; restMs: number }) {
  const hostSamples = new Map<string, Sample[]>()
  const vmSamples = new Map<string, { hostId: string; samples: Sample[]; restsUntil: number }>()
  const add = (samples: Sample[], sample: Sample) => [...samples.slice(1 - most), sample]

  return {
    forget() {
      hostSamples.clear()
      vmSamples.clear()
    },
    /** Adds a sample. Undefined until there are enough. */
    add(
      allHosts: readonly Host[],
      allVms: readonly Vm[],
      now: number,
    ): { hosts: LoadedHost[]; vms: LoadedVm[] } | undefined {
      const on = [...new Map(allVms.filter(isOn).map(vm => [vm.id, vm])).values()]
      let hasMoved = false
      for (const { id, config, state } of on) {
        const before = vmSamples.get(id)
        const isElsewhere = before !== undefined && before.hostId !== state.hostId
        hasMoved ||= isElsewhere
        const { samples, restsUntil } =
          before === undefined || isElsewhere ? { samples: [], restsUntil: isElsewhere ? now + restMs : 0 } : before
        const cpu = ((state.cpuPercent ?? 0) * config.cpus) / 100
        // A guest reports its file cache as free, but it loads the host and migrates too.
        const sample = { cpu, memory: state.memoryConsumedMiB ?? config.memoryMiB }
        vmSamples.set(id, { hostId: state.hostId, samples: add(samples, sample), restsUntil })
      }
      const ids = new Set(on.map(({ id }) => id))
      for (const id of vmSamples.keys()) if (!ids.has(id)) vmSamples.delete(id)
      if (hasMoved) hostSamples.clear()
      const hosts = allHosts.filter(({ state }) => state.status === 'online')
      for (const { id, state } of hosts) {
        const { cpuPercent, memoryUsedBytes } = state.usage
        const sample = { cpu: (cpuPercent * state.cpu.threads) / 100, memory: memoryUsedBytes / MIB }
        hostSamples.set(id, add(hostSamples.get(id) ?? [], sample))
      }
      const measured = hosts.filter(({ id }) => hostSamples.get(id)?.length === most)
      if (measured.length < 2) return undefined
      const capacities = capacitiesOf(measured, on, [])
      return {
        hosts: capacities.map(host => {
          const samples = hostSamples.get(host.id) ?? []
          const [cpuUse, memoryUse] = [mean(samples, each => each.cpu), mean(samples, each => each.memory)]
          return { ...host, accepts: host.problem === null, cpuUse, memoryUse }
        }),
        vms: on.map(({ id, name, projectId, config, state }) => {
          const { samples = [], restsUntil = 0 } = vmSamples.get(id) ?? {}
          // Only running VMs can be live migrated, and the load of one that has just started is not known yet.
          const isResting = state.power !== 'running' || samples.length < most || now < restsUntil
          return {
            id,
            name,
            projectId,
            tags: config.tags,
            hostId: state.hostId,
            isOn: true,
            isResting,
            isBusy: state.taskId !== null,
            cpus: config.cpus,
            ...chargeOfVm({ id, config, state }),
            cpuUse: mean(samples, each => each.cpu),
            memoryUse: mean(samples, each => each.memory),
          }
        }),
      }
    },
  }
}

import type { VmConfig } from '../vms/vm.schema.ts'

type CpuModel = NonNullable<VmConfig['cpuModel']>

/** The x86-64 level that a processor needs for each model; none for those that follow the hosts. */
const LEVELS: Record<CpuModel, number> = { host: 0, cluster: 0, 'x86-64-v2': 2, 'x86-64-v3': 3 }

const levelName = (level: number): string => `x86-64-v${level}`

/** The level that a VM needs. Emulated processors are the same on all hosts. */
export const neededCpuLevel = ({
  cpuModel = 'host',
  hardwareVirtualisation = true,
}: {
  cpuModel?: CpuModel | undefined
  hardwareVirtualisation?: boolean | undefined
}): number => (hardwareVirtualisation ? LEVELS[cpuModel] : 0)

/** Why a host cannot run a VM that needs this level, as text that follows its name. Unknown levels are no reason. */
export const whyCpuUnsuitable = (needed: number, level: number | undefined): string | undefined =>
  level !== undefined && level < needed
    ? `has a processor with ${levelName(level)}, ${levelName(needed)} is needed`
    : undefined

/** A host of a cluster. */
export interface HostCpu {
  readonly name: string
  readonly cpuLevel?: number | undefined
}

/** The level that all hosts have; undefined for a single host, and while one has not reported its own. */
export function commonCpuLevel(hosts: readonly HostCpu[]): number | undefined {
  if (hosts.length < 2) return undefined
  return Math.min(...hosts.map(({ cpuLevel = 0 }) => cpuLevel)) || undefined
}

/** The CPU model of a new VM: the cluster baseline, or else the highest level that all hosts have, or that of its host. */
export function presetCpuModel(
  common: number | undefined,
  { hardwareVirtualisation }: Pick<VmConfig, 'hardwareVirtualisation'>,
  hasBaseline = false,
): Pick<VmConfig, 'cpuModel'> {
  if (hasBaseline && hardwareVirtualisation) return { cpuModel: 'cluster' }
  if (common === undefined || !hardwareVirtualisation) return {}
  const cpuModel = (['x86-64-v3', 'x86-64-v2'] as const).find(model => LEVELS[model] <= common)
  return cpuModel === undefined ? {} : { cpuModel }
}

/** The common level, the hosts that limit it, and what follows for new VMs; undefined while there is none. */
export function explainCpuLevel(hosts: readonly HostCpu[]): string | undefined {
  const common = commonCpuLevel(hosts)
  if (common === undefined) return undefined
  const weakest = hosts.filter(({ cpuLevel }) => cpuLevel === common).map(({ name }) => name)
  const limit = weakest.length === hosts.length ? '' : `, limited by ${weakest.join(' and ')}`
  const { cpuModel } = presetCpuModel(common, { hardwareVirtualisation: true })
  const effect =
    cpuModel === undefined
      ? 'New VMs use the CPU model of their host'
      : `New VMs use ${cpuModel === levelName(common) ? 'it' : cpuModel}, so they can run on any host`
  return `CPU baseline: ${levelName(common)}${limit}. ${effect}.`
}

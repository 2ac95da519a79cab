import type { Core } from '../../core/api/ports.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { PlatformPort } from '../../host/overview/host.port.ts'
import { type ClusterCpu, clusterCpuOf, cpuBaselinesOf } from '../../model/hardware/cluster-cpu.rules.ts'
import { presetCpuModel } from '../../model/hardware/cpu-level.rules.ts'
import { presetIo, presetNesting } from '../../model/hardware/presets.rules.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'

const membersOf = async ({ store }: Core) =>
  (await openRecords(store, memberRecord).listReadable()).map(({ id, value }) => ({ ...value, id }))

/** The CPU that a VM with the cluster baseline gets when it starts on this host now; null when the host reports none. */
export async function clusterCpu(core: Core, hosts: PlatformPort): Promise<ClusterCpu | null> {
  const [guestCpu, members] = await Promise.all([hosts.guestCpu(core.hostId), membersOf(core)])
  if (guestCpu === undefined) return null
  const { name = '', version = '' } = members.find(({ id }) => id === core.hostId) ?? {}
  const others = members.filter(({ id }) => id !== core.hostId)
  return clusterCpuOf({ name, version, guestCpu }, others)
}

export type ClusterPresets = (
  vm: Pick<VmConfig, 'guestType' | 'cpus' | 'hardwareVirtualisation'>,
) => Pick<VmConfig, 'cpuModel' | 'networkQueues' | 'ioThreads' | 'nestedVirtualisation'>

/** The presets that depend on the other hosts. */
export async function clusterPresets(core: Core, commonCpuLevel: number | undefined): Promise<ClusterPresets> {
  const hasBaseline = cpuBaselinesOf(await membersOf(core)).length > 0
  return vm => ({
    ...presetCpuModel(commonCpuLevel, vm, hasBaseline),
    ...presetIo(vm),
    ...presetNesting(vm),
  })
}

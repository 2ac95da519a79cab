import type { ClusterPort } from '../../cluster/cluster.port.ts'
import type { ClusterLoadPort } from '../../cluster/placement/placement.port.ts'
import type { Core } from '../../core/api/ports.ts'
import { VM_SERIES } from '../../core/metrics/series.rules.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { charged } from './budget.rules.ts'
import { chargeOfVm } from './charge.rules.ts'
import { firstLimit } from './first-limit.rules.ts'

/** The versions that support this feature level limit the memory by default. */
export const LIMITED_LEVEL = 5
/** Covers the reboot for an update, after which VMs without autostart are off. */
const RECENT_SECONDS = 3600

export interface FirstLimitPorts {
  readonly cluster: Pick<ClusterPort, 'get'>
  readonly placement: Pick<ClusterLoadPort, 'allVms' | 'hostCapacities'>
}

/**
 * The limit for an installation that is updated from a version without one. Undefined while the update is in progress:
 * a host that is away hides its VMs, and an evacuation has been planned without a limit.
 */
export async function limitAfterUpdate(
  core: Pick<Core, 'metrics'>,
  { cluster, placement }: FirstLimitPorts,
): Promise<number | null | undefined> {
  const { members } = await cluster.get()
  if (members.some(({ level = LIMITED_LEVEL }) => level < LIMITED_LEVEL)) return undefined
  const [hosts, vms] = await Promise.all([placement.hostCapacities(), placement.allVms()])
  if (hosts.length === 0 || hosts.some(({ problem }) => problem !== null)) return undefined
  const now = Date.now() / 1000
  const hasRun = ({ id }: Vm) => core.metrics.read(id, VM_SERIES, now - RECENT_SECONDS, now).timestamps.length > 0
  const returning = vms.filter(
    vm => ['off', 'crashed'].includes(vm.state.power) && !vm.config.template && (vm.config.autostart || hasRun(vm)),
  )
  return firstLimit(
    hosts.map(host => charged(host, returning.filter(vm => vm.state.hostId === host.id).map(chargeOfVm))),
  )
}

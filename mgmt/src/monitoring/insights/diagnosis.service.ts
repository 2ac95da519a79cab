import type { MemberPort } from '../../core/api/peers.ts'
import type { Core } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { mapInSlices } from '../../core/lib/in-slices.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { askPeer } from '../../core/tasks/run-on-peer.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { poolKind } from '../../storage/storage.kind.ts'
import type { MonitoringPort, RecentLoad } from '../monitoring.port.ts'
import { diagnose, slowPoolId } from './diagnosis.rules.ts'
import type { VmDiagnosis } from './diagnosis.schema.ts'
import { vmLoadInPool, vmLoadOf } from './load.rules.ts'
import { type VmLoad, VmLoadList } from './load.schema.ts'

const PEER_MS = 2_000

export interface DiagnosisService {
  /** Of the running VMs of this host. */
  loads(poolId?: string): Promise<VmLoad[]>
  diagnose(vmId: string): Promise<VmDiagnosis>
}

/** Everything is computed on request, from the samples that charts need anyway. */
export function createDiagnosisService(
  core: Pick<Core, 'owns' | 'store'>,
  port: Pick<MonitoringPort, 'vm' | 'vmsIn' | 'vmRecentLoad'>,
  peers: () => MemberPort,
): DiagnosisService {
  const measured = async <T>(convert: (vm: Vm, load: RecentLoad) => T | undefined): Promise<T[]> => {
    const all = await mapInSlices(await port.vmsIn('running'), 250, vm => {
      const load = port.vmRecentLoad(vm.id)
      return load && convert(vm, load)
    })
    return all.filter(each => each !== undefined)
  }
  const loads = (poolId?: string) =>
    measured((vm, load) => (poolId ? vmLoadInPool(vm, load, poolId) : vmLoadOf(vm, load)))
  const otherHostIds = () =>
    peers()
      .hostIds()
      .filter(hostId => !core.owns({ hostId }))

  /** A host that does not respond only shortens the list of neighbours. */
  const loadsOn = (hostId: string, poolId: string): Promise<VmLoad[]> =>
    askPeer(peers(), hostId, { path: `/api/v1/monitoring/vms?poolId=${poolId}`, signal: AbortSignal.timeout(PEER_MS) })
      .then(body => parseStored(VmLoadList, body).items)
      .catch(() => [])

  const poolOf = async (poolId: string | undefined) => {
    const pool = poolId === undefined ? undefined : await readKind(core.store, poolKind).get(poolId)
    if (pool === undefined) return undefined
    const elsewhere = await Promise.all(pool.config.shared ? otherHostIds().map(id => loadsOn(id, pool.id)) : [])
    return { name: pool.name, loads: [...(await loads(pool.id)), ...elsewhere.flat()] }
  }

  return {
    loads,
    async diagnose(vmId) {
      const [vm, load] = [port.vm(vmId), port.vmRecentLoad(vmId)]
      const onHost = await measured((other, recent) =>
        other.id !== vm.id && other.state.hostId === vm.state.hostId
          ? { config: other.config, state: other.state, load: vmLoadOf(other, recent) }
          : undefined,
      )
      const pool = await poolOf(load && slowPoolId(vm, load))
      return diagnose({ vm, load, onHost, pool, hasOtherHosts: otherHostIds().length > 0 })
    },
  }
}

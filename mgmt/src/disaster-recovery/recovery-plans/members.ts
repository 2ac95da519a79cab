import { readKind } from '../../core/kinds/kind-reader.ts'
import { networkKind, overlayNetworkKind } from '../../network/network.kind.ts'
import { type Held, type StoredStandby, standbyKind } from '../standby/standby.kind.ts'
import { networksOf } from '../standby/standby.rules.ts'
import type { PlanContext } from './plan.context.ts'
import type { RecoveryGroup, RecoveryNetworkMapping, RecoveryPlanVm } from './plan.schema.ts'
import { takeoverStore } from './takeover.store.ts'

export const findStandby = ({ core }: PlanContext, id: string) => readKind(core.store, standbyKind).get(id)

export const allNetworks = async ({ core }: Pick<PlanContext, 'core'>) => [
  ...(await readKind(core.store, networkKind).list()),
  ...(await readKind(core.store, overlayNetworkKind).list()),
]

/** What the networks of a standby map to after a failover. The mappings of a plan come before its own. */
export async function mappedNetworks(
  context: PlanContext,
  standby: StoredStandby,
  ofPlan: readonly RecoveryNetworkMapping[],
  held?: Held,
) {
  const config = { ...standby.config, networkMappings: [...ofPlan, ...standby.config.networkMappings] }
  const [state, networks] = await Promise.all([context.standbys.get(standby), allNetworks(context)])
  return networksOf({
    standby: { ...standby, config },
    state: { ...state, held: held ?? state.held },
    networks,
    now: Date.now(),
  })
}

async function memberOf(context: PlanContext, id: string, group: number): Promise<RecoveryPlanVm> {
  const { core, vms, replication } = context
  const gone = {
    id,
    group,
    name: `deleted-${id.slice(-6)}`,
    status: 'deleted',
    hostId: null,
    siteId: null,
    vmId: null,
    stateTime: null,
  } as const
  const [standby, takeover] = [await findStandby(context, id), await takeoverStore(core).get(id)]
  // A standby that has kept its recovery points can fail over again when its VM has been deleted.
  if (standby !== undefined && (takeover?.status !== 'done' || !vms.find(takeover.vm?.vmId ?? ''))) {
    const { name, hostId, config } = standby
    const stateTime = (await context.standbys.get(standby)).held?.backupTime ?? null
    return {
      ...gone,
      name,
      hostId,
      siteId: config.replication?.siteId ?? null,
      stateTime,
      status: stateTime ? 'ready' : 'empty',
    }
  }
  if (!takeover?.vm) return gone
  const vm = vms.find(takeover.vm.vmId)
  if (vm === undefined) return { ...gone, name: takeover.name }
  const { siteId } = takeover
  const here = { id, group, name: vm.name, hostId: vm.hostId, siteId, vmId: vm.id, stateTime: takeover.vm.stateTime }
  if ((await context.ports.recovery.lockOf(vm)) === 'superseded') return { ...here, status: 'failed-back' }
  return { ...here, status: (await replication.ofVm(vm.id))?.config.siteId === siteId ? 'reversed' : 'failed-over' }
}

/** What has become of the standby VMs of a plan, in their order. */
export const membersOf = (context: PlanContext, groups: readonly RecoveryGroup[]): Promise<RecoveryPlanVm[]> =>
  Promise.all(groups.flatMap((group, at) => group.standbyVmIds.map(id => memberOf(context, id, at + 1))))

import { ApiError } from '../../core/api/errors.ts'
import type { Store } from '../../core/store/store.ts'
import { chooseOtherHost } from '../peers/other-host.ts'
import { affinityOf, asCandidate } from './placement.affinity.ts'
import type { MovingVm, StartingVm } from './placement.port.ts'
import { reservationsOf } from './placement.resource-pools.ts'
import { type AllHosts, capacitiesOf } from './placement.ts'
import { reservedVms } from './reservations.ts'

/**
 * The host to which a powered-off VM must be migrated before it starts, because an affinity rule keeps it from running
 * on its current host. Undefined when it can start there. Throws `illegal_state` when a rule forbids that, and no other
 * host can take it.
 */
export async function hostToStartOn(
  vm: MovingVm,
  cluster: { store: Store; all: AllHosts },
): Promise<string | undefined> {
  const { store, all } = cluster
  const affinity = await affinityOf(store, () => all.vms())
  const judge = await affinity(asCandidate(vm), async () => await reservedVms(store, await all.hosts()))
  const here = judge?.(vm.hostId)
  if (judge === undefined || here === undefined || here.broken === 0) return undefined
  try {
    const { id } = await chooseOtherHost(vm, {}, [], cluster)
    if (judge(id).broken < here.broken) return id
  } catch (error) {
    if (!(error instanceof ApiError) || error.code !== 'illegal_state') throw error
    if (here.refusal === undefined) return undefined
    const advice = 'Resolve this first, or change the affinity rule.'
    throw new ApiError('illegal_state', `Its host ${here.refusal}. ${error.message} ${advice}`)
  }
  if (here.refusal === undefined) return undefined
  throw new ApiError('illegal_state', `Its host ${here.refusal}. Change the affinity rule first.`)
}

/** Why the reservations of resource pools keep a VM from starting on its host, beside `others` that are starting there. */
export async function whyReserved(
  vm: MovingVm,
  others: readonly StartingVm[],
  { store, all }: { store: Store; all: AllHosts },
): Promise<string | undefined> {
  const [hosts, vms] = await Promise.all([all.hosts(), all.vms()])
  const starting = others.flatMap(({ id, hostId }) => (id === undefined ? [] : { vmId: id, hostId }))
  const incoming = [...(await reservedVms(store, hosts)), ...starting]
  const planned = others.filter(({ id }) => !vms.some(each => each.id === id))
  const capacities = capacitiesOf(hosts, vms, [])
  return (await reservationsOf(store, { capacities, vms, incoming, planned })).judge(vm)(vm.hostId)
}

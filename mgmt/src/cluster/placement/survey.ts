import type { Store } from '../../core/store/store.ts'
import type { Host } from '../../host/overview/host.schema.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { memberStore } from '../membership/member.store.ts'
import { affinityOf } from './placement.affinity.ts'
import type { Batch, IncomingVm } from './placement.port.ts'
import { reservationsOf } from './placement.resource-pools.ts'
import { type AllHosts, capacitiesOf } from './placement.ts'
import { distinct, withIncoming } from './reservation.rules.ts'
import { reservedVms } from './reservations.ts'

export interface Cluster {
  store: Store
  all: AllHosts
}

interface Assumed {
  incoming: readonly IncomingVm[]
  /** Hosts that count as failed. */
  downIds?: readonly string[]
}

async function readSurvey({ store, all }: Cluster, { incoming: further, downIds = [] }: Assumed) {
  const [listedHosts, listedVms, pools] = await Promise.all([all.hosts(), all.vms(), all.pools()])
  const hosts = listedHosts.map(
    (host): Host => (downIds.includes(host.id) ? { ...host, state: { ...host.state, status: 'offline' } } : host),
  )
  const vms = listedVms.map(
    (vm): Vm => (downIds.includes(vm.state.hostId) ? { ...vm, state: { ...vm.state, power: 'unknown' } } : vm),
  )
  const members = memberStore(store)
  const guestCpus = new Map((await members.list()).map(({ id, guestCpu }) => [id, guestCpu]))
  const capacities = capacitiesOf(hosts, vms, pools)
  const byId = Map.groupBy(vms, ({ id }) => id)
  /** Two hosts list a VM that has just moved. */
  const viewsOf = (id: string | undefined) => byId.get(id ?? '') ?? []

  const loadedWith = (before: typeof capacities, arriving: readonly IncomingVm[]) => {
    const views = arriving.flatMap(({ vmId }) => viewsOf(vmId))
    return before.map(host => withIncoming(host, arriving, views))
  }
  let incoming: IncomingVm[] = []
  let loaded = capacities
  const reservationsWith = (incoming: readonly IncomingVm[]) => reservationsOf(store, { capacities, vms, incoming })
  const reservations = await reservationsWith([])
  const vmIds = new Set<string | undefined>()
  const add = (more: readonly IncomingVm[]) => {
    // A migration to a host that accepts no VMs will fail, and must not tie the other VMs of its affinity rules to it.
    const arriving = distinct(more, undefined).filter(
      ({ hostId }) => !capacities.some(({ id, problem }) => id === hostId && problem !== null),
    )
    const isRepeated = arriving.some(({ vmId }) => vmId !== undefined && vmIds.has(vmId))
    for (const each of arriving) {
      incoming.push(each)
      vmIds.add(each.vmId)
    }
    reservations.arrive(arriving)
    if (isRepeated) incoming = distinct(incoming, undefined)
    loaded = isRepeated ? loadedWith(capacities, incoming) : loadedWith(loaded, arriving)
  }
  add([...(await reservedVms(store, hosts)), ...further])

  let counted = 0
  return {
    hosts,
    pools,
    guestCpus,
    zones: await members.zones(),
    viewsOf,
    affinity: await affinityOf(store, async () => vms),
    /** Adds those that it has not counted yet. */
    count(planned: readonly IncomingVm[]): void {
      add(planned.slice(counted))
      counted = planned.length
    },
    /** The incoming VMs but the one that is being placed, and the capacities and reservations with them. */
    async without(vmId: string | undefined) {
      if (vmId === undefined || !vmIds.has(vmId)) return { incoming, loaded, reservations }
      const others = distinct(incoming, vmId)
      return { incoming: others, loaded: loadedWith(capacities, others), reservations: await reservationsWith(others) }
    },
  }
}

/** One reading of the cluster, with the VMs that are on their way to each host. */
export type Survey = Awaited<ReturnType<typeof readSurvey>>

const surveys = new WeakMap<Batch, Promise<Survey>>()

/** Reads the cluster, unless an earlier choice of the batch has. */
export async function surveyOf(cluster: Cluster, assumed: Assumed, batch: Batch = { planned: [] }): Promise<Survey> {
  const survey = await surveys.getOrInsertComputed(batch, () => readSurvey(cluster, assumed))
  survey.count(batch.planned)
  return survey
}

import { formatSize } from '../../core/lib/size.ts'
import { charged, freeMiB } from '../../host/memory/budget.rules.ts'
import type { FailoverCapacity } from './failover-capacity.schema.ts'
import { type HostCapacity, type Needs, whyNotOn } from './placement.rules.ts'

/** A running VM that another host restarts when its own fails. */
export interface ProtectedVm extends Needs {
  readonly hostId: string
}

/** The hosts that respond, and their protected VMs in start order. */
export interface Load {
  readonly hosts: readonly HostCapacity[]
  readonly vms: readonly ProtectedVm[]
  /** By host id. */
  readonly zones?: ReadonlyMap<string, string>
}

/** The protected VMs that no host could restart if these hosts failed. */
interface Shortfall {
  /** Set when the hosts are a whole zone. */
  readonly zone?: string
  readonly hosts: readonly HostCapacity[]
  readonly vms: readonly ProtectedVm[]
}

const sum = (values: readonly number[]) => values.reduce((total, each) => total + each, 0)
const memoryOf = (vms: readonly Needs[]) => sum(vms.map(({ memoryMiB }) => memoryMiB))
const spareOn = (host: HostCapacity) => (host.problem === null ? Math.max(0, freeMiB(host)) : 0)
const list = new Intl.ListFormat('en-GB')

/** A failure costs the cluster the free memory of the host, and that which its VMs take elsewhere. Highest first. */
function byCostOfFailure({ hosts, vms }: Load): { host: HostCapacity; cost: number }[] {
  return hosts
    .map(host => ({ host, cost: spareOn(host) + memoryOf(vms.filter(({ hostId }) => hostId === host.id)) }))
    .sort((a, b) => b.cost - a.cost || a.host.name.localeCompare(b.host.name))
}

/** Places the VMs one by one, as a failover does: free memory that is split across hosts may not fit a large VM. */
function strandedBy(failed: readonly HostCapacity[], { hosts, vms }: Load): ProtectedVm[] {
  const others = hosts.filter(host => !failed.includes(host)).map(host => ({ ...host }))
  const stranded: ProtectedVm[] = []
  for (const vm of vms.filter(({ hostId }) => failed.some(({ id }) => id === hostId))) {
    const fullness = (host: HostCapacity) => (host.givenMemoryMiB + vm.memoryMiB) / host.memoryMiB
    const [best] = others.filter(host => whyNotOn(host, vm) === undefined).sort((a, b) => fullness(a) - fullness(b))
    if (best === undefined) stranded.push(vm)
    else Object.assign(best, charged(best, [vm]))
  }
  return stranded
}

/** The zones whose loss has to be tolerated. There are none while only one responds. */
function zonesAtRisk({ hosts, zones }: Load): { zone: string; hosts: HostCapacity[] }[] {
  const groups = [...Map.groupBy(hosts, ({ id }) => zones?.get(id))]
  const named = groups.flatMap(([zone, hosts]) => (zone === undefined ? [] : [{ zone, hosts }]))
  return named.length > 1 ? named : []
}

/**
 * The worst outcome when a zone fails, or any host together with the costliest others. Undefined when all VMs can
 * restart.
 */
function worstShortfall(load: Load, failures: number): Shortfall | undefined {
  const ranked = byCostOfFailure(load).map(({ host }) => host)
  const outcomes = ranked.map(host => {
    const hosts = [host, ...ranked.filter(other => other !== host).slice(0, failures - 1)]
    return { hosts, vms: strandedBy(hosts, load) }
  })
  const ofZones = zonesAtRisk(load).map(each => ({ ...each, vms: strandedBy(each.hosts, load) }))
  return [...outcomes, ...ofZones]
    .filter(({ vms }) => vms.length > 0)
    .sort((a, b) => memoryOf(b.vms) - memoryOf(a.vms))[0]
}

function describe({ zone, hosts, vms }: Shortfall): string {
  const names = zone ? `the zone ${zone}` : list.format(hosts.map(({ name }) => name))
  const count = `${vms.length} protected ${vms.length === 1 ? 'VM' : 'VMs'}`
  return `${names} failed, ${count} with ${formatSize(memoryOf(vms) * 1024 ** 2)} of memory could not restart`
}

export function judgeCapacity(load: Load, failures: number): FailoverCapacity['state'] {
  const usable = load.hosts.filter(({ problem }) => problem === null)
  const usedMiB = sum(usable.map(({ givenMemoryMiB }) => givenMemoryMiB))
  const totalMiB = Math.floor(usedMiB + sum(usable.map(freeMiB)))
  const costs = byCostOfFailure(load)
  const ofZones = zonesAtRisk(load).map(({ hosts }) => costs.filter(({ host }) => hosts.includes(host)))
  const totals = [costs.slice(0, failures), ...ofZones].map(failed => sum(failed.map(({ cost }) => cost)))
  const reservedMiB = Math.floor(Math.max(...totals))
  const shortfall = worstShortfall(load, failures)
  const [critical] = shortfall?.hosts ?? []
  return {
    totalMiB,
    usedMiB,
    reservedMiB,
    availableMiB: shortfall ? 0 : Math.max(0, Math.floor(sum(usable.map(spareOn))) - reservedMiB),
    problem: shortfall ? `If ${describe(shortfall)}.` : null,
    criticalHost: critical ? { id: critical.id, name: critical.name } : null,
  }
}

/** Why a start that turns the load `before` into `after` is refused. One that makes nothing worse is admitted. */
export function whyNotAdmitted(before: Load, after: Load, failures: number): string | undefined {
  const shortfall = worstShortfall(after, failures)
  if (shortfall === undefined) return undefined
  const failedIds = shortfall.hosts.map(({ id }) => id)
  const balance = ({ hosts, vms }: Load) =>
    sum(hosts.filter(({ id }) => !failedIds.includes(id)).map(spareOn)) -
    memoryOf(vms.filter(({ hostId }) => failedIds.includes(hostId)))
  const strandedBefore = memoryOf(worstShortfall(before, failures)?.vms ?? [])
  if (memoryOf(shortfall.vms) <= strandedBefore && balance(after) >= balance(before)) return undefined
  return `Insufficient failover capacity: if this VM were running and ${describe(shortfall)}. Shut down other VMs, reduce the memory of this one, add a host, or disable admission control on the cluster page.`
}

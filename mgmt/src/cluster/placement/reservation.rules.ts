import { charged } from '../../host/memory/budget.rules.ts'
import { chargeOfPlanned, type ListedVm } from '../../host/memory/charge.rules.ts'
import type { HostStatus, IncomingVm } from './placement.port.ts'
import type { HostCapacity } from './placement.rules.ts'
import type { Reservation } from './reservation.kind.ts'

/** A host that is down, has left the cluster or was rolled back cannot delete its reservations, so they do not count. */
export const isValid = ({ hostId, version }: Reservation, hosts: readonly HostStatus[]): boolean =>
  hosts.some(({ id, state }) => id === hostId && state.status !== 'offline' && state.version === version)

export const toIncoming = ({ vmId, targetId, cpus, memoryMiB, isOn }: Reservation): IncomingVm => ({
  vmId,
  hostId: targetId,
  cpus,
  memoryMiB,
  isOn,
})

/** Each VM once for each host, and without the one that is being placed. */
export function distinct(incoming: readonly IncomingVm[], exceptId: string | undefined): IncomingVm[] {
  const byKey = new Map(incoming.map((each, index) => [`${each.vmId ?? index} ${each.hostId}`, each]))
  return [...byKey.values()].filter(({ vmId }) => vmId === undefined || vmId !== exceptId)
}

/** Adds the VMs that are on their way to a host, unless `vms` show that it counts them already. */
export function withIncoming(
  host: HostCapacity,
  incoming: readonly IncomingVm[],
  vms: readonly (ListedVm & { state: { hostId: string; power: string } })[],
): HostCapacity {
  const arriving = incoming.filter(({ hostId }) => hostId === host.id)
  if (arriving.length === 0) return host
  const powers = new Map(vms.flatMap(({ id, state }) => (state.hostId === host.id ? [[id, state.power] as const] : [])))
  const starting = arriving.filter(
    ({ vmId = '', isOn = true }) => isOn && ['off', 'crashed'].includes(powers.get(vmId) ?? 'off'),
  )
  const byId = Map.groupBy(vms, ({ id }) => id)
  const charges = starting.map(({ vmId = '', cpus, memoryMiB }) =>
    chargeOfPlanned(vmId, { cpus, memoryMiB }, byId.get(vmId) ?? []),
  )
  return {
    ...charged(host, charges),
    vms: host.vms + arriving.filter(({ vmId = '' }) => !powers.has(vmId)).length,
    givenCpus: starting.reduce((sum, { cpus }) => sum + cpus, host.givenCpus),
  }
}

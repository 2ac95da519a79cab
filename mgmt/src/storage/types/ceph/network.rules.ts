import { ApiError } from '../../../core/api/errors.ts'
import type { HostNetwork } from '../../../network/host-networks/host-network.schema.ts'

/** The host network of a Ceph pool (ADR 213). Null is the management network. The UI uses this too. */

export interface NamedHost {
  id: string
  name: string
}

export const addressOn = ({ hosts }: HostNetwork, hostId: string): string | undefined =>
  hosts.find(each => each.hostId === hostId)?.address

/** Why a pool of these hosts cannot use a network; undefined when it can. */
export function whyUnsuitable(network: HostNetwork, hosts: readonly NamedHost[]): string | undefined {
  if (!network.purposes.includes('storage'))
    return `"${network.name}" is not a storage network. Add that purpose to it.`
  const lacking = hosts.filter(({ id }) => addressOn(network, id) === undefined).map(({ name }) => name)
  if (lacking.length === 0) return undefined
  return `${lacking.join(', ')} ${lacking.length === 1 ? 'has' : 'have'} no address in the network "${network.name}". Add one under "Host networks".`
}

export const presetNetwork = (networks: readonly HostNetwork[], hosts: readonly NamedHost[]): string | null =>
  networks.find(network => whyUnsuitable(network, hosts) === undefined)?.name ?? null

/** Throws `invalid_request` with the reason. */
export function requireNetwork(
  networks: readonly HostNetwork[],
  name: string,
  hosts: readonly NamedHost[],
): HostNetwork {
  const network = networks.find(each => each.name === name)
  const problem = network ? whyUnsuitable(network, hosts) : `There is no confirmed host network "${name}".`
  if (network !== undefined && problem === undefined) return network
  throw new ApiError('invalid_request', problem ?? '', { details: { 'source.network': problem } })
}

/** Whether the monitors and disks in a network keep their addresses. Only `hostIds` are members now. */
export const keepsAddresses = (before: HostNetwork, after: HostNetwork | undefined, hostIds: readonly string[]) =>
  after?.subnet === before.subnet &&
  after.purposes.includes('storage') &&
  before.hosts.every(({ hostId, address }) => !hostIds.includes(hostId) || addressOn(after, hostId) === address)

/** Whether the only monitor of a pool is outside of the network `wanted`, and so has to move. */
export function isOnlyMonitorOutside(
  networks: readonly HostNetwork[],
  wanted: string | null,
  [monitor, ...others]: readonly string[],
): boolean {
  const current = networks.find(({ hosts }) => hosts.some(({ address }) => address === monitor))?.name ?? null
  return monitor !== undefined && others.length === 0 && current !== wanted
}

import type { HostRole } from './role.schema.ts'

/** What follows from the roles of hosts. Pure. */

export const roleOf = (isWitness: boolean | undefined): HostRole => (isWitness ? 'witness' : 'compute')

export const runsVms = ({ role }: { readonly role?: HostRole | undefined }): boolean => role !== 'witness'

interface Candidate {
  readonly id: string
  readonly name: string
  readonly role: HostRole
  readonly status: string
}

/** The host that does for a witness what other hosts do themselves, such as storing an upload. */
export const standInOf = (members: readonly Candidate[]): string | undefined =>
  members
    .filter(runsVms)
    .sort((a, b) => Number(b.status === 'online') - Number(a.status === 'online') || (a.name < b.name ? -1 : 1))[0]?.id

/** Whether the cluster would consist of witnesses alone without this host. */
export function isLastComputeHost(hostId: string, members: readonly { id: string; isWitness?: boolean | undefined }[]) {
  const compute = members.filter(({ isWitness }) => !isWitness)
  return members.length > 1 && compute.length === 1 && compute[0]?.id === hostId
}

/** The VM that a host is, by the addresses of its network interfaces. `vmsByMac` are the VMs of a cluster. */
export function vmOfHost(nics: readonly { mac: string }[], vmsByMac: Readonly<Record<string, string>>) {
  const own = new Set(nics.map(({ mac }) => mac.toLowerCase()))
  return Object.entries(vmsByMac).find(([mac]) => own.has(mac.toLowerCase()))?.[1]
}

export const nestedWitnessWarning = (hostName: string, vmName: string): string =>
  `${hostName} is the VM "${vmName}" of this cluster. If the host of that VM fails, the cluster loses two votes at once. Run the witness outside the cluster.`

import { type InProject, isSameProject } from '../../core/api/project-id.ts'

/** Which names the VMs of an overlay network can resolve. Pure. */

export interface Named {
  readonly name: string
  readonly addresses: readonly string[]
}

/** Of a VM, or without `vmId` of a load balancer, which only administrators of the installation can name. */
export interface NameClaim extends Named, InProject {
  readonly vmId?: string
}

/**
 * Sorts the claims so that the last of equal names counts. Anyone can give their VM any name, so the project of the
 * network has precedence, then load balancers, then the VM that was created first. VMs of other projects cannot have
 * names with dots, which would override those of the site and the internet.
 */
export function namesIn(network: InProject, claims: readonly NameClaim[]): Named[] {
  const isOwn = (claim: NameClaim) => isSameProject(claim, network)
  // Ids begin with the time of their creation.
  const oldestLast = (a: NameClaim, b: NameClaim) => (b.vmId ?? '').localeCompare(a.vmId ?? '')
  return claims
    .filter(claim => isOwn(claim) || claim.vmId === undefined || !claim.name.includes('.'))
    .sort((a, b) => Number(isOwn(a)) - Number(isOwn(b)) || oldestLast(a, b))
}

import { ApiError } from '../../core/api/errors.ts'
import { type InProject, isSameProject } from '../../core/api/project-id.ts'
import { isInCidr, overlaps } from '../../core/lib/ip.ts'
import { gatewayOf } from '../nat.rules.ts'
import { type AddressPlan, foreignOwners, routerOfNetwork } from './foreign.rules.ts'
import { dhcpServer6Of, gateway6Of } from './ipv6/ipv6.rules.ts'
import { type Adapter, claimsOf, isAssignable } from './overlay.rules.ts'
import { assignedTo, type OverlayNetwork } from './ovn.render.ts'

/** Validation of the addresses that users enter for a network adapter. Pure. */

export type Claimant = Pick<Adapter, 'networkId' | 'mac' | 'addresses' | 'fixedAddress'>
/** The VM of a claimant, with all its adapters. */
export type ClaimingVm = InProject & { readonly nics: readonly { networkId: string }[] }

const invalid = (message: string) => new ApiError('invalid_request', message, { details: { field: 'fixedAddress' } })
const notAssignable = ({ config }: OverlayNetwork) => invalid(`Enter a host address in ${config.subnet}.`)

/** Who has an address, or one in a subnet, within the adapter's own network. */
function neighbourWith(claim: string, adapter: Claimant, vm: ClaimingVm, network: OverlayNetwork, plan: AddressPlan) {
  const { config, ports } = network
  const isClaimed = (address: string) => isInCidr(address, claim)
  const { subnet6 } = config
  const ofGateway = [gatewayOf(config), ...(subnet6 ? [gateway6Of(subnet6), dhcpServer6Of(subnet6)] : [])]
  if (ofGateway.some(isClaimed)) return 'the gateway'
  const own = ports.find(({ mac }) => mac === adapter.mac)
  const other = ports.find(port => {
    if (port === own) return false
    const canShare = claim !== adapter.fixedAddress && isSameProject(port, vm)
    return (
      assignedTo(config, port).some(isClaimed) || (!canShare && port.addresses?.some(each => overlaps(each, claim)))
    )
  })
  if (other) return `"${other.vmName}"`
  // A route or a floating IP would pass to the VM. Only the network's own project may replace their targets.
  if (isSameProject(network, vm)) return undefined
  const declared = ports.flatMap(port => (port === own || isSameProject(port, vm) ? (port.addresses ?? []) : []))
  const held = [...(own ? assignedTo(config, own) : []), ...declared]
  const isTakenOver = (address: string) => isClaimed(address) && !held.some(each => isInCidr(address, each))
  const { routes = [], floatingIps = [] } = routerOfNetwork(plan, network.id)?.config ?? {}
  const route = routes.find(({ nextHop }) => isTakenOver(nextHop))
  const floating = floatingIps.find(({ targetAddress }) => targetAddress && isTakenOver(targetAddress))
  return route ? `the route to ${route.destination}` : floating && `the floating IP ${floating.address}`
}

/** `network` is undefined unless the adapter is in an overlay. */
export function checkClaims(
  adapter: Claimant,
  vm: ClaimingVm,
  network: OverlayNetwork | undefined,
  plan: AddressPlan,
): void {
  const { networkId, fixedAddress } = adapter
  if (fixedAddress && network === undefined)
    throw invalid('Only overlay networks assign fixed addresses. Configure it in the guest instead.')
  if (fixedAddress && network && !isInCidr(fixedAddress, network.config.subnet)) throw notAssignable(network)
  const vmNetworkIds = vm.nics.map(nic => nic.networkId)
  const foreignOwnerOf = foreignOwners(plan, networkId, vmNetworkIds)
  for (const claim of claimsOf(adapter)) {
    const owner = foreignOwnerOf(claim) ?? (network && neighbourWith(claim, adapter, vm, network, plan))
    const conflict = claim.includes('/') ? `The subnet ${claim} has addresses of` : `The address ${claim} belongs to`
    if (owner !== undefined) throw new ApiError('in_use', `${conflict} ${owner}. Choose another.`)
  }
  if (fixedAddress && network && !isAssignable(network.config, fixedAddress)) throw notAssignable(network)
}

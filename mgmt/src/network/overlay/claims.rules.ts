import { ApiError } from '../../core/api/errors.ts'
import { gatewayOf } from '../nat.rules.ts'
import { dhcpServer6Of, gateway6Of } from './ipv6/ipv6.rules.ts'
import { type Adapter, claimsOf, isAssignable } from './overlay.rules.ts'
import { assignedTo, type OverlayNetwork } from './ovn.render.ts'

/** Validation of the addresses that users enter for a network adapter. Pure. */

export type Claimant = Pick<Adapter, 'networkId' | 'mac' | 'addresses' | 'fixedAddress'>

const invalid = (message: string) => new ApiError('invalid_request', message, { details: { field: 'fixedAddress' } })

/** `network` is undefined unless the adapter is in an overlay. `reserved` are the addresses of load balancers. */
export function checkClaims(
  adapter: Claimant,
  network: OverlayNetwork | undefined,
  reserved: readonly { address: string }[],
): void {
  const { mac, fixedAddress } = adapter
  if (network === undefined) {
    if (fixedAddress) throw invalid('Only overlay networks assign fixed addresses. Configure it in the guest instead.')
    return
  }
  const { config, ports } = network
  const { subnet, subnet6 } = config
  const ofGateway = [gatewayOf(config), ...(subnet6 ? [gateway6Of(subnet6), dhcpServer6Of(subnet6)] : [])]
  const ownerOf = (address: string) => {
    if (ofGateway.includes(address)) return 'the gateway'
    if (reserved.some(each => each.address === address)) return 'a load balancer'
    const other = ports.find(
      port =>
        port.mac !== mac &&
        (assignedTo(config, port).includes(address) || (address === fixedAddress && port.addresses?.includes(address))),
    )
    return other && `"${other.vmName}"`
  }
  for (const address of claimsOf(adapter)) {
    const owner = ownerOf(address)
    if (owner !== undefined) throw new ApiError('in_use', `The address ${address} belongs to ${owner}. Choose another.`)
  }
  if (fixedAddress && !isAssignable(subnet, fixedAddress)) throw invalid(`Enter a host address in ${subnet}.`)
}

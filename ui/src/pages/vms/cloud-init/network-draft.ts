import type { CloudInit } from '../../../../../mgmt/api-types.ts'
import { networksOf } from '../../../../../mgmt/src/model/guest/networks.rules.ts'

type Network = CloudInit['network']

/** The network settings of an adapter in the form, as text. */
export type NetworkDraft = { fixed: boolean; addresses: string; gateways: string; nameServers: string }

export const DHCP: NetworkDraft = { fixed: false, addresses: '', gateways: '', nameServers: '' }

/** The entries of a list, as users paste them. */
export const words = (text: string): string[] => text.split(/[\s,;]+/).filter(word => word !== '')

export const networkDraftOf = (network: Network): NetworkDraft =>
  network === null
    ? DHCP
    : {
        fixed: true,
        addresses: network.addresses.join(', '),
        gateways: network.gateways.join(', '),
        nameServers: network.nameServers.join(', '),
      }

export const networkRequest = ({ fixed, addresses, gateways, nameServers }: NetworkDraft): Network =>
  fixed ? { addresses: words(addresses), gateways: words(gateways), nameServers: words(nameServers) } : null

/** The addresses of all adapters as one text. */
export const networkText = (cloudInit: CloudInit): string =>
  networksOf(cloudInit)
    .map((network, index) => `${index === 0 ? '' : `adapter ${index + 1}: `}${network?.addresses.join(', ') ?? 'DHCP'}`)
    .join('; ')

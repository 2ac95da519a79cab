import type { Router } from '../../../../mgmt/api-types.ts'
import { formatSubnet, parseSubnet } from '../../../../mgmt/src/core/lib/ip.ts'
import { type PortRange, rangeText } from '../../../../mgmt/src/network/routers/translations/ranges.rules.ts'
import { STATUS_VIEWS } from '../networks/network-view.ts'

export const ROUTER_STATUS = { ...STATUS_VIEWS, starting: { tone: 'info', label: 'Starting' } } as const

export const externalAddress = ({ config }: Router) => config.uplink?.address.split('/')[0]
export const uplinkSubnet = ({ config }: Router) => config.uplink && formatSubnet(parseSubnet(config.uplink.address))

export const serviceText = (address: string | undefined, service: PortRange & { protocol: string }) =>
  `${service.protocol.toUpperCase()} ${address}:${rangeText(service)}`

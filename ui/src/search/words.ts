import type { Host, Network, Vm } from '../../../mgmt/api-types.ts'
import { segmentOf } from '../pages/networks/network-view.ts'

/* What a resource is found by besides its name, in the palette and in its list. */

/** Of any kind: its description, and the name that the API knows it by. */
export function commonWords(resource: object): string {
  const { apiName, config } = resource as { apiName?: string; config?: { description?: string } }
  return [apiName, config?.description].join(' ')
}

export const vmWords = ({ config, state }: Vm): string =>
  [
    ...config.tags,
    ...state.addresses,
    ...config.nics.flatMap(nic => [nic.mac, nic.fixedAddress, ...(nic.addresses ?? [])]),
    config.cloudInit?.hostName,
  ].join(' ')

export const hostWords = ({ state }: Host): string => [...state.addresses, ...state.nics.map(nic => nic.mac)].join(' ')

export const networkWords = ({ config, state }: Network): string =>
  [segmentOf({ config }), state.gateway, config.type === 'overlay' ? config.subnet6 : ''].join(' ')

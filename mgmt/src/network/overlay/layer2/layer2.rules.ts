import type { NetworkConfig } from '../../network.schema.ts'
import { type Adapter, type Assignment, withPorts } from '../overlay.rules.ts'

/** Layer-2 overlays: switches that span the hosts, and leave addressing to their guests (ADR 153). Pure. */

export type Layer2Config = Extract<NetworkConfig, { type: 'layer2' }>

export interface Layer2Network {
  readonly id: string
  readonly config: Pick<Layer2Config, 'mtu'>
  readonly ports: readonly (Adapter & { readonly number: number })[]
}

/** All hosts have to agree on the number of a port. It is assigned like an address, from a subnet that no guest can use. */
export const PORT_NUMBERS = '0.0.0.0/17'

export const layer2Networks = (
  records: readonly { id: string; config: Layer2Config }[],
  adapters: readonly Adapter[],
  assignments: readonly Assignment[],
): Layer2Network[] =>
  withPorts(
    records.map(({ id, config: { mtu } }) => ({ id, config: { mtu, subnet: PORT_NUMBERS } })),
    adapters,
    assignments,
  )

import { INTEGRATION_BRIDGE } from '../../network/overlay/overlay.rules.ts'
import type { VmSpec } from '../vm.driver.ts'

/** A network adapter moves to OVN's bridge when its VM joins a security group, and back when it leaves the last. Pure. */

export type Plug = Pick<VmSpec['nics'][number], 'bridge' | 'isFiltered' | 'mtu'>

export const isOverlay = ({ bridge, isFiltered }: Plug): boolean => bridge === INTEGRATION_BRIDGE && !isFiltered

export const isSameSwitch = (a: Plug, b: Plug): boolean =>
  a.bridge === b.bridge && a.isFiltered === b.isFiltered && a.mtu === b.mtu

/** True for such a move. It must not depend on the guest, which could refuse to release the adapter and so stay open. */
export const isRefiltered = (from: Plug, to: Plug): boolean =>
  from.isFiltered !== to.isFiltered && !isOverlay(from) && !isOverlay(to)

/** True when one of these adapters is on the wrong side of the filter. */
export const hasWrongFilter = (nics: readonly Plug[], isMember: boolean): boolean =>
  nics.some(nic => !isOverlay(nic) && (nic.isFiltered ?? false) !== isMember)

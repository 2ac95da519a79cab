import type { NetworkAnswer } from './network.schema.ts'

type Mode = NonNullable<NetworkAnswer['bond']>['mode']
export type BondMode = Exclude<Mode, 'balance-xor'>

const UNGROUPED = 'The switch must not group these ports: no LACP, no static link aggregation.'

/** The modes of a bond, and the configuration that each requires on the switch. */
export const BOND_MODES: readonly { value: BondMode; label: string; needs: string }[] = [
  { value: 'active-backup', label: 'One at a time (active-backup)', needs: UNGROUPED },
  { value: '802.3ad', label: 'LACP (802.3ad)', needs: 'The switch must group these ports with LACP (802.3ad).' },
  { value: 'balance-slb', label: 'Balanced without LACP (balance-slb)', needs: UNGROUPED },
]

/**
 * Earlier versions named balance-slb after the mode of Linux, which requires the opposite configuration of the switch.
 */
export const bondModeOf = ({ mode }: { mode: Mode }): BondMode => (mode === 'balance-xor' ? 'balance-slb' : mode)

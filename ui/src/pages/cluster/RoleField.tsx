import type { HostRole } from '../../../../mgmt/api-types.ts'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { ROLE_LABELS } from './cluster-labels.ts'

const CARDS = [
  { value: 'compute', label: ROLE_LABELS.compute, description: 'Runs virtual machines.' },
  {
    value: 'witness',
    label: ROLE_LABELS.witness,
    description: 'Only votes, so that a cluster of two hosts survives the failure of either.',
  },
] as const

/** The role of a host that joins a cluster. */
export function RoleField({ value, onChange }: { value: HostRole; onChange: (role: HostRole) => void }) {
  return <RadioCards label="Role" cards={CARDS} value={value} onChange={onChange} />
}

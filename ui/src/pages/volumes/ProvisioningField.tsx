import { useQuery } from '@tanstack/react-query'
import type { Volume } from '../../../../mgmt/api-types.ts'
import { queries } from '../../api/queries.ts'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'

export type Provisioning = NonNullable<Volume['config']['provisioning']>

const OPTIONS: { value: Provisioning; label: string }[] = [
  { value: 'thin', label: 'Thin: grows as the guest writes' },
  { value: 'thick', label: 'Thick: reserves the full size now' },
]

type Props = {
  /** null for the default pool. */
  poolId: string | null
  value: Provisioning
  onChange: (value: Provisioning) => void
}

/** How a volume allocates space. Pools without files only support thin ones: then nothing is shown. */
export function ProvisioningField({ poolId, value, onChange }: Props) {
  const pools = useQuery(queries.pools()).data ?? []
  const pool = pools.find(({ id, state }) => (poolId === null ? state.default : id === poolId))
  if (!pool?.state.content.includes('images')) return null
  return (
    <Field label="Space">
      <Select options={OPTIONS} value={value} onChange={onChange} />
    </Field>
  )
}
